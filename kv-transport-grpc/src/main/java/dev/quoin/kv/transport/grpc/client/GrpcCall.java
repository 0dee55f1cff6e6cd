package dev.quoin.kv.transport.grpc.client;

import com.google.protobuf.Message;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.transport.grpc.mapping.RpcMethod;
import dev.quoin.kv.transport.grpc.mapping.StatusMapping;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A call that is an RPC of its own. gRPC invokes the callbacks on the connection's event loop, and
 * calls {@code onClose} exactly once.
 *
 * <p>The last response is held until the call closes with status OK, so that the listener never
 * sees a success followed by a failure.
 */
final class GrpcCall<Q extends Message, A extends Message> extends PendingCall<A> {
  private final RpcMethod.@Nullable Credit<Q> credit;
  private final @Nullable SendTracer sendTracer;
  private final ClientCall<Q, A> call;
  // Serializes the flow control messages of a paged scan, which several threads may send.
  private final ReentrantLock sending = new ReentrantLock();
  private boolean sendingEnded;
  private volatile boolean cancelled;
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
    super(connection, rpc, listener, deadlineNanos);
    this.credit = rpc.credit();
    this.sendTracer = sendTracer;
    this.call = call;
  }

  void start(Q message, Metadata headers) {
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(A response) {
            received(response);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            closed(status, trailers);
          }
        },
        headers);
    call.request(1);
    call.sendMessage(message);
    if (credit == null) {
      call.halfClose();
    }
  }

  @Override
  void addCredit(int responses) {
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

  @Override
  public void expire() {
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

  private void received(A message) {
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
      LOG.log(System.Logger.Level.ERROR, LISTENER_FAILED, e);
      listenerFailed = true;
      endSending();
      call.cancel(LISTENER_FAILED, e);
    }
  }

  private void closed(Status status, Metadata trailers) {
    endSending();
    KvException reported = StatusMapping.read(trailers);
    if (cancelled) {
      fail(cancellation(reported));
    } else if (status.isOk()) {
      succeed(held);
    } else if (reported != null) {
      fail(reported);
    } else if (listenerFailed && status.getCode() == Status.Code.CANCELLED) {
      fail(failure(ErrorCode.INTERNAL, LISTENER_FAILED, status.getCause()));
    } else {
      fail(failure(status));
    }
  }

  @Override
  boolean mayHaveBeenApplied() {
    return sendTracer != null && sendTracer.mayHaveBeenSent();
  }
}
