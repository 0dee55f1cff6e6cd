package dev.quoin.kv.tck.search;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Version;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Generates gets, puts and deletes that are in flight together, so that a client batches them. They
 * have distinct keys, some of them invalid, so each must end as it would by itself.
 */
final class BurstSteps {
  private static final int MAX_CALLS = 40;

  private record Call(
      String text,
      Function<ModelDraft, @Nullable Object> onModel,
      Function<AsyncKeyspace, CompletableFuture<?>> onStore) {
    @Override
    public String toString() {
      return text;
    }
  }

  private BurstSteps() {}

  static Step next(Inputs inputs) {
    String keyspace = inputs.keyspace();
    Map<Bytes, Call> calls = new LinkedHashMap<>();
    for (int left = 1 + inputs.below(MAX_CALLS); left > 0; left--) {
      Id id = new Id(keyspace, inputs.key());
      calls.put(id.key(), call(id, inputs));
    }
    return Step.ofParts(
        List.copyOf(calls.values()),
        parts ->
            new Step(keyspace + ".async(), at once: " + parts, run -> run(run, keyspace, parts)));
  }

  private static Call call(Id id, Inputs inputs) {
    Bytes key = id.key();
    Bytes value = inputs.value();
    return switch (inputs.below(5)) {
      case 0, 1 -> new Call(Step.call("get", key), draft -> draft.get(id), k -> k.get(key));
      case 2 -> new Call(Step.call("delete", key), draft -> draft.delete(id), k -> k.delete(key));
      default ->
          new Call(
              Step.call("put", key, value),
              draft -> draft.put(id, value, Expiry.NEVER),
              k -> k.put(key, value));
    };
  }

  private static void run(Run run, String name, List<Call> calls) {
    // Watches and evictions between the writes depend on an order that the model does not know.
    if (run.watches.containsKey(name) || run.model.capacities.containsKey(name)) {
      return;
    }
    AsyncKeyspace keyspace = run.kv().keyspace(name).async();
    List<Sent> sent =
        calls.stream().map(call -> new Sent(call, call.onStore.apply(keyspace))).toList();
    // A later capacity evicts by age, so the model applies the puts in the store's order.
    // Those that share a position in the log are equally old.
    long lastIndex = 0;
    for (Sent each : sent.stream().sorted(Comparator.comparing(it -> it.version(run))).toList()) {
      long index = each.version(run).index();
      if (index != 0 && index == lastIndex) {
        run.model.continueCommit();
      }
      lastIndex = index;
      run.check(each.call.onModel, () -> run.stack.await(each.result));
    }
  }

  private record Sent(Call call, CompletableFuture<?> result) {
    /** Waits for the call, and returns its version, or the lowest if it is no successful put. */
    Version version(Run run) {
      return run.stack.await(
          result.handle(
              (value, failure) -> value instanceof Version put ? put : new Version(0, 0)));
    }
  }
}
