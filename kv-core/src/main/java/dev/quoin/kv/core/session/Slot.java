package dev.quoin.kv.core.session;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.operation.Result;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** One write of a session: under way, or what became of it. Thread-safe. */
final class Slot {
  private final CompletableFuture<Result> end = new CompletableFuture<>();

  /** Makes the slot of a write that is under way. */
  Slot() {}

  /** Makes the slot of a write whose result was found in the engine. */
  Slot(Result result) {
    end.complete(result);
  }

  boolean isInFlight() {
    return !end.isDone();
  }

  void ended(Result result) {
    end.complete(result);
  }

  void failed(KvException failure) {
    end.completeExceptionally(failure);
  }

  /**
   * Returns the result, for which it waits.
   *
   * @throws KvException what the write failed with; DEADLINE_EXCEEDED or CANCELLED, IN_DOUBT, if it
   *     was not waited for to its end
   */
  Result await(long nanos) {
    try {
      return end.get(Math.max(0, nanos), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw KvException.inDoubt(
          ErrorCode.DEADLINE_EXCEEDED,
          "the call's time was up while an earlier attempt of the same write was under way",
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw KvException.inDoubt(
          ErrorCode.CANCELLED,
          "interrupted while an earlier attempt of the same write was under way",
          e);
    } catch (ExecutionException e) {
      throw again(e.getCause());
    }
  }

  private static KvException again(@Nullable Throwable failure) {
    return failure instanceof KvException kv
        ? new KvException(kv.code(), kv.outcome(), String.valueOf(kv.getMessage()), kv)
        : new KvException(ErrorCode.INTERNAL, Outcome.IN_DOUBT, String.valueOf(failure), failure);
  }
}
