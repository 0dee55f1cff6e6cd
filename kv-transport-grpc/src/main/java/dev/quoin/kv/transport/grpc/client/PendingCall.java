package dev.quoin.kv.transport.grpc.client;

import com.google.protobuf.Message;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.transport.grpc.channel.Deadlines;
import dev.quoin.kv.transport.grpc.mapping.RpcMethod;
import dev.quoin.kv.transport.grpc.mapping.StatusMapping;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * The client side of an in-flight call, and the rules for how it ends. A subclass carries the call,
 * and invokes either {@link #succeed} or {@link #fail} exactly once.
 */
abstract class PendingCall<A extends Message> implements Call, Deadlines.Timed {
  static final String LISTENER_FAILED = "the response listener threw an exception";
  static final System.Logger LOG = System.getLogger(PendingCall.class.getName());

  final RpcMethod<?, ?, A> rpc;
  final AnswerListener listener;
  private final GrpcConnection connection;
  private final long deadlineNanos;
  private volatile boolean ended;

  PendingCall(
      GrpcConnection connection,
      RpcMethod<?, ?, A> rpc,
      AnswerListener listener,
      long deadlineNanos) {
    this.connection = connection;
    this.rpc = rpc;
    this.listener = listener;
    this.deadlineNanos = deadlineNanos;
  }

  /** Returns whether this is a write that may have reached the node. */
  abstract boolean mayHaveBeenApplied();

  /** Lets the node send more responses, if the method has flow control. */
  void addCredit(int responses) {}

  @Override
  public final void request(int responses) {
    if (responses <= 0) {
      throw new IllegalArgumentException("responses: " + responses + " (expected: > 0)");
    }
    addCredit(responses);
  }

  @Override
  public final long deadlineNanos() {
    return deadlineNanos;
  }

  final long remainingNanos() {
    return connection.remainingNanos(deadlineNanos);
  }

  @Override
  public final boolean hasEnded() {
    return ended;
  }

  /** Ends the call with its last response, which is null if the node sent none. */
  final void succeed(@Nullable A last) {
    if (last == null) {
      fail(failure(ErrorCode.INTERNAL, "the node ended the call without a response", null));
      return;
    }
    Response response;
    try {
      response = rpc.responseDecoder().apply(last);
    } catch (RuntimeException e) {
      fail(failure(ErrorCode.INTERNAL, String.valueOf(e.getMessage()), e));
      return;
    }
    end();
    try {
      listener.answered(response, true);
    } catch (RuntimeException | Error e) {
      LOG.log(System.Logger.Level.ERROR, LISTENER_FAILED, e);
    }
  }

  final void fail(KvException failure) {
    end();
    try {
      listener.failed(failure);
    } catch (RuntimeException | Error e) {
      LOG.log(System.Logger.Level.ERROR, LISTENER_FAILED, e);
    }
  }

  private void end() {
    ended = true;
    connection.ended(this);
  }

  /** Returns {@code CANCELLED} for a cancelled call, regardless of the node's response. */
  final KvException cancellation(@Nullable KvException reported) {
    return new KvException(
        ErrorCode.CANCELLED,
        reported == null ? outcome() : reported.outcome(),
        "the call was cancelled");
  }

  final KvException timeout(@Nullable Throwable cause) {
    return failure(
        ErrorCode.DEADLINE_EXCEEDED,
        connection.endpoint() + " did not respond before the deadline",
        cause);
  }

  /** Returns the failure for a status that came from gRPC or a proxy instead of the node. */
  final KvException failure(Status status) {
    Status.Code code = status.getCode();
    if (code == Status.Code.UNIMPLEMENTED) {
      return KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          connection.endpoint() + " does not implement " + rpc.method().getFullMethodName());
    }
    // The node also enforces the deadline, by resetting the stream, which appears as CANCELLED.
    if (code == Status.Code.DEADLINE_EXCEEDED
        || (code == Status.Code.CANCELLED && remainingNanos() <= 0)) {
      return timeout(status.getCause());
    }
    if (connection.isClosedLocally()
        && (code == Status.Code.UNAVAILABLE || code == Status.Code.CANCELLED)) {
      return new KvException(ErrorCode.CLOSED, outcome(), "the connection was closed");
    }
    // Any other reset without details means that the node or a proxy has gone away.
    ErrorCode meaning =
        code == Status.Code.CANCELLED ? ErrorCode.UNAVAILABLE : StatusMapping.codeOf(status);
    return new KvException(
        meaning,
        outcome(),
        connection.endpoint() + ": " + StatusMapping.describe(status),
        status.getCause());
  }

  final KvException failure(ErrorCode code, String message, @Nullable Throwable cause) {
    return new KvException(code, outcome(), message, cause);
  }

  private Outcome outcome() {
    return mayHaveBeenApplied() ? Outcome.IN_DOUBT : Outcome.NOT_APPLIED;
  }
}
