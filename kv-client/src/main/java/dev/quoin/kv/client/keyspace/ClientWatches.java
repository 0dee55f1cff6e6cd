package dev.quoin.kv.client.keyspace;

import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.CallFuture;
import dev.quoin.kv.client.call.Calls;
import dev.quoin.kv.client.call.ForwardingReply;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.client.call.StagedCall;
import dev.quoin.kv.client.pool.StillReceivingException;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.store.Decoder;
import dev.quoin.kv.internal.store.WatchRequests;
import dev.quoin.kv.internal.wire.ResponseSize;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Implements the operations that watches need by long-polling the nodes.
 *
 * <p>A watch that has a token allows a response only a short time, so that an unreachable node or
 * replica does not stall it. If data is still arriving when that time ends, the link may be slow.
 * The poll is then repeated with the whole timeout, which later polls keep while responses are
 * large.
 */
final class ClientWatches implements WatchRequests {
  private static final int LARGE_BYTES = 16 << 10;
  private static final long RESPONSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Calls calls;
  private final long timeoutNanos;
  private volatile boolean isLinkSlow;

  /** {@code timeoutNanos} is the time allowed for a response, on top of the poll's wait time. */
  ClientWatches(Calls calls, long timeoutNanos) {
    this.calls = calls;
    this.timeoutNanos = timeoutNanos;
  }

  @Override
  public CompletableFuture<Response.Changes> ask(Request.Watch request) {
    boolean isPatient =
        isLinkSlow || request.token().isEmpty() || timeoutNanos <= RESPONSE_TIMEOUT_NANOS;
    return calls.call(
        isPatient ? calls::call : this::pollBriefly,
        TimeUnit.MILLISECONDS.toNanos(request.waitMillis()) + timeoutNanos,
        request,
        response -> {
          if (isLinkSlow && ResponseSize.heapBytes(response) < LARGE_BYTES) {
            isLinkSlow = false;
          }
          return Decoder.as(Response.Changes.class, response, request);
        });
  }

  private Pending pollBriefly(RequestContext whole, Request request, Reply reply) {
    StagedCall poll = new StagedCall();
    Reply repeating =
        new ForwardingReply(reply) {
          @Override
          public void failed(KvException failure) {
            if (Futures.hasCause(failure, StillReceivingException.class)) {
              isLinkSlow = true;
              poll.attach(poll.nextStage(), calls.call(whole, request, reply));
            } else {
              super.failed(failure);
            }
          }
        };
    RequestContext brief =
        whole.withDeadline(whole.deadlineNanos() - timeoutNanos + RESPONSE_TIMEOUT_NANOS);
    poll.attach(poll.nextStage(), calls.call(brief, request, repeating));
    return poll;
  }

  @Override
  public Response.Changes await(CompletableFuture<Response.Changes> response) {
    return calls.await((CallFuture<Response.Changes>) response);
  }

  @Override
  public CompletableFuture<?> probe(Request.Revalidate request, Duration timeout) {
    return calls.async().call(timeout.toNanos(), request, response -> response);
  }

  @Override
  public void pause(Duration time) {
    calls.pause(time);
  }
}
