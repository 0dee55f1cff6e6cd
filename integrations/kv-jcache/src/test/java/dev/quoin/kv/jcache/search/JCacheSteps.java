package dev.quoin.kv.jcache.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.jcache.search.TwoClientStack.Client;
import dev.quoin.kv.tck.search.Expected;
import dev.quoin.kv.tck.search.Inputs;
import dev.quoin.kv.tck.search.Step;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.cache.Cache;
import org.jspecify.annotations.Nullable;

/** Generates calls on the JCache caches of both clients. */
final class JCacheSteps {
  static final Step VERIFY =
      new Step("wait for the listeners", run -> TwoClientStack.of(run).awaitEvents());

  /**
   * A call on one key.
   *
   * @param result its result, given the earlier value
   * @param writes whether it writes, given the earlier value
   * @param written the value that it writes, or empty if it removes the key
   */
  private record Call(
      String text,
      Function<Cache<String, Integer>, @Nullable Object> onStore,
      Function<Optional<Integer>, @Nullable Object> result,
      Predicate<Optional<Integer>> writes,
      Optional<Integer> written) {}

  private JCacheSteps() {}

  /** Returns steps in which a key is cached, both clients use it, and the cache is read again. */
  static List<Step> next(Inputs inputs) {
    String key = "key" + inputs.below(3);
    return Stream.of(
            read(key), call(Client.OTHER, key, inputs), call(Client.NEAR, key, inputs), read(key))
        .filter(step -> !inputs.oneIn(6))
        .toList();
  }

  private static Step read(String key) {
    return new Step(
        Client.NEAR + ": " + Step.call("jcache.get", key),
        run -> {
          TwoClientStack stack = TwoClientStack.of(run);
          Optional<Integer> found = Optional.ofNullable(stack.cache(Client.NEAR).get(key));
          stack.cacheModel.of(key).read(found, found::equals);
        });
  }

  private static Step call(Client client, String key, Inputs inputs) {
    Call call = inputs.pick(calls(key, inputs.below(3), inputs.below(3)));
    return new Step(
        client + ": jcache." + call.text,
        run -> {
          TwoClientStack stack = TwoClientStack.of(run);
          JCacheModel model = stack.cacheModel;
          Optional<Integer> before = model.of(key).current();
          assertThat(call.onStore.apply(stack.cache(client))).isEqualTo(call.result.apply(before));
          if (call.writes.test(before)) {
            model.written(client, key, call.written);
          }
          if (client == Client.NEAR) {
            model.of(key).learn();
          }
          model.checkEvents();
        });
  }

  private static List<Call> calls(String key, int value, int other) {
    Optional<Integer> set = Optional.of(value);
    Optional<Integer> removed = Optional.empty();
    Function<Optional<Integer>, @Nullable Object> old = before -> before.orElse(null);
    return List.of(
        new Call(
            Step.call("getAll", key),
            cache -> cache.getAll(Set.of(key)).get(key),
            old,
            before -> false,
            removed),
        new Call(
            Step.call("invoke", key, "getValue"),
            cache -> cache.invoke(key, (entry, arguments) -> entry.getValue()),
            old,
            before -> false,
            removed),
        new Call(
            Step.call("putAll", key, value),
            cache -> {
              cache.putAll(Map.of(key, value));
              return Expected.DONE;
            },
            before -> Expected.DONE,
            before -> true,
            set),
        new Call(
            Step.call("getAndPut", key, value),
            cache -> cache.getAndPut(key, value),
            old,
            before -> true,
            set),
        new Call(
            Step.call("getAndReplace", key, value),
            cache -> cache.getAndReplace(key, value),
            old,
            Optional::isPresent,
            set),
        new Call(
            Step.call("getAndRemove", key),
            cache -> cache.getAndRemove(key),
            old,
            Optional::isPresent,
            removed),
        conditional(
            Step.call("putIfAbsent", key, value),
            cache -> cache.putIfAbsent(key, value),
            Optional::isEmpty,
            set),
        conditional(
            Step.call("replace", key, value),
            cache -> cache.replace(key, value),
            Optional::isPresent,
            set),
        conditional(
            Step.call("replace", key, other, value),
            cache -> cache.replace(key, other, value),
            Optional.of(other)::equals,
            set),
        conditional(
            Step.call("remove", key), cache -> cache.remove(key), Optional::isPresent, removed),
        conditional(
            Step.call("remove", key, value),
            cache -> cache.remove(key, value),
            set::equals,
            removed));
  }

  /** Returns a call whose result is whether it wrote. */
  private static Call conditional(
      String text,
      Function<Cache<String, Integer>, @Nullable Object> onStore,
      Predicate<Optional<Integer>> writes,
      Optional<Integer> written) {
    return new Call(text, onStore, writes::test, writes, written);
  }
}
