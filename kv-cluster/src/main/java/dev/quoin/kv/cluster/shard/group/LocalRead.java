package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.cluster.shard.replica.Replica;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.cluster.shard.state.Locks;
import dev.quoin.kv.cluster.shard.state.Reading;
import dev.quoin.kv.core.operation.CompoundQuery;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One query on a local replica, which must not read keys that a transaction has locked.
 *
 * <p>A read that meets a lock is repeated after each log entry. {@link LockWait} decides which
 * locks it may pass, and for how long it goes on.
 *
 * <p>This node's clock only suggests that an entry has expired, and the log decides. A read that
 * finds an expiry beyond the log's time has the leader log its own time, and is repeated as of the
 * log. Otherwise it could overtake a write that extends the entry.
 */
record LocalRead(
    Replica replica,
    GroupMember member,
    LoggedTime time,
    DroppedKeyspaces dropped,
    Query query,
    Execution execution,
    Executor executor,
    Clock clock,
    long deadlineNanos) {
  /** Stands for the time of the last applied log entry. */
  private static final long LOG_TIME = 0;

  /** One attempt at the query, as {@link KeyspaceStateMachine#read} makes it. */
  interface Execution {
    Reading run(KeyspaceStateMachine machine, Query query, long now, BooleanSupplier isTimedOut);

    /** Releases what the last attempt holds, before the read waits for its next attempt. */
    default void discard() {}
  }

  /**
   * Ends a read that has a {@link Reading#unloggedMillis}, so that other reads need no extra stage.
   */
  private static final class UnloggedExpiry extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final long millis;

    UnloggedExpiry(long millis) {
      super(null, null, false, false);
      this.millis = millis;
    }
  }

  /** Ignores locks, and trusts this node's clock. */
  CompletableFuture<ReadResult> eventual(CompletableFuture<Long> ready) {
    return replica.readWhen(
        ready, executor, machine -> result(execute(machine, replica.now()), machine));
  }

  /**
   * Waits for locked keys only on the leader, because a follower may learn of their release a
   * heartbeat late. Without a leader, it misses expiries like other writes.
   */
  CompletableFuture<ReadResult> sequential(CompletableFuture<Long> ready) {
    return read(ready, null)
        .exceptionallyCompose(failure ->
            overcome(failure, ready, false, millis -> time.tryToReach(millis, deadlineNanos)));
  }

  /** Waits for locked keys. {@code ready} must come from {@link Replica#linearizable}. */
  CompletableFuture<ReadResult> linearizable(CompletableFuture<Long> ready) {
    return read(ready, null)
        .exceptionallyCompose(failure -> overcome(failure, ready, true, time::reach));
  }

  /** Continues a read whose first attempt has met an unlogged expiry or a lock. */
  private CompletableFuture<ReadResult> overcome(
      Throwable first,
      CompletableFuture<Long> ready,
      boolean isLinearizable,
      LongFunction<CompletableFuture<Long>> logTime) {
    return repeat(first, null, logTime)
        .exceptionallyCompose(failure -> {
          if (!isLockConflict(failure)) {
            return CompletableFuture.failedFuture(failure);
          }
          LockWait wait = new LockWait(this, ready.join(), isLinearizable);
          return retry(wait, ready, logTime)
              .whenComplete((result, last) -> wait.admitTransactions())
              .exceptionallyCompose(last ->
                  query instanceof CompoundQuery && isLockConflict(last)
                      ? CompletableFuture.completedFuture(
                          new ReadResult(ready.join(), CompoundQuery.LOCKED))
                      : CompletableFuture.failedFuture(last));
        });
  }

  /**
   * Reads once {@code ready} completes, and again after each further entry while a key is locked.
   */
  private CompletableFuture<ReadResult> retry(
      LockWait wait, CompletableFuture<Long> ready, LongFunction<CompletableFuture<Long>> logTime) {
    return read(ready, wait)
        .exceptionallyCompose(failure -> repeat(failure, wait, logTime))
        .exceptionallyCompose(failure -> {
          if (ready.isCompletedExceptionally()) {
            return CompletableFuture.failedFuture(replica.lockConflict());
          }
          CompletableFuture<Long> next = isLockConflict(failure) ? wait.after(ready.join()) : null;
          return next == null
              ? CompletableFuture.failedFuture(failure)
              : retry(wait, next, logTime);
        });
  }

  private CompletableFuture<ReadResult> read(
      CompletableFuture<Long> ready, @Nullable LockWait wait) {
    return replica.readWhen(ready, executor, machine -> unlessLocked(wait, machine, replica.now()));
  }

  /** Reads as of the log after an {@link UnloggedExpiry}, and passes on any other failure. */
  private CompletableFuture<ReadResult> repeat(
      Throwable failure, @Nullable LockWait wait, LongFunction<CompletableFuture<Long>> logTime) {
    return Futures.unwrap(failure) instanceof UnloggedExpiry expiry
        ? replica.readWhen(
            logTime.apply(expiry.millis),
            executor,
            machine -> uncached(unlessLocked(wait, machine, LOG_TIME)))
        : CompletableFuture.failedFuture(failure);
  }

  /** The log's time may be old, so it cannot say how long a near cache may keep an entry. */
  private static ReadResult uncached(ReadResult result) {
    return result.response() instanceof Response.Loaded loaded && loaded.entry() != null
        ? new ReadResult(result.index(), new Response.Loaded(loaded.entry(), 0))
        : result;
  }

  /** Reads unless a lock is in the way. Without a {@code wait}, any lock on the query's keys is. */
  private ReadResult unlessLocked(@Nullable LockWait wait, KeyspaceStateMachine machine, long now) {
    long checked = machine.appliedIndex();
    Locks locks = machine.locks();
    if (wait != null) {
      wait.beginAttempt(locks);
    }
    if (wait == null ? locks.firstIndex(query) == Locks.NONE : wait.passes(checked)) {
      Reading reading = execute(machine, now);
      ReadResult result = result(reading, machine);
      long stateIndex = Math.min(result.index(), reading.stateIndex());
      // Taking a snapshot can outlast entries, whose locks may even have been released again.
      boolean mayMissLocks =
          query instanceof CompoundQuery
              && machine.lastLockIndex() > checked
              && stateIndex > checked + 1;
      if (wait != null) {
        wait.cover(locks, reading.response());
      }
      boolean isUnlocked =
          (wait == null || wait.passes(stateIndex)) && !mayMissLocks && !reading.isLocked();
      if (isUnlocked && (reading.unloggedMillis() == 0 || now == LOG_TIME)) {
        return result;
      }
      execution.discard();
      if (isUnlocked) {
        throw new UnloggedExpiry(reading.unloggedMillis());
      }
    }
    throw replica.lockConflict();
  }

  private Reading execute(KeyspaceStateMachine machine, long now) {
    Reading reading = execution.run(machine, query, now, () -> deadlineNanos - clock.nanos() <= 0);
    // Afterwards, because a purge may have begun during the read.
    KvException rejection = dropped.rejection(query, machine);
    if (rejection != null) {
      throw rejection;
    }
    return reading;
  }

  /** Takes the index after the read, so that it covers everything the read saw. */
  private static ReadResult result(Reading reading, KeyspaceStateMachine machine) {
    return new ReadResult(machine.visibleIndex(), reading.response());
  }

  private static boolean isLockConflict(Throwable failure) {
    return Futures.unwrap(failure) instanceof KvException known
        && known.code() == ErrorCode.CONFLICT;
  }
}
