package dev.quoin.kv.transport.grpc;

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
import dev.quoin.kv.transport.grpc.v1.HelloResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A channel of gRPC, held to one connection: once that has ended, so has this, and the channel's
 * own re-connecting is not used. A {@link Greeting} stream, open for as long as the connection is,
 * tells when it breaks and when the node drains.
 */
final class GrpcConnection implements Connection {
  /** What has become of a connection. */
  private enum State {
    OPEN,
    DRAINED,
    BROKEN,
    CLOSED
  }

  private static final Call OVER =
      new Call() {
        @Override
        public void request(int answers) {}

        @Override
        public void cancel() {}
      };

  private final Endpoint endpoint;
  private final ManagedChannel channel;
  private final Deadlines deadlines;
  private final @Nullable String authorization;
  private final int maxRequestBytes;
  private final List<Feature> missingFeatures;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final CompletableFuture<@Nullable KvException> closed = new CompletableFuture<>();
  private volatile State state = State.OPEN;

  GrpcConnection(
      Endpoint endpoint,
      ManagedChannel channel,
      Deadlines deadlines,
      @Nullable String authorization,
      HelloResponse node) {
    this.authorization = authorization;
    this.endpoint = endpoint;
    this.channel = channel;
    this.deadlines = deadlines;
    this.maxRequestBytes = Values.atMostMax(node.getMaxRequestBytes());
    this.missingFeatures = HelloFeatures.missing(node);
  }

  @Override
  public Endpoint endpoint() {
    return endpoint;
  }

  @Override
  public Call call(RequestContext context, Request request, AnswerListener listener) {
    if (RequestType.of(request) == RequestType.EXPORT) {
      listener.failed(
          refusal(
              ErrorCode.UNSUPPORTED,
              "gRPC carries no backups (expected: the native protocol, transport netty)"));
      return OVER;
    }
    return call(Verbs.of(request), context, request, listener);
  }

  private <Q extends Message, A extends Message> Call call(
      Verb<?, Q, A> verb, RequestContext context, Request request, AnswerListener listener) {
    Q message = verb.encode(request, Contexts.encode(context));
    long remaining = deadlines.remainingNanos(context.deadlineNanos());
    KvException refusal = refusal(request, message, remaining);
    if (refusal != null) {
      listener.failed(refusal);
      return OVER;
    }
    CallOptions options = CallOptions.DEFAULT;
    SendTracer leaving = null;
    if (request.isWrite()) {
      leaving = new SendTracer();
      options = options.withStreamTracerFactory(leaving);
    }
    ClientCall<Q, A> made = channel.newCall(verb.method(), options);
    GrpcCall<Q, A> call =
        new GrpcCall<>(this, verb, listener, leaving, context.deadlineNanos(), made);
    inFlight.incrementAndGet();
    Metadata headers = Deadlines.headers(remaining);
    Authorization.put(headers, authorization);
    Contexts.putTrace(headers, context.trace());
    call.start(message, headers);
    deadlines.add(call);
    return call;
  }

  private @Nullable KvException refusal(Request request, Message message, long remainingNanos) {
    State now = state;
    if (now != State.OPEN) {
      return switch (now) {
        case DRAINED -> refusal(ErrorCode.UNAVAILABLE, "is about to stop");
        case BROKEN -> refusal(ErrorCode.UNAVAILABLE, "is connected no more");
        case CLOSED, OPEN -> refusal(ErrorCode.CLOSED, "the connection was closed");
      };
    }
    if (remainingNanos <= 0) {
      return refusal(ErrorCode.DEADLINE_EXCEEDED, "the time was up before the call was made");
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
            "request of " + size + " bytes (expected: <= " + maxRequestBytes + ")");
  }

  private KvException refusal(ErrorCode code, String why) {
    return KvException.notApplied(code, endpoint + ": " + why);
  }

  /** Is told that a call has ended. */
  void ended(GrpcCall<?, ?> call) {
    inFlight.decrementAndGet();
    deadlines.remove(call);
  }

  boolean isLate(GrpcCall<?, ?> call) {
    return deadlines.remainingNanos(call.deadlineNanos()) <= 0;
  }

  @Override
  public int callsUnderWay() {
    return inFlight.get();
  }

  @Override
  public boolean isOpen() {
    return state == State.OPEN;
  }

  boolean isClosedHere() {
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

  /** Is told that the node is about to stop: what is under way goes on. */
  void drained() {
    if (leaveOpen(State.DRAINED)) {
      channel.shutdown();
      closed.complete(null);
    }
  }

  /** Is told that the connection has ended by itself. */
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
