package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.cluster.shard.replica.Replica;
import dev.quoin.kv.cluster.shard.space.Fullness;
import dev.quoin.kv.cluster.shard.space.Priority;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.cluster.shard.state.Reading;
import dev.quoin.kv.core.operation.CompoundQuery;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.SnapshotQuery;
import dev.quoin.kv.core.snapshot.HeldSnapshot;
import dev.quoin.kv.core.snapshot.HeldSnapshots;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** Serves one replica's part of the snapshots that clients read. Thread-safe. */
final class ReplicaSnapshots implements AutoCloseable {
  private final String node;
  private final GroupParts parts;
  private final Replica replica;
  private final Supplier<StorageEngine> engine;
  private final HeldSnapshots held;

  ReplicaSnapshots(String node, GroupParts parts, Replica replica, Supplier<StorageEngine> engine) {
    this.node = node;
    this.parts = parts;
    this.replica = replica;
    this.engine = engine;
    this.held =
        new HeldSnapshots(
            parts.platform(),
            parts.snapshotBudget(),
            used -> isShortOfSpace() || !used.equals(engine.get()) || replica.machine().isEmpty());
  }

  /** Snapshots give way when moves and splits do, which is before writes are rejected. */
  private boolean isShortOfSpace() {
    Fullness own = parts.admission().own();
    return own != null && !own.allows(Priority.BACKGROUND);
  }

  CompletableFuture<ReadResult> serve(SnapshotQuery query, Executor executor, long deadlineNanos) {
    if (query instanceof SnapshotQuery.Open open) {
      // Only a linearizable read proves that the locks were held after the last shard took its own.
      return replica.readWhen(
          replica.linearizable(deadlineNanos), executor, machine -> open(open, machine));
    } else if (HeldSnapshots.isRenewal(query)) {
      // Not on the executor, where it could wait behind slow reads.
      held.renew(query.id());
      return CompletableFuture.completedFuture(new ReadResult(1, new Response.Counted(0)));
    }
    return CompletableFuture.supplyAsync(
        () ->
            new ReadResult(
                1,
                query instanceof SnapshotQuery.Read read
                    ? read(read, deadlineNanos)
                    : new Response.Counted(held.end(query.id()) ? 1 : 0)),
        executor);
  }

  /**
   * Takes a snapshot in each attempt of a read, and keeps that of the attempt that succeeds. A read
   * holds none while it waits, because nothing limits such reads, and LMDB has only so many
   * readers.
   *
   * @param read runs the attempts as a linearizable read
   */
  CompletableFuture<ReadResult> take(
      SnapshotQuery.Take take, Function<LocalRead.Execution, CompletableFuture<ReadResult>> read) {
    Deque<HeldSnapshot> attempts = new ConcurrentLinkedDeque<>();
    LocalRead.Execution attempt =
        new LocalRead.Execution() {
          @Override
          public Reading run(
              KeyspaceStateMachine machine, Query query, long now, BooleanSupplier isTimedOut) {
            checkSpace();
            return machine.take(take, now, attempts::add);
          }

          @Override
          public void discard() {
            closeAll(attempts);
          }
        };
    return read.apply(attempt)
        .thenApply(result -> {
          if (result.response().equals(CompoundQuery.LOCKED)) {
            return result;
          }
          // If this request is a copy, the snapshot of the first one stays.
          held.add(take.id(), attempts.remove(), take.lifetimeMillis());
          SnapshotQuery.Opened opened = new SnapshotQuery.Opened(node, held.timeOf(take.id()));
          return new ReadResult(result.index(), opened.toResponse());
        })
        .whenComplete((result, failure) -> closeAll(attempts));
  }

  private static void closeAll(Deque<HeldSnapshot> snapshots) {
    snapshots.forEach(HeldSnapshot::close);
    snapshots.clear();
  }

  private void checkSpace() {
    if (isShortOfSpace()) {
      throw KvException.notApplied(
          ErrorCode.NO_SPACE,
          "node %s is too full to keep a snapshot; use a plain scan, or free space"
              .formatted(node));
    }
  }

  private ReadResult open(SnapshotQuery.Open open, KeyspaceStateMachine machine) {
    checkSpace();
    long time;
    if (open.isTrial()) {
      held.prepare(engine.get());
      time = machine.hasExpiring() ? machine.appliedTimestamp() : 0;
    } else {
      HeldSnapshot snapshot = machine.hold(open);
      time = snapshot.time();
      held.add(open.id(), snapshot, open.lifetimeMillis());
    }
    return new ReadResult(
        machine.visibleIndex(), new SnapshotQuery.Opened(node, time).toResponse());
  }

  private Response read(SnapshotQuery.Read read, long deadlineNanos) {
    if (replica.machine().isEmpty()) {
      throw HeldSnapshots.gone();
    }
    // The replica records damage that the read finds.
    return replica.read(machine ->
        held.read(
            read,
            () -> {
              if (deadlineNanos - parts.platform().clock().nanos() <= 0) {
                throw KvException.notApplied(ErrorCode.DEADLINE_EXCEEDED, "the read timed out");
              }
            }));
  }

  @Override
  public void close() {
    held.close();
  }
}
