package dev.quoin.kv.transport.grpc.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.transport.grpc.v1.WatchRequest;
import dev.quoin.kv.transport.grpc.v1.WatchResponse;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Serves the Watch method, which streams every change to a key range. */
final class WatchHandler implements ServerCallHandler<WatchRequest, WatchResponse> {

  private final RequestHandler handler;
  private final Platform platform;
  private final Set<WatchCall> calls = ConcurrentHashMap.newKeySet();
  private volatile boolean draining;

  WatchHandler(RequestHandler handler, Platform platform) {
    this.handler = handler;
    this.platform = platform;
  }

  @Override
  public ServerCall.Listener<WatchRequest> startCall(
      ServerCall<WatchRequest, WatchResponse> call, Metadata headers) {
    CallMemory memory = CallMemory.current();
    WatchCall watchCall = new WatchCall(this, call, headers, memory);
    memory.onRefusal(watchCall::fail);
    calls.add(watchCall);
    if (!memory.reserve(0)) {
      watchCall.fail(CallMemory.overBudget());
    } else if (draining) {
      watchCall.fail(stopping());
    } else {
      call.request(CallMemory.ONE_MESSAGE);
    }
    return watchCall;
  }

  /** Fails all watches, because they never complete on their own. */
  void drain() {
    draining = true;
    calls.forEach(call -> call.fail(stopping()));
  }

  private static KvException stopping() {
    return KvException.notApplied(
        ErrorCode.UNAVAILABLE, "the node is shutting down; resume the watch on another node");
  }

  RequestHandler handler() {
    return handler;
  }

  Platform platform() {
    return platform;
  }

  void ended(WatchCall call) {
    calls.remove(call);
  }
}
