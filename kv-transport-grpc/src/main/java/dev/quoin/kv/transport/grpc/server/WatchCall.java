package dev.quoin.kv.transport.grpc.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Change;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.watch.WatchStream;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.grpc.channel.RootContext;
import dev.quoin.kv.transport.grpc.mapping.StatusMapping;
import dev.quoin.kv.transport.grpc.mapping.Watches;
import dev.quoin.kv.transport.grpc.v1.WatchRequest;
import dev.quoin.kv.transport.grpc.v1.WatchResponse;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The server side of one Watch stream. Client events arrive on the connection's event loop, and
 * changes arrive on the node's threads. The lock orders the changes and the end of the stream.
 */
final class WatchCall extends ServerCall.Listener<WatchRequest> implements Responder {
  /**
   * The maximum number of changes per message. Each change adds a token, and clients accept 4 MiB
   * per message by default.
   */
  private static final int MAX_CHANGES = 1_000;

  private final WatchHandler watches;
  private final ServerCall<WatchRequest, WatchResponse> call;
  private final Metadata headers;
  private final CallMemory memory;
  private @Nullable WatchRequest received;
  private volatile Identity identity = Identity.NOBODY;
  private volatile @Nullable Runnable onReady;

  @GuardedBy("this")
  private boolean headersSent;

  @GuardedBy("this")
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
    received = message;
  }

  @Override
  public void onHalfClose() {
    if (received == null) {
      refuse("the call has no valid WatchRequest");
      return;
    }
    Request.Watch request;
    try {
      request = Watches.watch(received);
    } catch (IllegalArgumentException e) {
      refuse(String.valueOf(e.getMessage()));
      return;
    } catch (KvException e) {
      fail(e);
      return;
    }
    Authentication.identify(
        watches.handler(), call, headers, who -> begin(request, who), this::fail);
  }

  private void refuse(String why) {
    fail(KvException.notApplied(ErrorCode.INVALID_ARGUMENT, why));
  }

  private void begin(Request.Watch request, Identity caller) {
    identity = caller;
    RootContext.run(() ->
        WatchStream.start(watches.handler(), this, request, watches.platform(), this::sendChanges));
  }

  private void sendChanges(List<Change> changes, String token) {
    int from = 0;
    for (; changes.size() - from > MAX_CHANGES; from += MAX_CHANGES) {
      List<Change> some = changes.subList(from, from + MAX_CHANGES);
      send(Watches.watchResponse(some, some.get(MAX_CHANGES - 1).token()));
    }
    send(Watches.watchResponse(changes.subList(from, changes.size()), token));
  }

  private synchronized void send(WatchResponse message) {
    if (isCancelled()) {
      return;
    }
    if (!memory.reserve(message.getSerializedSize())) {
      fail(CallMemory.overBudget());
      return;
    }
    if (!headersSent) {
      headersSent = true;
      call.sendHeaders(new Metadata());
    }
    call.sendMessage(message);
  }

  /** Not used, because changes are sent with tokens, which a {@link Response} lacks. */
  @Override
  public void answer(Response response, boolean last) {
    throw new IllegalStateException("unexpected response on a watch stream: " + response);
  }

  @Override
  public synchronized void fail(KvException failure) {
    watches.ended(this);
    if (!ended) {
      ended = true;
      StatusMapping.close(call, failure);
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
      RootContext.run(task);
    }
  }

  @Override
  public void onCancel() {
    watches.ended(this);
    onReady();
  }

  @Override
  public String client() {
    return Authentication.address(call);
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
