package dev.quoin.kv.client.keyspace;

import dev.quoin.kv.client.call.CallFuture;
import dev.quoin.kv.client.call.Calls;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.watch.WatchableStore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Implements the operations that watches need by long-polling the nodes.
 *
 * @param timeoutNanos the time allowed for a response, on top of the poll's wait time
 */
public record ClientWatches(Calls calls, Scheduler scheduler, long timeoutNanos)
    implements WatchableStore {
  private static final long RESPONSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  @Override
  public CompletableFuture<Response.Changes> ask(Request.Watch request) {
    long wait = TimeUnit.MILLISECONDS.toNanos(request.waitMillis());
    // A watch that has a token uses a short timeout, so that an unreachable node does not stall it.
    long responseNanos =
        request.token().isEmpty() ? timeoutNanos : Math.min(timeoutNanos, RESPONSE_TIMEOUT_NANOS);
    return calls.call(wait + responseNanos, request, Response.Changes.class, changes -> changes);
  }

  @Override
  public Response.Changes await(CompletableFuture<Response.Changes> response) {
    return Calls.await((CallFuture<Response.Changes>) response);
  }

  @Override
  public void pause(Duration time) {
    calls.pause(scheduler, time);
  }
}
