package dev.quoin.kv.transport.grpc.server;

import com.google.protobuf.Message;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.mapping.Contexts;
import dev.quoin.kv.transport.grpc.mapping.RpcMethod;
import dev.quoin.kv.transport.grpc.mapping.StatusMapping;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves one RPC method. Passes each request to the {@link RequestHandler} directly on the
 * connection's event loop; the handler decides where to execute it.
 */
final class RpcHandler<R extends Request, Q extends Message, A extends Message>
    implements ServerCallHandler<Q, A> {
  private final RpcMethod<R, Q, A> rpc;
  private final RequestHandler handler;
  private final InFlightCalls inFlight;
  private final Clock clock;
  private final long defaultTimeoutNanos;

  RpcHandler(
      RpcMethod<R, Q, A> rpc, RequestHandler handler, InFlightCalls inFlight, GrpcOptions options) {
    this.rpc = rpc;
    this.handler = handler;
    this.inFlight = inFlight;
    this.clock = options.platform().clock();
    this.defaultTimeoutNanos = options.defaultTimeout().toNanos();
  }

  @Override
  public ServerCall.Listener<Q> startCall(ServerCall<Q, A> call, Metadata headers) {
    CallMemory memory = CallMemory.current();
    KvException refusal =
        !memory.reserve(0)
            ? CallMemory.overBudget()
            : !inFlight.begin() ? InFlightCalls.shuttingDown() : null;
    if (refusal != null) {
      StatusMapping.close(call, refusal);
      return new ServerCall.Listener<>() {};
    }
    Deadline deadline = Context.current().getDeadline();
    long timeout =
        deadline == null || memory.isWithoutDeadline()
            ? defaultTimeoutNanos
            : deadline.timeRemaining(TimeUnit.NANOSECONDS);
    String trace = Contexts.trace(headers);
    CallListener listener = new CallListener(call, headers, memory, trace, clock.nanos() + timeout);
    memory.onRefusal(listener::refuseMessage);
    call.request(rpc.credit() == null ? CallMemory.ONE_MESSAGE : 1);
    return listener;
  }

  /** The server side of one call. Runs on the connection's event loop. */
  private final class CallListener extends ServerCall.Listener<Q> {
    private final ServerCall<Q, A> call;
    private final Metadata headers;
    private final CallMemory memory;
    private final @Nullable String trace;
    private final long deadlineNanos;
    private RpcMethod.@Nullable Decoded<R> request;
    private boolean closed;
    private @Nullable GrpcResponder<R, A> responder;

    CallListener(
        ServerCall<Q, A> call,
        Metadata headers,
        CallMemory memory,
        @Nullable String trace,
        long deadlineNanos) {
      this.call = call;
      this.headers = headers;
      this.memory = memory;
      this.trace = trace;
      this.deadlineNanos = deadlineNanos;
    }

    @Override
    public void onMessage(@Nullable Q parsed) {
      if (closed) {
        return;
      }
      try {
        receive(rpc.checked(parsed));
      } catch (KvException e) {
        refuse(e);
      }
    }

    private void receive(Q message) {
      RpcMethod.Credit<Q> credit = rpc.credit();
      if (credit == null) {
        request = decode(message);
        return;
      }
      // The client sends another message whenever it wants more pages.
      call.request(1);
      if (responder == null) {
        begin(decode(message), credit.responses(message));
      } else {
        responder.addCredit(credit.responses(message));
      }
    }

    private RpcMethod.Decoded<R> decode(Q message) {
      RpcMethod.Decoded<R> decoded = rpc.decode(message, trace, deadlineNanos);
      if (!memory.reserveDecoded(decoded.request())) {
        throw CallMemory.overBudget();
      }
      return decoded;
    }

    @Override
    public void onHalfClose() {
      if (responder != null) {
        responder.endCredit();
        return;
      }
      RpcMethod.Decoded<R> decoded = request;
      request = null;
      if (decoded == null) {
        refuse("the call has no request message");
      } else if (!closed) {
        begin(decoded, rpc.method().getType().serverSendsOneMessage() ? 1 : Integer.MAX_VALUE);
      }
    }

    private void begin(RpcMethod.Decoded<R> decoded, int credit) {
      GrpcResponder<R, A> created =
          new GrpcResponder<>(call, memory, rpc, decoded, handler, credit);
      responder = created;
      Authentication.identify(handler, call, headers, created::start, created::fail);
    }

    private void refuse(String message) {
      refuse(KvException.notApplied(ErrorCode.INVALID_ARGUMENT, message));
    }

    private void refuse(KvException failure) {
      if (!closed) {
        closed = true;
        StatusMapping.close(call, failure);
      }
    }

    /** Fails the call because an incoming message exceeds a limit. */
    void refuseMessage(KvException why) {
      if (responder == null) {
        refuse(why);
      } else {
        responder.abort(why);
      }
    }

    @Override
    public void onReady() {
      if (responder != null) {
        responder.ready();
      }
    }

    @Override
    public void onCancel() {
      inFlight.end();
      if (responder != null) {
        responder.cancelled();
      }
    }

    @Override
    public void onComplete() {
      inFlight.end();
    }
  }
}
