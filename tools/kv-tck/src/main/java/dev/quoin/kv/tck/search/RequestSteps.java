package dev.quoin.kv.tck.search;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionRequest.Operation;
import dev.quoin.kv.TransactionResult;
import dev.quoin.kv.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Generates compare-then-else transactions. */
final class RequestSteps {
  private RequestSteps() {}

  /** A comparison or an operation, which adds itself to a request. */
  private record Part(String text, BiConsumer<Run, TransactionRequest.Builder> add) {
    @Override
    public String toString() {
      return text;
    }
  }

  static Step next(Inputs inputs) {
    return Step.ofParts(
        inputs.some(8, () -> part(inputs)),
        parts ->
            new Step(
                Step.call("transact", parts),
                run -> {
                  TransactionRequest.Builder builder = TransactionRequest.builder();
                  parts.forEach(part -> part.add.accept(run, builder));
                  TransactionRequest request = builder.build();
                  run.check(
                      draft -> execute(draft, request),
                      () -> {
                        TransactionResult result = run.kv().transact(request);
                        return List.of(result.succeeded(), result.entries(), result.counters());
                      });
                }));
  }

  private static Part part(Inputs inputs) {
    Id id = inputs.id();
    int kind = inputs.below(10);
    if (kind == 0) {
      return new Part(Step.call("ifAbsent", id), (run, to) -> to.ifAbsent(id.keyspace(), id.key()));
    } else if (kind == 1) {
      Argument<Version> version = inputs.version(id);
      return new Part(
          Step.call("ifVersion", id, version),
          (run, to) -> to.ifVersion(id.keyspace(), id.key(), version.in(run)));
    }
    Argument<Operation> operation = operation(inputs, id);
    return kind < 7
        ? new Part("then " + operation, (run, to) -> to.then(operation.in(run)))
        : new Part("otherwise " + operation, (run, to) -> to.otherwise(operation.in(run)));
  }

  private static Argument<Operation> operation(Inputs inputs, Id id) {
    String name = id.keyspace();
    Bytes key = id.key();
    Bytes value = inputs.value();
    long delta = inputs.delta();
    Argument<Expiry> expiry = inputs.expiry();
    return switch (inputs.below(7)) {
      case 0, 1 -> new Argument<>(Step.call("get", id), run -> Operation.get(name, key));
      case 2 -> new Argument<>(Step.call("delete", id), run -> Operation.delete(name, key));
      case 3 ->
          new Argument<>(
              Step.call("increment", id, delta), run -> Operation.increment(name, key, delta));
      case 4 -> new Argument<>(Step.call("put", id, value), run -> Operation.put(name, key, value));
      default ->
          new Argument<>(
              Step.call("put", id, value, expiry),
              run -> Operation.put(name, key, value, expiry.in(run)));
    };
  }

  private static Object execute(ModelDraft draft, TransactionRequest request) {
    // Both branches are validated, unless there is nothing to compare or execute.
    if (!request.comparisons().isEmpty() || !request.operations().isEmpty()) {
      Stream.concat(request.operations().stream(), request.alternative().stream())
          .forEach(operation -> ModelDraft.checkKey(new Id(operation.keyspace(), operation.key())));
    }
    boolean holds = true;
    for (TransactionRequest.Comparison comparison : request.comparisons()) {
      holds &= draft.has(new Id(comparison.keyspace(), comparison.key()), comparison.version());
    }
    List<Optional<Expected>> entries = new ArrayList<>();
    List<OptionalLong> counters = new ArrayList<>();
    for (Operation operation : holds ? request.operations() : request.alternative()) {
      Id id = new Id(operation.keyspace(), operation.key());
      entries.add(operation instanceof TransactionRequest.Get ? draft.get(id) : Optional.empty());
      counters.add(
          operation instanceof TransactionRequest.Increment increment
              ? OptionalLong.of(draft.increment(id, increment.delta()))
              : OptionalLong.empty());
      if (operation instanceof TransactionRequest.Put put) {
        draft.put(id, put.value(), put.expiry());
      } else if (operation instanceof TransactionRequest.Delete) {
        draft.delete(id);
      }
    }
    return List.of(holds, entries, counters);
  }
}
