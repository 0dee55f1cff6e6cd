package dev.quoin.kv.transport.grpc;

import dev.quoin.kv.Change;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.spi.watch.WatchStream;
import dev.quoin.kv.transport.grpc.v1.WatchRequest;
import dev.quoin.kv.transport.grpc.v1.WatchResponse;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One stream of changes. gRPC tells what comes from the client on the event loop of its connection;
 * changes come from the threads of the node, and the lock orders them and the end.
 */
final class WatchCall extends ServerCall.Listener<WatchRequest> implements Responder {
  /**
   * How many changes a message has: each has a token, and clients take 4 MiB unless told otherwise.
   */
  private static final int MAX_CHANGES = 1_000;

  private final WatchHandler watches;
  private final ServerCall<WatchRequest, WatchResponse> call;
  private final Metadata headers;
  private final CallMemory memory;
  private @Nullable WatchRequest asked;
  private volatile Identity identity = Identity.NOBODY;
  private volatile @Nullable Runnable onReady;
  // Guarded by this.
  private boolean begun;
  private boolean ended;

  WatchCall(
      WatchHandler watches,
      ServerCall<WatchRequest, WatchResponse> call,
      Metadata headers,
      CallMemory memory) {
    this.watches = watches;
    this.call = call;
    this.headers = headers;
    this.memory = memory;
  }

  @Override
  public void onMessage(@Nullable WatchRequest message) {
    asked = message;
  }

  @Override
  public void onHalfClose() {
    if (asked == null) {
      refuse("a call without a WatchRequest (expected: one)");
      return;
    }
    Request.Watch request;
    try {
      request = Watches.watch(asked);
    } catch (IllegalArgumentException e) {
      refuse(String.valueOf(e.getMessage()));
      return;
    } catch (KvException e) {
      fail(e);
      return;
    }
    Callers.identify(watches.handler(), call, headers, who -> begin(request, who), this::fail);
  }

  private void refuse(String why) {
    fail(KvException.notApplied(ErrorCode.INVALID_ARGUMENT, why));
  }

  private void begin(Request.Watch request, Identity caller) {
    identity = caller;
    CallerContext.leave(
        () -> WatchStream.start(watches.handler(), this, request, watches.platform(), this::tell));
  }

  private void tell(List<Change> changes, String token) {
    int from = 0;
    for (; changes.size() - from > MAX_CHANGES; from += MAX_CHANGES) {
      List<Change> some = changes.subList(from, from + MAX_CHANGES);
      send(Watches.told(some, some.get(MAX_CHANGES - 1).token()));
    }
    send(Watches.told(changes.subList(from, changes.size()), token));
  }

  private synchronized void send(WatchResponse message) {
    if (isCancelled()) {
      return;
    }
    if (!memory.hold(message.getSerializedSize())) {
      fail(CallMemory.noRoom());
      return;
    }
    if (!begun) {
      begun = true;
      call.sendHeaders(new Metadata());
    }
    call.sendMessage(message);
  }

  /** Not used: changes are told with their tokens, which answers do not have. */
  @Override
  public void answer(Response response, boolean last) {
    throw new IllegalStateException("an answer to a stream of changes: " + response);
  }

  @Override
  public synchronized void fail(KvException failure) {
    watches.ended(this);
    if (!ended) {
      ended = true;
      Failures.close(call, failure);
    }
  }

  @Override
  public synchronized boolean isReady() {
    return !ended && call.isReady();
  }

  @Override
  public void onReady(Runnable task) {
    onReady = task;
  }

  @Override
  public synchronized boolean isCancelled() {
    return ended || call.isCancelled();
  }

  @Override
  public void onReady() {
    Runnable task = onReady;
    if (task != null) {
      CallerContext.leave(task);
    }
  }

  @Override
  public void onCancel() {
    watches.ended(this);
    onReady();
  }

  @Override
  public String client() {
    return Callers.address(call);
  }

  @Override
  public String wire() {
    return GrpcTransport.NAME;
  }

  @Override
  public Identity identity() {
    return identity;
  }
}
