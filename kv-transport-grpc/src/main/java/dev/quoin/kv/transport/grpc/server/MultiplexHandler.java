package dev.quoin.kv.transport.grpc.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.mapping.StatusMapping;
import dev.quoin.kv.transport.grpc.v1.CallParts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Serves the Multiplex method, which carries many unary calls on one stream. */
final class MultiplexHandler implements ServerCallHandler<CallParts, CallParts> {
  private final RequestHandler handler;
  private final InFlightCalls inFlight;
  private final GrpcOptions options;
  private final Set<MultiplexStream> streams = ConcurrentHashMap.newKeySet();

  MultiplexHandler(RequestHandler handler, InFlightCalls inFlight, GrpcOptions options) {
    this.handler = handler;
    this.inFlight = inFlight;
    this.options = options;
  }

  @Override
  public ServerCall.Listener<CallParts> startCall(
      ServerCall<CallParts, CallParts> call, Metadata headers) {
    CallMemory memory = CallMemory.current();
    ConnectionGuard connection = ConnectionGate.guardOf(call.getAttributes());
    if (connection == null || !memory.reserve(0)) {
      StatusMapping.close(
          call,
          connection == null
              ? KvException.notApplied(ErrorCode.UNAVAILABLE, "the connection is closing")
              : CallMemory.overBudget());
      return new ServerCall.Listener<>() {};
    }
    MultiplexStream stream =
        new MultiplexStream(call, headers, connection, handler, inFlight, options, streams::remove);
    streams.add(stream);
    stream.start(memory);
    return stream;
  }

  /** Ends the idle streams once the listener is draining. The others end after their last call. */
  void drain() {
    streams.forEach(MultiplexStream::flushSoon);
  }
}
