package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.state.FrozenState;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;

/**
 * The requests for a replica's state at exact log indexes. The applier ends a batch at each of
 * these indexes, and never waits for a request. Thread-safe.
 */
final class Freezes {
  private record Request(
      long index, long deadlineNanos, CompletableFuture<Optional<FrozenState>> state) {}

  private final Queue<Request> requests = new ConcurrentLinkedQueue<>();

  /** Implements {@link Replica#freezeAt}. */
  CompletableFuture<Optional<FrozenState>> add(long index, long deadlineNanos) {
    Request request = new Request(index, deadlineNanos, new CompletableFuture<>());
    requests.add(request);
    return request.state;
  }

  /** Returns the lowest requested index from {@code from} on, or {@link Long#MAX_VALUE}. */
  long first(long from) {
    long first = Long.MAX_VALUE;
    for (Request request : requests) {
      first = request.index >= from ? Math.min(first, request.index) : first;
    }
    return first;
  }

  /** Serves the requests for the machine's applied index, and ends those that it has passed. */
  void serve(KeyspaceStateMachine machine) {
    long applied = machine.appliedIndex();
    for (Request request : List.copyOf(requests)) {
      if (request.index <= applied && requests.remove(request)) {
        try {
          request.state.complete(
              request.index == applied ? Optional.of(machine.freeze()) : Optional.empty());
        } catch (KvException e) {
          // An engine may limit its snapshots, which is no reason to stop applying.
          request.state.completeExceptionally(e);
        }
      }
    }
  }

  void expire(long nowNanos) {
    end(request -> nowNanos - request.deadlineNanos >= 0);
  }

  void endAll() {
    end(request -> true);
  }

  private void end(Predicate<Request> which) {
    if (requests.isEmpty()) {
      return; // the usual case on every tick
    }
    for (Request request : List.copyOf(requests)) {
      if (which.test(request) && requests.remove(request)) {
        request.state.complete(Optional.empty());
      }
    }
  }
}
