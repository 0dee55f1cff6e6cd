package dev.quoin.kv.transport.grpc.server;

import com.google.protobuf.Message;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.channel.Deadlines;
import dev.quoin.kv.transport.grpc.channel.LoopTask;
import dev.quoin.kv.transport.grpc.channel.RootContext;
import dev.quoin.kv.transport.grpc.mapping.Contexts;
import dev.quoin.kv.transport.grpc.mapping.Multiplex;
import dev.quoin.kv.transport.grpc.mapping.RpcMethod;
import dev.quoin.kv.transport.grpc.mapping.StatusMapping;
import dev.quoin.kv.transport.grpc.v1.CallPart;
import dev.quoin.kv.transport.grpc.v1.CallParts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The server side of one Multiplex stream. Runs on the connection's event loop, except that any
 * thread may queue a reply.
 *
 * <p>The stream never stops reading, because gRPC would buffer the unread messages outside the
 * memory budget. Instead, each call holds a reservation until its reply is written, and a call that
 * gets none is rejected. gRPC is given one message at a time. A large response is sent in pieces
 * that take turns with the other replies.
 */
final class MultiplexStream extends ServerCall.Listener<CallParts> {
  /** A message is complete at this size, so one more piece keeps it within the limit. */
  private static final int PIECE_BYTES =
      Multiplex.MAX_MESSAGE_BYTES / 2 - Multiplex.PART_OVERHEAD_BYTES;

  /** How long the client of an aborted stream has to read its end. */
  private static final long ABORT_TIMEOUT_SECONDS = 1;

  private final ServerCall<CallParts, CallParts> stream;
  private final Metadata headers;
  private final ConnectionGuard connection;
  private final RequestHandler handler;
  private final InFlightCalls inFlight;
  private final Clock clock;
  private final long defaultTimeoutNanos;
  private final Consumer<MultiplexStream> onEnd;
  private final Deadlines deadlines;
  private final LoopTask flusher;
  private final Map<Long, MultiplexedCall> calls = new HashMap<>();
  private final Queue<MultiplexedCall> replies = new ConcurrentLinkedQueue<>();

  /** The calls whose last part is in the message that gRPC is writing. */
  private final List<MultiplexedCall> writing = new ArrayList<>();

  private boolean halfClosed;
  private boolean closed;
  private boolean ended;

  MultiplexStream(
      ServerCall<CallParts, CallParts> stream,
      Metadata headers,
      ConnectionGuard connection,
      RequestHandler handler,
      InFlightCalls inFlight,
      GrpcOptions options,
      Consumer<MultiplexStream> onEnd) {
    this.stream = stream;
    this.headers = headers;
    this.connection = connection;
    this.handler = handler;
    this.inFlight = inFlight;
    this.clock = options.platform().clock();
    this.defaultTimeoutNanos = options.defaultTimeout().toNanos();
    this.onEnd = onEnd;
    this.deadlines = new Deadlines(clock, connection.loop());
    this.flusher = new LoopTask(connection.loop(), this::flush);
  }

  void start(CallMemory memory) {
    memory.onRefusal(why -> abort(memory.isMessageTooLarge() ? tooLarge() : why));
    // The stream is ready only when everything has been written to the socket.
    stream.setOnReadyThreshold(1);
    stream.sendHeaders(new Metadata());
    stream.request(1);
    flushSoon();
  }

  private static KvException tooLarge() {
    return KvException.notApplied(
        ErrorCode.TOO_LARGE,
        "a Multiplex message may have at most "
            + Multiplex.MAX_MESSAGE_BYTES
            + " bytes; send larger requests as unary calls");
  }

  private static KvException invalid(String why) {
    return KvException.notApplied(ErrorCode.INVALID_ARGUMENT, why);
  }

  @Override
  public void onMessage(@Nullable CallParts message) {
    if (message == null || message.getPartsCount() == 0) {
      abort(invalid("the message is not a valid CallParts with at least one part (see kv.proto)"));
    } else {
      receive(message.getPartsList());
    }
    stream.request(1);
  }

  private void receive(List<CallPart> parts) {
    long now = clock.nanos();
    List<MultiplexResponder<?, ?>> arrived = new ArrayList<>(parts.size());
    for (CallPart part : parts) {
      if (closed) {
        return;
      }
      MultiplexedCall known = calls.get(part.getId());
      if (part.getCancel()) {
        if (known != null && known.cancel()) {
          end(known);
          flushSoon();
        }
      } else if (known != null) {
        // A failure with this ID would be mistaken for that of the first call.
        abort(invalid("the call ID " + Long.toUnsignedString(part.getId()) + " is already in use"));
      } else {
        begin(part, now, arrived);
      }
    }
    if (!closed && !arrived.isEmpty()) {
      Authentication.identify(
          handler,
          stream,
          headers,
          caller -> dispatch(arrived, caller),
          failure -> arrived.forEach(responder -> responder.fail(failure)));
    }
  }

  private void begin(CallPart part, long now, List<MultiplexResponder<?, ?>> arrived) {
    long millis = part.getTimeoutMillis();
    long deadline = now + (millis == 0 ? defaultTimeoutNanos : Contexts.timeoutNanos(millis));
    MultiplexedCall call =
        new MultiplexedCall(this, inFlight, connection.account(), part.getId(), deadline);
    calls.put(part.getId(), call);
    deadlines.add(call);
    try {
      call.admit(part.getMessage().size());
      RpcMethod<?, ?, ?> rpc = Multiplex.method(part.getMethod());
      if (rpc == null) {
        throw KvException.notApplied(
            ErrorCode.UNSUPPORTED, "the node has no unary method '" + part.getMethod() + "'");
      }
      MultiplexResponder<?, ?> responder = decode(rpc, part, call);
      call.handledBy(responder);
      arrived.add(responder);
    } catch (KvException e) {
      reject(call, e);
    } catch (RuntimeException | OutOfMemoryError e) {
      CallResponder.LOG.log(System.Logger.Level.ERROR, "cannot decode a request", e);
      reject(call, KvException.notApplied(ErrorCode.INTERNAL, "cannot decode the request: " + e));
    }
  }

  private void reject(MultiplexedCall call, KvException why) {
    if (!call.reject(why)) {
      abort(CallMemory.overBudget());
    }
  }

  private <R extends Request, Q extends Message, A extends Message> MultiplexResponder<R, A> decode(
      RpcMethod<R, Q, A> rpc, CallPart part, MultiplexedCall call) {
    Q message = rpc.checked(rpc.parseRequest(part.getMessage()));
    RpcMethod.Decoded<R> decoded = rpc.decode(message, null, call.deadlineNanos());
    if (!call.reserve(
        connection.account().decodedBytes(part.getMessage().size(), decoded.request()))) {
      throw CallMemory.overBudget();
    }
    return new MultiplexResponder<>(stream, call, rpc, decoded, handler);
  }

  /** Passes the calls of one message to the handler. May be called on any thread. */
  private void dispatch(List<MultiplexResponder<?, ?>> arrived, Identity caller) {
    List<Arrival> arrivals = new ArrayList<>(arrived.size());
    for (MultiplexResponder<?, ?> responder : arrived) {
      responder.identifyAs(caller);
      if (responder.reserveResult()) {
        arrivals.add(responder.arrival());
      }
    }
    try {
      RootContext.run(() -> handler.handleAll(arrivals));
    } catch (RuntimeException | Error e) {
      // Some of the calls may have been executed, so the failure's own outcome does not apply.
      arrived.forEach(responder -> responder.failInternal("the handler failed", e));
    }
  }

  /** Queues the reply of a call. May be called on any thread. */
  void reply(MultiplexedCall call) {
    replies.add(call);
    flushSoon();
  }

  /** May be called on any thread. */
  void flushSoon() {
    flusher.schedule();
  }

  @Override
  public void onReady() {
    flushSoon();
  }

  private void flush() {
    while (!closed && stream.isReady()) {
      writing.forEach(this::end);
      writing.clear();
      CallParts.Builder message = nextMessage();
      if (message.getPartsCount() == 0) {
        closeIfDone();
        return;
      }
      try {
        stream.sendMessage(message.build());
      } catch (RuntimeException | Error e) {
        // gRPC has already closed the stream, which cancels its calls.
        closed = true;
        CallResponder.LOG.log(System.Logger.Level.WARNING, "cannot send on a Multiplex stream", e);
      }
    }
  }

  private CallParts.Builder nextMessage() {
    CallParts.Builder message = CallParts.newBuilder();
    int bytes = 0;
    for (MultiplexedCall call; bytes < PIECE_BYTES && (call = replies.poll()) != null; ) {
      CallPart part = call.nextPart(PIECE_BYTES);
      if (part == null) {
        end(call);
        continue;
      }
      message.addParts(part);
      bytes += Multiplex.PART_OVERHEAD_BYTES + part.getSerializedSize();
      (part.getMore() ? replies : writing).add(call);
    }
    return message;
  }

  private void closeIfDone() {
    if (!calls.isEmpty()) {
      return;
    }
    if (halfClosed) {
      closed = true;
      stream.close(Status.OK, new Metadata());
    } else if (inFlight.isDraining()) {
      closed = true;
      StatusMapping.close(stream, InFlightCalls.shuttingDown());
    }
  }

  /** Fails the whole stream. If it has unanswered calls, their outcome is unknown. */
  private void abort(KvException why) {
    if (closed) {
      return;
    }
    closed = true;
    StatusMapping.close(
        stream,
        new KvException(
            why.code(), Outcomes.ifUnknown(!calls.isEmpty()), String.valueOf(why.getMessage())));
    var _ =
        connection
            .loop()
            .schedule(this::disconnectUnlessEnded, ABORT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  private void disconnectUnlessEnded() {
    if (!ended) {
      connection.close();
    }
  }

  void untime(MultiplexedCall call) {
    deadlines.remove(call);
  }

  private void end(MultiplexedCall call) {
    calls.remove(call.id());
    untime(call);
    call.end();
  }

  @Override
  public void onHalfClose() {
    halfClosed = true;
    flushSoon();
  }

  @Override
  public void onCancel() {
    onComplete();
  }

  @Override
  public void onComplete() {
    closed = true;
    ended = true;
    onEnd.accept(this);
    for (MultiplexedCall call : List.copyOf(calls.values())) {
      call.cancel();
      end(call);
    }
    replies.clear();
    writing.clear();
  }
}
