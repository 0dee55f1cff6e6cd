package dev.quoin.kv.tck.search;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.TypedKeyspace;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Generates calls on the map view, and makes the same calls on a {@link ModelMap}. */
final class MapSteps {
  private MapSteps() {}

  /**
   * A call on a map.
   *
   * @param growsRepeatedly whether it makes several puts, between which a keyspace could evict
   */
  private record Call(
      String text, boolean growsRepeatedly, Function<Map<Bytes, Bytes>, @Nullable Object> on) {
    Call(String text, Function<Map<Bytes, Bytes>, @Nullable Object> on) {
      this(text, false, on);
    }
  }

  static Step next(Inputs inputs) {
    String name = inputs.keyspace();
    Argument<Expiry> lifetime = inputs.oneIn(2) ? null : inputs.expiry();
    Call call =
        inputs.pick(
            calls(
                inputs.validKey(),
                inputs.validKey(),
                inputs.value(),
                inputs.value(),
                inputs.oneIn(4)));
    return new Step(
        "%s.asMap(%s).%s".formatted(name, lifetime == null ? "" : lifetime, call.text),
        run -> {
          if (call.growsRepeatedly && run.model.capacities.containsKey(name)) {
            return;
          }
          Expiry expiry = lifetime == null ? Expiry.KEPT : lifetime.in(run);
          TypedKeyspace<Bytes, Bytes> typed = View.typed(run, name);
          run.check(
              draft -> call.on.apply(new ModelMap(draft, name, expiry)),
              () -> call.on.apply(lifetime == null ? typed.asMap() : typed.asMap(expiry)));
        });
  }

  private static List<Call> calls(
      Bytes key, Bytes otherKey, Bytes value, Bytes other, boolean removes) {
    Bytes computed = removes ? null : value;
    String function = "-> " + Step.show(computed);
    Map<Bytes, Bytes> two = new TreeMap<>(Map.of(key, value));
    two.put(otherKey, other);
    return List.of(
        new Call(Step.call("get", key), map -> map.get(key)),
        new Call(Step.call("getOrDefault", key, value), map -> map.getOrDefault(key, value)),
        new Call(Step.call("containsKey", key), map -> map.containsKey(key)),
        new Call(Step.call("containsValue", value), map -> map.containsValue(value)),
        new Call("size()", Map::size),
        new Call("isEmpty()", Map::isEmpty),
        new Call("keySet()", Map::keySet),
        new Call("values()", Map::values),
        new Call("entrySet()", Map::entrySet),
        new Call(Step.call("put", key, value), map -> map.put(key, value)),
        new Call(Step.call("putIfAbsent", key, value), map -> map.putIfAbsent(key, value)),
        new Call(Step.call("remove", key), map -> map.remove(key)),
        new Call(Step.call("remove", key, value), map -> map.remove(key, value)),
        new Call(Step.call("replace", key, value), map -> map.replace(key, value)),
        new Call(Step.call("replace", key, other, value), map -> map.replace(key, other, value)),
        new Call(
            Step.call("compute", key, function), map -> map.compute(key, (k, old) -> computed)),
        new Call(
            Step.call("computeIfAbsent", key, function),
            map -> map.computeIfAbsent(key, k -> computed)),
        new Call(
            Step.call("computeIfPresent", key, function),
            map -> map.computeIfPresent(key, (k, old) -> computed)),
        new Call(
            Step.call("merge", key, value, "concat"), map -> map.merge(key, value, Bytes::concat)),
        new Call(Step.call("keySet().removeIf", key), map -> map.keySet().removeIf(key::equals)),
        new Call(
            Step.call("values().removeIf", value), map -> map.values().removeIf(value::equals)),
        new Call(
            Step.call("entrySet().remove", key, value),
            map -> map.entrySet().remove(Map.entry(key, value))),
        new Call("clear()", done(Map::clear)),
        new Call(
            Step.call("putAll", key, value, otherKey, other), true, done(map -> map.putAll(two))),
        new Call(
            Step.call("replaceAll", value), true, done(map -> map.replaceAll((k, old) -> value))));
  }

  private static Function<Map<Bytes, Bytes>, @Nullable Object> done(
      Consumer<Map<Bytes, Bytes>> call) {
    return map -> {
      call.accept(map);
      return Expected.DONE;
    };
  }
}
