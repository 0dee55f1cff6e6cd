package dev.quoin.kv.transport.grpc.client;

import com.google.protobuf.Message;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.transport.grpc.channel.Deadlines;
import dev.quoin.kv.transport.grpc.mapping.Authorization;
import dev.quoin.kv.transport.grpc.mapping.Contexts;
import dev.quoin.kv.transport.grpc.mapping.HelloFeatures;
import dev.quoin.kv.transport.grpc.mapping.Multiplex;
import dev.quoin.kv.transport.grpc.mapping.RpcMethod;
import dev.quoin.kv.transport.grpc.mapping.RpcMethods;
import dev.quoin.kv.transport.grpc.mapping.Values;
import dev.quoin.kv.transport.grpc.v1.HelloResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC channel restricted to a single connection. When that connection ends, the channel is shut
 * down instead of reconnecting. A {@link HelloStream} reports when the connection breaks or the
 * node drains.
 *
 * <p>Small unary calls share a {@link MultiplexStream} if the node has it. The first such call
 * opens the stream, or opens it again after it has ended. Every other call is a {@link GrpcCall}.
 */
final class GrpcConnection implements Connection {
  private enum State {
    OPEN,
    DRAINED,
    BROKEN,
    CLOSED
  }

  private static final Call ENDED =
      new Call() {
        @Override
        public void request(int responses) {}

        @Override
        public void cancel() {}
      };

  private final Endpoint endpoint;
  private final ManagedChannel channel;
  private final Link link;
  private final Deadlines deadlines;
  private final @Nullable String authorization;
  private final int maxRequestBytes;
  private final List<Feature> missingFeatures;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final CompletableFuture<@Nullable KvException> closed = new CompletableFuture<>();
  private final boolean multiplex;
  private final MultiplexStream.Limits limits;
  private final AtomicReference<@Nullable MultiplexStream> stream = new AtomicReference<>();
  private volatile State state = State.OPEN;

  GrpcConnection(Link link, @Nullable String authorization, HelloResponse node) {
    this.authorization = authorization;
    this.link = link;
    this.endpoint = link.endpoint();
    this.channel = link.channel();
    this.deadlines = link.deadlines();
    this.maxRequestBytes = Values.saturated(node.getMaxRequestBytes());
    this.missingFeatures = HelloFeatures.missing(node);
    this.multiplex = link.multiplex() && node.getMultiplex();
    this.limits =
        new MultiplexStream.Limits(
            Math.min(Multiplex.MAX_MESSAGE_BYTES, maxRequestBytes), link.maxResponseBytes());
  }

  @Override
  public Endpoint endpoint() {
    return endpoint;
  }

  @Override
  public Call call(RequestContext context, Request request, AnswerListener listener) {
    if (request.type() == RequestType.EXPORT) {
      listener.failed(
          refusal(
              ErrorCode.UNSUPPORTED,
              "backups are not supported over gRPC; use the netty transport"));
      return ENDED;
    }
    return call(RpcMethods.of(request), context, request, listener);
  }

  private <Q extends Message, A extends Message> Call call(
      RpcMethod<?, Q, A> rpc, RequestContext context, Request request, AnswerListener listener) {
    MultiplexStream current = stream.get();
    boolean mayShare =
        multiplex && rpc.isUnary() && (current == null || !current.isUnimplemented());
    Q message =
        rpc.encode(
            request, mayShare ? Contexts.encodeWithTrace(context) : Contexts.encode(context));
    long remaining = deadlines.remainingNanos(context.deadlineNanos());
    KvException refusal = refusal(request, message, remaining);
    if (refusal != null) {
      listener.failed(refusal);
      return ENDED;
    }
    if (mayShare
        && message.getSerializedSize() <= limits.messageBytes() - Multiplex.PART_OVERHEAD_BYTES) {
      return multiplexedCall(rpc, context, request, message, listener);
    }
    if (current != null) {
      // Keeps this call from overtaking earlier ones.
      current.sendWaiting();
    }
    return ownCall(rpc, context, request, message, remaining, listener);
  }

  private <A extends Message> Call multiplexedCall(
      RpcMethod<?, ?, A> rpc,
      RequestContext context,
      Request request,
      Message message,
      AnswerListener listener) {
    MultiplexStream open = openStream();
    MultiplexedCall<A> call =
        new MultiplexedCall<>(
            this,
            rpc,
            listener,
            context.deadlineNanos(),
            open,
            message.toByteString(),
            request.isWrite());
    inFlight.incrementAndGet();
    open.add(call);
    deadlines.add(call);
    return call;
  }

  private MultiplexStream openStream() {
    while (true) {
      MultiplexStream current = stream.get();
      if (current != null && !current.hasEnded()) {
        return current;
      }
      MultiplexStream created = new MultiplexStream(channel, this::headers, link.loop(), limits);
      if (stream.compareAndSet(current, created)) {
        return created;
      }
    }
  }

  private Metadata headers() {
    Metadata headers = new Metadata();
    Authorization.put(headers, authorization);
    return headers;
  }

  private <Q extends Message, A extends Message> Call ownCall(
      RpcMethod<?, Q, A> rpc,
      RequestContext context,
      Request request,
      Q message,
      long remaining,
      AnswerListener listener) {
    CallOptions options = CallOptions.DEFAULT;
    SendTracer sendTracer = null;
    if (request.isWrite()) {
      sendTracer = new SendTracer();
      options = options.withStreamTracerFactory(sendTracer);
    }
    ClientCall<Q, A> created = channel.newCall(rpc.method(), options);
    GrpcCall<Q, A> call =
        new GrpcCall<>(this, rpc, listener, sendTracer, context.deadlineNanos(), created);
    inFlight.incrementAndGet();
    Metadata headers = headers();
    Contexts.putTimeout(headers, remaining);
    Contexts.putTrace(headers, context.trace());
    call.start(message, headers);
    deadlines.add(call);
    return call;
  }

  private @Nullable KvException refusal(Request request, Message message, long remainingNanos) {
    State now = state;
    if (now != State.OPEN) {
      return switch (now) {
        case DRAINED -> refusal(ErrorCode.UNAVAILABLE, "the node is shutting down");
        case BROKEN -> refusal(ErrorCode.UNAVAILABLE, "the connection was lost");
        case CLOSED, OPEN -> refusal(ErrorCode.CLOSED, "the connection was closed");
      };
    }
    if (remainingNanos <= 0) {
      return refusal(ErrorCode.DEADLINE_EXCEEDED, "the deadline passed before the call was sent");
    }
    for (Feature feature : missingFeatures) {
      if (feature.isNeededBy(request)) {
        return refusal(
            ErrorCode.UNSUPPORTED,
            "the node does not support " + feature.description() + "; upgrade it");
      }
    }
    int size = message.getSerializedSize();
    return size <= maxRequestBytes
        ? null
        : refusal(
            ErrorCode.TOO_LARGE,
            "the request has " + size + " bytes, but the node accepts at most " + maxRequestBytes);
  }

  private KvException refusal(ErrorCode code, String why) {
    return KvException.notApplied(code, endpoint + ": " + why);
  }

  void ended(PendingCall<?> call) {
    inFlight.decrementAndGet();
    deadlines.remove(call);
  }

  long remainingNanos(long deadlineNanos) {
    return deadlines.remainingNanos(deadlineNanos);
  }

  @Override
  public int callsUnderWay() {
    return inFlight.get();
  }

  @Override
  public long silentNanos() {
    return link.reads().silentNanos();
  }

  @Override
  public boolean isOpen() {
    return state == State.OPEN;
  }

  boolean isClosedLocally() {
    return state == State.CLOSED;
  }

  @Override
  public CompletableFuture<@Nullable KvException> closed() {
    return closed;
  }

  private synchronized boolean leaveOpen(State next) {
    boolean open = state == State.OPEN;
    if (open) {
      state = next;
    }
    return open;
  }

  /** Called when the node starts draining. In-flight calls continue. */
  void drained() {
    if (leaveOpen(State.DRAINED)) {
      channel.shutdown();
      closed.complete(null);
    }
  }

  void broke(KvException reason) {
    if (leaveOpen(State.BROKEN)) {
      channel.shutdownNow();
      closed.complete(reason);
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      state = State.CLOSED;
    }
    channel.shutdownNow();
    closed.complete(null);
  }
}
