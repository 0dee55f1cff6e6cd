package dev.quoin.kv.transport.grpc.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.transport.grpc.mapping.Contexts;
import dev.quoin.kv.transport.grpc.mapping.Multiplex;
import dev.quoin.kv.transport.grpc.mapping.RpcMethod;
import dev.quoin.kv.transport.grpc.mapping.StatusMapping;
import dev.quoin.kv.transport.grpc.v1.CallPart;
import io.grpc.Status;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A call on a {@link MultiplexStream}. Whoever removes it from the stream ends it. */
final class MultiplexedCall<A extends Message> extends PendingCall<A> {
  /** The statuses of a stream that a proxy has ended, for example at a limit or a timeout. */
  private static final Set<Status.Code> LOST =
      Set.of(
          Status.Code.OK, Status.Code.INTERNAL, Status.Code.UNKNOWN, Status.Code.DEADLINE_EXCEEDED);

  private final MultiplexStream stream;
  private final long id;
  private final boolean isWrite;
  // Guarded by the stream. Empty once it is sent.
  private ByteString request;
  private volatile boolean sent;
  // Accessed only on the event loop.
  private ByteString response = ByteString.EMPTY;

  MultiplexedCall(
      GrpcConnection connection,
      RpcMethod<?, ?, A> rpc,
      AnswerListener listener,
      long deadlineNanos,
      MultiplexStream stream,
      ByteString request,
      boolean isWrite) {
    super(connection, rpc, listener, deadlineNanos);
    this.stream = stream;
    this.id = stream.nextId();
    this.request = request;
    this.isWrite = isWrite;
  }

  long id() {
    return id;
  }

  int partBytes() {
    return Multiplex.PART_OVERHEAD_BYTES + request.size();
  }

  /** Returns the request for sending. From now on, a write that fails is in doubt. */
  CallPart send(long remainingNanos) {
    CallPart part =
        CallPart.newBuilder()
            .setId(id)
            .setMethod(rpc.name())
            .setMessage(request)
            .setTimeoutMillis(Contexts.timeoutMillis(remainingNanos))
            .build();
    request = ByteString.EMPTY;
    sent = true;
    return part;
  }

  @Override
  boolean mayHaveBeenApplied() {
    return isWrite && sent && stream.mayHaveConnected();
  }

  @Override
  public void cancel() {
    if (stream.withdraw(this)) {
      stream.onLoop(() -> fail(cancellation(null)));
    }
  }

  @Override
  public void expire() {
    if (stream.withdraw(this)) {
      fail(timeout(null));
    }
  }

  /** Handles a part from the node. The stream has removed the call if this part is its last. */
  void received(CallPart part, boolean last, int maxResponseBytes) {
    if (part.hasFailure()) {
      fail(Multiplex.failure(part));
    } else if (part.getMessage().size() > maxResponseBytes - response.size()) {
      if (last || stream.withdraw(this)) {
        String why = "the response exceeds the client's limit of " + maxResponseBytes + " bytes";
        fail(failure(ErrorCode.TOO_LARGE, why, null));
      }
    } else if (last) {
      parse(response.concat(part.getMessage()));
    } else {
      response = response.concat(part.getMessage());
    }
    if (hasEnded()) {
      response = ByteString.EMPTY;
    }
  }

  private void parse(ByteString whole) {
    A message;
    try {
      message = rpc.parseResponse(whole);
    } catch (InvalidProtocolBufferException | OutOfMemoryError e) {
      fail(failure(ErrorCode.INTERNAL, "cannot parse the node's response: " + e, e));
      return;
    }
    succeed(message);
  }

  /** Fails the call because its stream has ended, with the node's failure if it reported one. */
  void streamClosed(Status status, @Nullable KvException reported) {
    if (reported == null) {
      // The status is about the stream. A proxy that resets it says nothing about this call.
      boolean isLost = LOST.contains(status.getCode());
      fail(
          failure(
              isLost
                  ? Status.UNAVAILABLE
                      .withDescription("the stream has ended: " + StatusMapping.describe(status))
                      .withCause(status.getCause())
                  : status));
    } else {
      Outcome outcome = mayHaveBeenApplied() ? reported.outcome() : Outcome.NOT_APPLIED;
      fail(new KvException(reported.code(), outcome, String.valueOf(reported.getMessage())));
    }
  }
}
