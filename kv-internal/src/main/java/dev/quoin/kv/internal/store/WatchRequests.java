package dev.quoin.kv.internal.store;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The requests of one watch, to whose responses a client adapts its timeouts. Thread-safe. */
public interface WatchRequests {
  /**
   * Sends a long poll for changes, without waiting for the response.
   *
   * @return the response, which may complete on a thread that must not block. Cancelling the future
   *     cancels the poll.
   */
  CompletableFuture<Response.Changes> ask(Request.Watch request);

  /**
   * Blocks until a future returned by {@link #ask} completes, and returns its response.
   *
   * @throws dev.quoin.kv.KvException the failure of the poll, or {@code CANCELLED} if the thread is
   *     interrupted, in which case its interrupt status stays set
   */
  Response.Changes await(CompletableFuture<Response.Changes> answer);

  /**
   * Sends a request that succeeds only if every shard of its ranges has a majority, without waiting
   * for the response. A store without shards need not override this.
   */
  default CompletableFuture<?> probe(Request.Revalidate request, Duration timeout) {
    return CompletableFuture.completedFuture(null);
  }

  /** Sleeps for the given time. May return early if the store is closed. */
  void pause(Duration time);
}
