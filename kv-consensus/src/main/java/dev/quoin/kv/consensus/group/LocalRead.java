package dev.quoin.kv.consensus.group;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.replica.ReadResult;
import dev.quoin.kv.consensus.replica.Replica;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.state.KeyspaceStateMachine;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * One query on a local replica, which must not read keys that a transaction has locked.
 *
 * <p>A busy key may never be unlocked, because the log entry that releases one lock often takes the
 * next. A linearizable read therefore accepts a lock that the newest visible entry took after the
 * read began. When that entry committed, its transaction was still undecided, so the read takes
 * effect at that instant.
 */
record LocalRead(Replica replica, Query query, Executor executor, Clock clock, long deadlineNanos) {
  /** How long a read follows the log before it fails, so that its caller can check the leader. */
  private static final long LOCK_TIMEOUT_NANOS = Duration.ofMillis(300).toNanos();

  private static final long ANY_INDEX = KeyspaceStateMachine.NOT_LOCKED - 1;

  CompletableFuture<ReadResult> ignoringLocks(CompletableFuture<Long> ready) {
    return replica.readWhen(ready, executor, this::execute);
  }

  /** Fails with CONFLICT if a key is locked. */
  CompletableFuture<ReadResult> unlessLocked(CompletableFuture<Long> ready) {
    return replica.readWhen(ready, executor, machine -> unlessLockedBy(ANY_INDEX, machine));
  }

  /** Waits briefly for locked keys. {@code ready} must come from {@link Replica#linearizable}. */
  CompletableFuture<ReadResult> linearizable(CompletableFuture<Long> ready) {
    return unlessLocked(ready)
        .exceptionallyCompose(
            failure -> {
              if (!isLockConflict(failure)) {
                return CompletableFuture.failedFuture(failure);
              }
              long now = clock.nanos();
              long timeout = Math.min(LOCK_TIMEOUT_NANOS, (deadlineNanos - now) / 2);
              return retry(ready.join(), ready.join(), now + timeout);
            });
  }

  /**
   * Reads again once an entry after {@code tried} is applied. The read began before {@code began +
   * 1} committed.
   */
  private CompletableFuture<ReadResult> retry(long began, long tried, long endNanos) {
    CompletableFuture<Long> next = replica.sequential(tried + 1, endNanos);
    return replica
        .readWhen(next, executor, machine -> unlessLockedBy(began, machine))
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

  /** Reads unless a key was locked by an entry up to {@code index}, or before the newest one. */
  private ReadResult unlessLockedBy(long index, KeyspaceStateMachine machine) {
    long lockedAt = machine.lockedAt(query);
    if (lockedAt > index) {
      ReadResult result = execute(machine);
      if (lockedAt >= result.index()) {
        return result;
      }
    }
    throw replica.lockConflict();
  }

  private ReadResult execute(KeyspaceStateMachine machine) {
    Response response =
        machine.read(query, replica.now(), () -> deadlineNanos - clock.nanos() <= 0);
    // Take the index after the read, so that it covers everything the read saw.
    return new ReadResult(machine.visibleIndex(), response);
  }

  private static boolean isLockConflict(Throwable failure) {
    return Futures.unwrap(failure) instanceof KvException known
        && known.code() == ErrorCode.CONFLICT;
  }
}
