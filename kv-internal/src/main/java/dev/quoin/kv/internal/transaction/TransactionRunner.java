package dev.quoin.kv.internal.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.OpenTransaction;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionResult;
import dev.quoin.kv.internal.call.WorkStart;
import dev.quoin.kv.internal.call.WriteWait;
import dev.quoin.kv.internal.concurrent.Backoff;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs transactions with optimistic concurrency control. A function holds no locks while it runs.
 * Its reads are validated atomically with its writes at commit, and it runs again if the validation
 * fails. Thread-safe.
 */
public final class TransactionRunner {
  private static final Duration FIRST_PAUSE = Duration.ofNanos(700_000);
  private static final Duration MAX_PAUSE = Duration.ofMillis(5);

  /** More than one, because a nested transaction that creates a missing entry runs only once. */
  private static final int MAX_NESTED_CONFLICTS_PER_KEY = 3;

  /** A nested transaction that fills or empties a range key by key may well come to an end. */
  private static final int MAX_NESTED_CONFLICTS = 100;

  /** An attempt whose function is running, and the one whose function has started it, if any. */
  private record Frame(
      TransactionRunner runner, LockedTransaction transaction, @Nullable Frame outer) {}

  private static final ScopedValue<Frame> INNERMOST = ScopedValue.newInstance();

  private final Store store;
  private final Platform platform;
  private final Duration timeout;
  private final ConflictQueues conflictQueues = new ConflictQueues();

  /**
   * Creates a transaction runner for the given store.
   *
   * @param timeout the time limit for a transaction, including all its attempts
   */
  public TransactionRunner(Store store, Platform platform, Duration timeout) {
    this.store = store;
    this.platform = platform;
    this.timeout = timeout;
  }

  /** Implements {@link dev.quoin.kv.Kv#transact(Function)}. */
  public <T extends @Nullable Object> T run(Function<Transaction, T> work) {
    return run(work, timeout);
  }

  /** Runs a transaction within what is left of its timeout. */
  public <T extends @Nullable Object> T run(Function<Transaction, T> work, Duration left) {
    EscapedWrites.checkTransaction();
    long began = platform.clock().nanos();
    return WorkStart.run(began, () -> runAttempts(work, began, left.toNanos()));
  }

  private <T extends @Nullable Object> T runAttempts(
      Function<Transaction, T> work, long began, long nanos) {
    long end = began + nanos;
    long marginNanos = WriteWait.commitMarginNanos(nanos);
    ConflictQueues.@Nullable Turn turn = null;
    Check conflict = null;
    boolean hadOtherAnswer = false;
    List<Bytes> nestedCauses = new ArrayList<>();
    try {
      for (int attempt = 0; ; attempt++) {
        RunningTransaction transaction =
            new RunningTransaction(store, platform.clock(), Arguments.nanos(timeout), attempt == 0);
        Supplier<T> completion = attempt(transaction, work);
        long leftNanos = end - platform.clock().nanos();
        conflict = end(transaction, leftNanos, marginNanos, conflict);
        if (conflict == null) {
          return completion.get();
        }
        Bytes cause = transaction.nestedCause(conflict).orElse(null);
        if (cause != null) {
          nestedCauses.add(cause);
          if (nestedCauses.size() == MAX_NESTED_CONFLICTS
              || Collections.frequency(nestedCauses, cause) == MAX_NESTED_CONFLICTS_PER_KEY) {
            throw nestedConflict(conflict.keyspace(), cause, nestedCauses.size());
          }
        }
        // When a counter runs out, all its buyers can commit in their next attempt. If the answer
        // changes again, the counter hovers near 0, and only a few can.
        boolean hasRunOut = !hadOtherAnswer && conflict instanceof Check.CounterBetween;
        hadOtherAnswer |= hasRunOut;
        if (!hasRunOut && (turn == null || !turn.isAt(conflict))) {
          if (turn != null) {
            turn.close();
          }
          turn = conflictQueues.enter(conflict);
          Futures.awaitAtMost(
              platform.scheduler(), turn.ready(), Math.max(0, end - platform.clock().nanos()));
        }
        pause(attempt, end, conflict);
      }
    } finally {
      if (turn != null) {
        turn.close();
      }
    }
  }

  /** Runs the function. The returned supplier yields its result or rethrows its exception. */
  private <T extends @Nullable Object> Supplier<T> attempt(
      RunningTransaction transaction, Function<Transaction, T> work) {
    LockedTransaction shared = new LockedTransaction(transaction);
    try {
      T result;
      try {
        result =
            ScopedValue.where(INNERMOST, new Frame(this, shared, innermost()))
                .call(() ->
                    EscapedWrites.detectIn(transaction.escapedReads(), () -> work.apply(shared)));
      } finally {
        var _ = shared.end();
      }
      return () -> result;
    } catch (Exception | AssertionError e) {
      // Inconsistent reads may have caused the failure, so validate them before rethrowing. A
      // function in another JVM language may throw a checked exception.
      transaction.discardWrites();
      return () -> {
        throw TransactionRunner.<RuntimeException>rethrow(e);
      };
    }
  }

  private static @Nullable Frame innermost() {
    return INNERMOST.isBound() ? INNERMOST.get() : null;
  }

  @SuppressWarnings("unchecked") // The cast is erased, so a checked exception passes unwrapped.
  private static <E extends Throwable> RuntimeException rethrow(Throwable failure) throws E {
    throw (E) failure;
  }

  /**
   * Commits an attempt. Returns the check that failed, or null on success.
   *
   * @param marginNanos the least time in which to send a write after a conflict
   * @param earlier the check that failed in the previous attempt, if any
   */
  private @Nullable Check end(
      RunningTransaction transaction, long nanos, long marginNanos, @Nullable Check earlier) {
    if (transaction.hasReadAtMostOneKey()) {
      // No conflict can arise, so the time that the function has taken does not count.
      transaction.awaitDurableRead(timeout.toNanos());
      return null;
    }
    Request.Transact commit = transaction.end();
    if (earlier != null && nanos < marginNanos && !commit.isReadOnlyTransaction()) {
      throw conflictTimeout(earlier, null);
    }
    try {
      return send(commit, nanos);
    } catch (KvException e) {
      boolean isTimeout =
          e.code() == ErrorCode.DEADLINE_EXCEEDED && e.outcome() == Outcome.NOT_APPLIED;
      if (!isTimeout) {
        throw e;
      }
      throw earlier != null
          ? conflictTimeout(earlier, e)
          : KvException.notApplied(
              e.code(),
              "the transaction did not commit within its timeout of %s: %s"
                  .formatted(
                      timeout,
                      nanos > 0
                          ? e.getMessage()
                          : "its function took longer; split the work, or raise the timeout"),
              e);
    }
  }

  /** Returns the check that failed, or null on success. */
  private @Nullable Check send(Request.Transact commit, long nanos) {
    int failed = reportNested(commit, store.call(commit, nanos, Decoders.TRANSACTED)).failedCheck();
    return failed == Response.Transacted.SUCCEEDED ? null : commit.checks().get(failed);
  }

  /** Implements {@link dev.quoin.kv.Kv#begin}. */
  public OpenTransaction begin() {
    return new TransactionHandle(this, store, platform.clock(), timeout);
  }

  /**
   * Commits an open transaction. Even a single read is validated, because the transaction may have
   * outlived the power loss that took its value back.
   */
  void commitOnce(Request.Transact commit, long nanos) {
    Check conflict = send(commit, nanos);
    if (conflict != null) {
      throw KvException.notApplied(
          ErrorCode.CONFLICT,
          name(conflict) + ": changed after the transaction had read it; begin a new one");
    }
  }

  /**
   * Reports the writes of a request to the transactions that enclose it, and returns its result.
   */
  private Response.Transacted reportNested(Request.Transact request, Response.Transacted done) {
    boolean succeeded = done.failedCheck() == Response.Transacted.SUCCEEDED;
    for (Frame frame = innermost(); frame != null; frame = frame.outer()) {
      if (frame.runner() == this) {
        frame
            .transaction()
            .nestedCommitted(succeeded ? request.then() : request.otherwise(), done.responses());
      }
    }
    return done;
  }

  /** Sleeps for a random backoff to yield to other processes, except before the first retry. */
  private void pause(int attempt, long end, Check conflict) {
    long pause =
        attempt == 0
            ? 0
            : new Backoff(FIRST_PAUSE, MAX_PAUSE, platform.random()).pauseNanos(attempt);
    if (platform.clock().nanos() + pause - end >= 0) {
      throw conflictTimeout(conflict, null);
    }
    if (pause > 0) {
      store.pause(Duration.ofNanos(pause));
    }
  }

  private static KvException conflictTimeout(Check conflict, @Nullable KvException cause) {
    return new KvException(
        ErrorCode.CONFLICT,
        Outcome.NOT_APPLIED,
        name(conflict)
            + ": concurrent writes conflicted with every attempt until the transaction timed out",
        cause);
  }

  private static KvException nestedConflict(String keyspace, Bytes key, int attempts) {
    return KvException.notApplied(
        ErrorCode.CONFLICT,
        ("keyspace %s, key %s: in %s attempts, a nested transact() changed what this transaction had read, and those"
                + " changes remain; pass the Transaction to the inner code instead")
            .formatted(keyspace, key, attempts));
  }

  private static String name(Check check) {
    return check instanceof Check.OfKey one
        ? "keyspace %s, key %s".formatted(one.keyspace(), one.key())
        : "keyspace %s, range %s"
            .formatted(check.keyspace(), ((Check.RangeUnchanged) check).range());
  }

  /** Implements {@link dev.quoin.kv.Kv#transact(TransactionRequest)}. */
  public TransactionResult run(TransactionRequest request) {
    EscapedWrites.checkTransaction();
    if (request.comparisons().isEmpty() && request.operations().isEmpty()) {
      return new TransactionResult(true, List.of());
    }
    Request.Transact message = TransactionMessages.message(request);
    return TransactionMessages.result(
        reportNested(message, store.call(message, timeout.toNanos(), Decoders.TRANSACTED)));
  }
}
