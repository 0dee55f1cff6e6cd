package dev.quoin.kv.consensus.cluster;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** What has failed, as a {@link KvException}. */
public final class Failure {
  private Failure() {}

  /** Returns what a future has failed with. */
  public static KvException of(Throwable thrown) {
    Throwable failure = Futures.unwrap(thrown);
    return failure instanceof KvException known
        ? known
        : KvException.inDoubt(ErrorCode.INTERNAL, "a defect: " + failure, failure);
  }

  /** Returns a future that has failed as nobody was there, and nothing has happened. */
  public static <T> CompletableFuture<T> unavailable(String why) {
    return CompletableFuture.failedFuture(KvException.notApplied(ErrorCode.UNAVAILABLE, why));
  }

  /** Waits for a future that has a deadline, and throws what it has failed with. */
  public static <T> T await(CompletableFuture<T> future) {
    try {
      return future.join();
    } catch (CompletionException e) {
      throw of(e);
    }
  }
}
