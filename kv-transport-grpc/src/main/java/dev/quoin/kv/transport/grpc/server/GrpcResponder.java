package dev.quoin.kv.transport.grpc.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.Message;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.transport.grpc.mapping.RpcMethod;
import dev.quoin.kv.transport.grpc.mapping.StatusMapping;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/**
 * Sends the responses to a request that is an RPC of its own. Any thread may respond, and gRPC
 * passes the data to the event loop. The lock serializes the responding threads and drops anything
 * sent after the call has ended, for which gRPC would throw.
 */
final class GrpcResponder<R extends Request, A extends Message> extends CallResponder<R, A> {
  private final ServerCall<?, A> call;
  private final CallMemory memory;

  @GuardedBy("this")
  private boolean headersSent;

  @GuardedBy("this")
  private boolean ended;

  @GuardedBy("this")
  private long credit;

  @GuardedBy("this")
  private boolean creditIsFinal;

  GrpcResponder(
      ServerCall<?, A> call,
      CallMemory memory,
      RpcMethod<R, ?, A> rpc,
      RpcMethod.Decoded<R> decoded,
      RequestHandler handler,
      int credit) {
    super(call, rpc, decoded, handler, memory.reservation());
    this.call = call;
    this.memory = memory;
    this.credit = credit;
  }

  /** Passes the request to the handler as {@code caller}, once its result has room. */
  void start(Identity caller) {
    identifyAs(caller);
    if (reserveResult()) {
      dispatch();
    }
  }

  @Override
  boolean reserve(long responseBytes) {
    return memory.reserve(responseBytes);
  }

  @Override
  synchronized void send(A message, boolean last) {
    if (ended || call.isCancelled() || !reserveOrAbort(message)) {
      return;
    }
    if (!headersSent) {
      headersSent = true;
      call.sendHeaders(new Metadata());
    }
    credit--;
    try {
      call.sendMessage(message);
    } catch (OutOfMemoryError e) {
      // gRPC has already closed the call.
      LOG.log(
          System.Logger.Level.WARNING,
          "out of memory while sending the response to a " + name() + " request",
          e);
      ended = true;
      cancelled();
      return;
    }
    if (last) {
      ended = true;
      call.close(Status.OK, new Metadata());
    } else {
      endIfCreditExhausted();
    }
  }

  /** Ends the stream once the client has half-closed it and received every requested page. */
  private synchronized void endIfCreditExhausted() {
    if (ended || !creditIsFinal || credit > 0) {
      return;
    }
    ended = true;
    if (headersSent) {
      call.close(Status.OK, new Metadata());
    } else {
      StatusMapping.close(
          call,
          KvException.notApplied(
              ErrorCode.INVALID_ARGUMENT,
              "the client closed the stream without requesting a page; send a message with pages >"
                  + " 0"));
    }
    cancelled();
  }

  @Override
  public synchronized void fail(KvException failure) {
    if (!ended) {
      ended = true;
      StatusMapping.close(call, failure);
    }
  }

  @Override
  public synchronized boolean isReady() {
    return !ended && !isCancelled() && credit > 0 && call.isReady();
  }

  /** Called when the client requests more responses. */
  void addCredit(int responses) {
    boolean was;
    synchronized (this) {
      was = isReady();
      credit += Math.max(0, responses);
    }
    if (!was) {
      ready();
    }
  }

  /** Called when the client has half-closed the stream, and so will request no more responses. */
  void endCredit() {
    synchronized (this) {
      creditIsFinal = true;
    }
    endIfCreditExhausted();
  }

  /** Wakes the handler if a response can be sent now. */
  void ready() {
    if (isReady()) {
      wake();
    }
  }
}
