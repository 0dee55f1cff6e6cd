package dev.quoin.kv.jcache.search;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TypedEntry;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.jcache.search.TwoClientStack.Client;
import dev.quoin.kv.nearcache.NearCache;
import dev.quoin.kv.tck.search.Id;
import dev.quoin.kv.tck.search.Inputs;
import dev.quoin.kv.tck.search.ModelDraft;
import dev.quoin.kv.tck.search.ModelMap;
import dev.quoin.kv.tck.search.Pages;
import dev.quoin.kv.tck.search.Run;
import dev.quoin.kv.tck.search.Step;
import dev.quoin.kv.tck.search.Stored;
import dev.quoin.kv.tck.search.View;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Generates reads of near caches, and calls that reveal the state of one key to their client. */
final class NearSteps {
  /** No program writes this key. */
  private static final Bytes PROBE = Bytes.utf8("probe");

  private record Call(
      String text,
      Function<ModelDraft, @Nullable Object> onModel,
      BiFunction<Run, TypedKeyspace<Bytes, Bytes>, @Nullable Object> onStore) {}

  private NearSteps() {}

  /** Has a client make any step, and records what that changes for the near caches. */
  static Step by(Client client, Step step) {
    return new Step(
        client + ": " + step.text(),
        run -> {
          TwoClientStack stack = TwoClientStack.of(run);
          stack.current = client;
          stack.nearModel.follow(run.model, false);
          step.action().accept(run);
          stack.nearModel.follow(run.model, client == Client.NEAR);
        },
        () -> step.shorter().get().stream().map(shorter -> by(client, shorter)).toList());
  }

  /** Returns steps in which a key is cached, both clients use it, and the cache is read again. */
  static List<Step> next(Inputs inputs) {
    Id id = new Id(inputs.keyspace(), inputs.validKey());
    return Stream.of(
            read(id, inputs.oneIn(3)),
            call(Client.OTHER, id, inputs),
            call(Client.NEAR, id, inputs),
            read(id, inputs.oneIn(3)))
        .filter(step -> !inputs.oneIn(6))
        .toList();
  }

  private static Step read(Id id, boolean isAsync) {
    return by(
        Client.NEAR,
        new Step(
            Step.call(isAsync ? "near.getAsync" : "near.get", id),
            run -> {
              TwoClientStack stack = TwoClientStack.of(run);
              NearCache<Bytes, Bytes> near = stack.near(id.keyspace());
              if (run.model.keyspaces.contains(id.keyspace())) {
                long hits = near.hits();
                run.await(() -> "a hit", () -> near.get(PROBE).isEmpty() && near.hits() > hits);
              }
              Optional<TypedEntry<Bytes, Bytes>> found =
                  isAsync ? stack.await(near.getAsync(id.key())) : near.get(id.key());
              stack.nearModel.of(id).read(found, state -> explains(state, found));
            }));
  }

  private static boolean explains(
      Optional<Stored> state, Optional<TypedEntry<Bytes, Bytes>> found) {
    return (state.isEmpty() || found.isEmpty())
        ? state.isEmpty() && found.isEmpty()
        : state.get().value().equals(found.get().value())
            && state.get().stamp().allows(found.get().version());
  }

  private static Step call(Client client, Id id, Inputs inputs) {
    Call call = inputs.pick(calls(id, inputs.value(), inputs.value()));
    return by(
        client,
        new Step(
            id + "." + call.text,
            run -> {
              run.check(
                  call.onModel, () -> call.onStore.apply(run, View.typed(run, id.keyspace())));
              if (client == Client.NEAR) {
                NearModel model = TwoClientStack.of(run).nearModel;
                model.follow(run.model, true);
                model.of(id).learn();
              }
            }));
  }

  private static List<Call> calls(Id id, Bytes value, Bytes other) {
    String name = id.keyspace();
    Bytes key = id.key();
    Scan first = Scan.range(KeyRange.atLeast(key)).limit(1);
    Scan last = Scan.range(KeyRange.lessThan(KeyRange.after(key))).reversed().limit(1).keysOnly();
    TransactionRequest ifAbsent = TransactionRequest.builder().ifAbsent(name, key).build();
    return List.of(
        new Call("get()", draft -> draft.get(id), (run, typed) -> typed.get(key)),
        new Call(
            "async().get()",
            draft -> draft.get(id),
            (run, typed) -> run.stack.await(typed.async().get(key))),
        new Call(
            "getAll()",
            draft -> draft.getAll(name, List.of(key)),
            (run, typed) -> typed.getAll(List.of(key))),
        new Call("expiry()", draft -> draft.expiry(id), (run, typed) -> typed.expiry(key)),
        new Call(
            "count()",
            draft -> draft.find(id).stream().count(),
            (run, typed) -> typed.count(KeyRange.single(key))),
        scan("scan of the keyspace", name, Scan.all().pageBytes(20)),
        scan("scan of the first entry from here", name, first),
        scan("scan of the last key up to here", name, last),
        new Call(
            "get() in a transaction",
            draft -> draft.get(id),
            (run, typed) -> run.kv().transact(transaction -> transaction.get(name, key))),
        new Call(
            "get() in a snapshot",
            draft -> draft.get(id),
            (run, typed) -> run.kv().read(Set.of(name), view -> view.get(name, key))),
        new Call(
            "transact(ifAbsent)",
            draft -> draft.find(id).isEmpty(),
            (run, typed) -> run.kv().transact(ifAbsent).succeeded()),
        new Call(
            Step.call("put", value),
            draft -> draft.put(id, value, Expiry.NEVER),
            (run, typed) -> typed.put(key, value)),
        new Call(
            Step.call("putIfAbsent", value),
            draft -> draft.putIf(id, null, value, Expiry.NEVER),
            (run, typed) -> typed.putIfAbsent(key, value)),
        new Call("delete()", draft -> draft.delete(id), (run, typed) -> typed.delete(key)),
        map(name, "containsKey()", map -> map.containsKey(key)),
        map(name, Step.call("put", value), map -> map.put(key, value)),
        map(name, Step.call("putIfAbsent", value), map -> map.putIfAbsent(key, value)),
        map(name, "remove()", map -> map.remove(key)),
        map(name, Step.call("remove", value), map -> map.remove(key, value)),
        map(name, Step.call("replace", value), map -> map.replace(key, value)),
        map(name, Step.call("replace", other, value), map -> map.replace(key, other, value)),
        map(name, Step.call("computeIfAbsent", value), map -> map.computeIfAbsent(key, k -> value)),
        map(name, "computeIfPresent(null)", map -> map.computeIfPresent(key, (k, old) -> null)));
  }

  private static Call scan(String text, String name, Scan scan) {
    return new Call(
        text,
        draft -> draft.scan(name, scan),
        (run, typed) -> Pages.all(scan, typed.keyspace()::scan));
  }

  private static Call map(
      String name, String text, Function<Map<Bytes, Bytes>, @Nullable Object> call) {
    return new Call(
        "asMap()." + text,
        draft -> call.apply(new ModelMap(draft, name, Expiry.KEPT)),
        (run, typed) -> call.apply(typed.asMap()));
  }
}
