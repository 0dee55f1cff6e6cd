package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.shard.peer.ShardCalls;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.core.operation.DeleteRangeOperation;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;

/**
 * Executes the deletions that one replica cannot decide alone, because other replicas may hold keys
 * that it lacks. Thread-safe and non-blocking.
 */
record DeleteCoordinator(
    EventualCalls calls,
    ShardCalls shards,
    PeerDirectory others,
    Stamps stamps,
    Clock clock,
    LongFunction<Executor> diskExecutors) {
  /**
   * Retries a delete that has failed for lack of space, and passes any other failure on.
   *
   * <p>A tombstone for a key that a replica lacks takes memory, which a full replica cannot spare.
   * Its purpose is to supersede the copies on other replicas. So if all members are live, each of
   * them instead deletes just the keys that it holds.
   */
  CompletableFuture<Void> deleteWhereHeld(
      EventualReplica own, List<Cell> cells, Throwable failure, long deadlineNanos) {
    MembersAtEpoch config = own.configuration();
    if (!PeerWriteFilter.isNoSpace(failure)
        || !cells.stream().allMatch(Cell::isDeletion)
        || !config.members().all().stream().allMatch(others::isLive)) {
      return CompletableFuture.failedFuture(failure);
    }
    List<CompletableFuture<?>> all = new ArrayList<>();
    for (String id : config.members().all()) {
      all.add(
          id.equals(others.self())
              ? new PeerWriteFilter(own, stamps, diskExecutors.apply(own.group()))
                  .store(cells, PeerWriteFilter.Source.DELETION)
              : calls.store(
                  Members.name(id),
                  own.group(),
                  config.epoch(),
                  cells,
                  PeerWriteFilter.Source.DELETION,
                  deadlineNanos));
    }
    return allOf(all)
        .exceptionally(again -> {
          Throwable why = Futures.unwrap(again);
          throw new KvException(
              why instanceof KvException known ? known.code() : ErrorCode.INTERNAL,
              Outcome.IN_DOUBT,
              "not every replica could delete: " + why.getMessage(),
              why);
        });
  }

  static CompletableFuture<Void> allOf(List<? extends CompletableFuture<?>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
  }

  /**
   * Executes a {@link RangeDeleteStep}.
   *
   * @param time a hybrid time after the caller's earlier writes, and before its later ones
   * @param checkNotLate throws if the step must no longer be applied
   */
  CompletableFuture<Applied> deleteRange(
      EventualReplica own,
      DeleteRangeOperation operation,
      long time,
      Runnable checkNotLate,
      long deadlineNanos) {
    return new RangeDeleteStep(this, own, operation, time, checkNotLate, deadlineNanos)
        .list(operation.range());
  }
}
