package dev.quoin.kv.core.session;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.util.concurrent.CompletableFuture;

/** One write of a session, either in flight or finished. Thread-safe. */
final class Slot {
  /** Stands for a finished write whose result must be read from its record. */
  static final Slot IN_RECORD = new Slot(new Result.Done());

  /**
   * The result or the Throwable. A failure is a plain value, so that recording it needs no memory.
   */
  private final CompletableFuture<Object> end = new CompletableFuture<>();

  Slot() {}

  /** Creates the slot of a write whose result was loaded from the engine. */
  Slot(Result result) {
    end.complete(result);
  }

  boolean isInFlight() {
    return !end.isDone();
  }

  void ended(Result result) {
    end.complete(result);
  }

  void failed(Throwable failure) {
    end.complete(failure);
  }

  /**
   * Waits up to {@code nanos} for the result.
   *
   * @throws KvException the write's failure; DEADLINE_EXCEEDED or CANCELLED, as IN_DOUBT, if the
   *     wait ends first
   */
  Result await(Scheduler scheduler, long nanos) {
    try {
      if (!scheduler.awaitNanos(end, Math.max(0, nanos))) {
        throw new KvException(
            ErrorCode.DEADLINE_EXCEEDED,
            Outcome.IN_DOUBT,
            "timed out waiting for an earlier attempt of the same write");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw KvException.inDoubt(
          ErrorCode.CANCELLED,
          "interrupted while waiting for an earlier attempt of the same write",
          e);
    }
    Object outcome = end.resultNow();
    if (outcome instanceof Result result) {
      return result;
    }
    throw copyOf((Throwable) outcome);
  }

  private static KvException copyOf(Throwable failure) {
    return failure instanceof KvException kv
        ? new KvException(kv.code(), kv.outcome(), String.valueOf(kv.getMessage()), kv)
        : new KvException(
            ErrorCode.INTERNAL, Outcome.IN_DOUBT, "the write failed with " + failure, failure);
  }
}
