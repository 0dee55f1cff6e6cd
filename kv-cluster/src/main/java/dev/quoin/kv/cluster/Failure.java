package dev.quoin.kv.cluster;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Converts the failures of futures to {@link KvException}. */
@Internal
public final class Failure {
  private Failure() {}

  /** Unwraps a future's failure. Any other exception type becomes INTERNAL and IN_DOUBT. */
  public static KvException of(Throwable thrown) {
    Throwable failure = Futures.unwrap(thrown);
    return failure instanceof KvException known
        ? known
        : KvException.inDoubt(ErrorCode.INTERNAL, "unexpected internal error: " + failure, failure);
  }

  /** Returns a future that has failed with UNAVAILABLE and NOT_APPLIED. */
  public static <T> CompletableFuture<T> unavailable(String why) {
    return CompletableFuture.failedFuture(KvException.notApplied(ErrorCode.UNAVAILABLE, why));
  }

  /**
   * Returns whether a failure is UNAVAILABLE and NOT_APPLIED, so that the request may go elsewhere.
   */
  public static boolean isUnserved(Throwable thrown) {
    KvException failure = of(thrown);
    return failure.code() == ErrorCode.UNAVAILABLE && failure.outcome() == Outcome.NOT_APPLIED;
  }

  /** Waits for a future, which must have its own deadline, and throws its unwrapped failure. */
  public static <T> T await(Scheduler scheduler, CompletableFuture<T> future) {
    try {
      scheduler.await(future);
      return future.join();
    } catch (CompletionException e) {
      throw of(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE, "the node was interrupted; retry on another node", e);
    }
  }
}
