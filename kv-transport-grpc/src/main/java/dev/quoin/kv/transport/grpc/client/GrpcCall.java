package dev.quoin.kv.transport.grpc.client;

import com.google.protobuf.Message;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.transport.grpc.mapping.Failures;
import dev.quoin.kv.transport.grpc.mapping.RpcMethod;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The client side of an in-flight call. gRPC invokes the callbacks on the connection's event loop,
 * and calls {@link #onClose} exactly once.
 *
 * <p>The last response is held until the call closes with status OK, so that the listener never
 * sees a success followed by a failure.
 */
final class GrpcCall<Q extends Message, A extends Message> extends ClientCall.Listener<A>
    implements Call {
  private static final System.Logger LOG = System.getLogger(GrpcCall.class.getName());

  private final GrpcConnection connection;
  private final RpcMethod<?, Q, A> rpc;
  private final AnswerListener listener;
  private final @Nullable SendTracer sendTracer;
  private final long deadlineNanos;
  private final ClientCall<Q, A> call;
  // Serializes the flow control messages of a paged scan, which several threads may send.
  private final ReentrantLock sending = new ReentrantLock();
  private boolean sendingEnded;
  private volatile boolean cancelled;
  private volatile boolean ended;
  private volatile boolean listenerFailed;
  private @Nullable A held;

  /**
   * Creates a call without starting it.
   *
   * @param sendTracer reports whether a write may have been sent; null for a read
   * @param deadlineNanos the deadline, at which the owner must call {@link #expire}
   */
  GrpcCall(
      GrpcConnection connection,
      RpcMethod<?, Q, A> rpc,
      AnswerListener listener,
      @Nullable SendTracer sendTracer,
      long deadlineNanos,
      ClientCall<Q, A> call) {
    this.connection = connection;
    this.rpc = rpc;
    this.listener = listener;
    this.sendTracer = sendTracer;
    this.deadlineNanos = deadlineNanos;
    this.call = call;
  }

  void start(Q message, Metadata headers) {
    call.start(this, headers);
    call.request(1);
    call.sendMessage(message);
    if (rpc.credit() == null) {
      call.halfClose();
    }
  }

  @Override
  public void request(int responses) {
    if (responses <= 0) {
      throw new IllegalArgumentException("responses: " + responses + " (expected: > 0)");
    }
    RpcMethod.Credit<Q> credit = rpc.credit();
    if (credit == null) {
      return;
    }
    sending.lock();
    try {
      if (!sendingEnded) {
        call.request(responses);
        call.sendMessage(credit.message(responses));
      }
    } finally {
      sending.unlock();
    }
  }

  @Override
  public void cancel() {
    cancelled = true;
    endSending();
    call.cancel("the call was cancelled", null);
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  boolean hasEnded() {
    return ended;
  }

  /** Cancels the call because its deadline has passed. Does nothing if the call has ended. */
  void expire() {
    endSending();
    call.cancel("the deadline passed", null);
  }

  private void endSending() {
    sending.lock();
    try {
      sendingEnded = true;
    } finally {
      sending.unlock();
    }
  }

  @Override
  public void onMessage(A message) {
    if (cancelled) {
      return;
    }
    if (rpc.last().test(message)) {
      held = message;
      return;
    }
    try {
      listener.answered(rpc.responseDecoder().apply(message), false);
    } catch (RuntimeException | Error e) {
      LOG.log(System.Logger.Level.ERROR, "the response listener threw an exception", e);
      listenerFailed = true;
      endSending();
      call.cancel("the response listener threw an exception", e);
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    endSending();
    ended = true;
    connection.ended(this);
    try {
      if (cancelled) {
        listener.failed(cancellation(Failures.read(trailers)));
      } else if (status.isOk()) {
        succeed();
      } else {
        listener.failed(failure(status, trailers));
      }
    } catch (RuntimeException | Error e) {
      LOG.log(System.Logger.Level.ERROR, "the response listener threw an exception", e);
    }
  }

  private void succeed() {
    A last = held;
    if (last == null) {
      listener.failed(
          new KvException(
              ErrorCode.INTERNAL, outcome(), "the node ended the call without a response"));
      return;
    }
    Response response;
    try {
      response = rpc.responseDecoder().apply(last);
    } catch (IllegalArgumentException e) {
      listener.failed(
          new KvException(ErrorCode.INTERNAL, outcome(), String.valueOf(e.getMessage()), e));
      return;
    }
    listener.answered(response, true);
  }

  /** Returns {@code CANCELLED} for a cancelled call, regardless of the node's response. */
  private KvException cancellation(@Nullable KvException reported) {
    return new KvException(
        ErrorCode.CANCELLED,
        reported == null ? outcome() : reported.outcome(),
        "the call was cancelled");
  }

  private KvException failure(Status status, Metadata trailers) {
    KvException reported = Failures.read(trailers);
    if (reported != null) {
      return reported;
    }
    Status.Code code = status.getCode();
    if (code == Status.Code.UNIMPLEMENTED) {
      return KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          connection.endpoint() + " does not implement " + rpc.method().getFullMethodName());
    }
    if (listenerFailed && code == Status.Code.CANCELLED) {
      return new KvException(
          ErrorCode.INTERNAL,
          outcome(),
          "the response listener threw an exception",
          status.getCause());
    }
    // The node also enforces the deadline, by resetting the stream, which appears as CANCELLED.
    if (code == Status.Code.DEADLINE_EXCEEDED
        || (code == Status.Code.CANCELLED && connection.isLate(this))) {
      return new KvException(
          ErrorCode.DEADLINE_EXCEEDED,
          outcome(),
          connection.endpoint() + " did not respond before the deadline",
          status.getCause());
    }
    if (connection.isClosedLocally()
        && (code == Status.Code.UNAVAILABLE || code == Status.Code.CANCELLED)) {
      return new KvException(ErrorCode.CLOSED, outcome(), "the connection was closed");
    }
    // Any other reset without details means that the node or a proxy has gone away.
    ErrorCode meaning =
        code == Status.Code.CANCELLED ? ErrorCode.UNAVAILABLE : Failures.codeOf(status);
    return new KvException(
        meaning,
        outcome(),
        connection.endpoint() + ": " + Failures.describe(status),
        status.getCause());
  }

  private Outcome outcome() {
    return sendTracer != null && sendTracer.mayHaveBeenSent()
        ? Outcome.IN_DOUBT
        : Outcome.NOT_APPLIED;
  }
}
