package dev.quoin.kv.consensus.group;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.replica.ReadResult;
import dev.quoin.kv.consensus.replica.Replica;
import dev.quoin.kv.core.operation.CompoundQuery;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.state.KeyspaceStateMachine;
import dev.quoin.kv.core.state.Reading;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/**
 * One query on a local replica, which must not read keys that a transaction has locked.
 *
 * <p>A busy key may never be unlocked, because the log entry that releases one lock often takes the
 * next. A linearizable read therefore accepts a lock that the newest visible entry took after the
 * read began. When that entry committed, its transaction was still undecided, so the read takes
 * effect at that instant.
 *
 * <p>This node's clock only suggests that an entry has expired, and the log decides. A read that
 * finds an expiry beyond the log's time has the leader log its own time, and is repeated as of the
 * log. Otherwise it could overtake a write that extends the entry.
 */
record LocalRead(
    Replica replica,
    LoggedTime time,
    DroppedKeyspaces dropped,
    Query query,
    Execution execution,
    Executor executor,
    Clock clock,
    long deadlineNanos) {
  /** How long a read follows the log before it fails, so that its caller can check the leader. */
  private static final long LOCK_TIMEOUT_NANOS = Duration.ofMillis(300).toNanos();

  /** The same for a {@link CompoundQuery}, whose caller can queue for the locks instead. */
  private static final long COMPOUND_TIMEOUT_NANOS = Duration.ofMillis(5).toNanos();

  private static final long ANY_INDEX = KeyspaceStateMachine.NOT_LOCKED - 1;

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
   * Fails with CONFLICT if a key is locked. Without a leader, it misses expiries like other writes.
   */
  CompletableFuture<ReadResult> sequential(CompletableFuture<Long> ready) {
    return read(ready, ANY_INDEX)
        .exceptionallyCompose(
            failure ->
                repeat(failure, ANY_INDEX, millis -> time.tryToReach(millis, deadlineNanos)));
  }

  /** Waits briefly for locked keys. {@code ready} must come from {@link Replica#linearizable}. */
  CompletableFuture<ReadResult> linearizable(CompletableFuture<Long> ready) {
    return read(ready, ANY_INDEX)
        .exceptionallyCompose(
            failure ->
                repeat(failure, ANY_INDEX, time::reach)
                    .exceptionallyCompose(again -> awaitLocks(again, ready)));
  }

  private CompletableFuture<ReadResult> awaitLocks(
      Throwable failure, CompletableFuture<Long> ready) {
    if (!isLockConflict(failure)) {
      return CompletableFuture.failedFuture(failure);
    }
    long now = clock.nanos();
    long half = (deadlineNanos - now) / 2;
    if (!(query instanceof CompoundQuery)) {
      return retry(ready.join(), ready.join(), now + Math.min(LOCK_TIMEOUT_NANOS, half));
    }
    return retry(ready.join(), ready.join(), now + Math.min(COMPOUND_TIMEOUT_NANOS, half))
        .exceptionallyCompose(
            last ->
                isLockConflict(last)
                    ? CompletableFuture.completedFuture(
                        new ReadResult(ready.join(), CompoundQuery.LOCKED))
                    : CompletableFuture.failedFuture(last));
  }

  /**
   * Reads again once an entry after {@code tried} is applied. The read began before {@code began +
   * 1} committed.
   */
  private CompletableFuture<ReadResult> retry(long began, long tried, long endNanos) {
    CompletableFuture<Long> next = replica.sequential(tried + 1, endNanos);
    return read(next, began)
        .exceptionallyCompose(failure -> repeat(failure, began, time::reach))
        .exceptionallyCompose(
            failure -> {
              if (next.isCompletedExceptionally()) {
                return CompletableFuture.failedFuture(replica.lockConflict());
              }
              return isLockConflict(failure) && endNanos - clock.nanos() > 0
                  ? retry(began, next.join(), endNanos)
                  : CompletableFuture.failedFuture(failure);
            });
  }

  private CompletableFuture<ReadResult> read(CompletableFuture<Long> ready, long index) {
    return replica.readWhen(
        ready, executor, machine -> unlessLockedBy(index, machine, replica.now()));
  }

  /** Reads as of the log after an {@link UnloggedExpiry}, and passes on any other failure. */
  private CompletableFuture<ReadResult> repeat(
      Throwable failure, long index, LongFunction<CompletableFuture<Long>> logTime) {
    return Futures.unwrap(failure) instanceof UnloggedExpiry expiry
        ? replica.readWhen(
            logTime.apply(expiry.millis),
            executor,
            machine -> uncached(unlessLockedBy(index, machine, LOG_TIME)))
        : CompletableFuture.failedFuture(failure);
  }

  /** The log's time may be old, so it cannot say how long a near cache may keep an entry. */
  private static ReadResult uncached(ReadResult result) {
    return result.response() instanceof Response.Loaded loaded && loaded.entry() != null
        ? new ReadResult(result.index(), new Response.Loaded(loaded.entry(), 0))
        : result;
  }

  /** Reads unless a key was locked by an entry up to {@code index}, or before the newest one. */
  private ReadResult unlessLockedBy(long index, KeyspaceStateMachine machine, long now) {
    long checked = machine.appliedIndex();
    long lockedAt = machine.lockedAt(query);
    if (lockedAt > index) {
      Reading reading = execute(machine, now);
      ReadResult result = result(reading, machine);
      if (query instanceof CompoundQuery && machine.lastLockIndex() > checked) {
        // Taking a snapshot can outlast entries, whose locks may even have been released again.
        lockedAt = Math.min(lockedAt, checked + 1);
      }
      boolean isUnlocked =
          lockedAt >= Math.min(result.index(), reading.stateIndex()) && !reading.isLocked();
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
