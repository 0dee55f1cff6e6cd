package dev.quoin.kv.transport.grpc.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.Message;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.internal.retry.Outcomes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.grpc.channel.RootContext;
import dev.quoin.kv.transport.grpc.mapping.Failures;
import dev.quoin.kv.transport.grpc.mapping.RpcMethod;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Sends the responses to one request. Any thread may respond, and gRPC passes the data to the event
 * loop. The lock serializes the responding threads and drops anything sent after the call has
 * ended, for which gRPC would throw.
 */
final class GrpcResponder<R extends Request, A extends Message> implements Responder {
  private static final System.Logger LOG = System.getLogger(GrpcResponder.class.getName());

  private final ServerCall<?, A> call;
  private final CallMemory memory;
  private final RpcMethod<R, ?, A> rpc;
  private final R request;
  private volatile @Nullable Runnable onReady;
  private volatile boolean cancelled;
  private volatile Identity identity = Identity.NOBODY;

  @GuardedBy("this")
  private boolean headersSent;

  @GuardedBy("this")
  private boolean ended;

  @GuardedBy("this")
  private long credit;

  @GuardedBy("this")
  private boolean creditIsFinal;

  GrpcResponder(
      ServerCall<?, A> call, CallMemory memory, RpcMethod<R, ?, A> rpc, R request, int credit) {
    this.call = call;
    this.memory = memory;
    this.rpc = rpc;
    this.request = request;
    this.credit = credit;
  }

  /** Passes the request to the handler as {@code caller}, and fails the call if it throws. */
  void dispatch(RequestHandler handler, RequestContext context, Identity caller) {
    identity = caller;
    try {
      RootContext.run(() -> handler.handle(context, request, this));
    } catch (KvException e) {
      fail(e);
    } catch (RuntimeException | Error e) {
      failInternal("the handler failed on a " + name() + " request", e);
    }
  }

  @Override
  public void answer(Response response, boolean last) {
    if (response instanceof Response.Failed failed) {
      fail(failed.toException());
      return;
    }
    A message;
    try {
      message = rpc.responseEncoder().encode(request, response, last);
    } catch (IllegalArgumentException e) {
      failInternal("invalid response to a " + name() + " request", e);
      return;
    }
    send(message, last || rpc.method().getType().serverSendsOneMessage());
  }

  private synchronized void send(A message, boolean last) {
    if (ended || call.isCancelled()) {
      return;
    }
    // Send a write's response even if it exceeds the budget: it is small and must not be lost.
    if (!memory.reserve(message.getSerializedSize()) && !request.isWrite()) {
      abort(CallMemory.overBudget());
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
      Failures.close(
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
      Failures.close(call, failure);
    }
  }

  /** Fails the call and signals cancellation to the handler. */
  void abort(KvException failure) {
    fail(failure);
    cancelled();
  }

  /** Logs a bug and fails the call with {@code INTERNAL}. A write may already have been applied. */
  private void failInternal(String what, Throwable cause) {
    LOG.log(System.Logger.Level.ERROR, what, cause);
    Outcome outcome = Outcomes.ifUnknown(request.isWrite());
    fail(new KvException(ErrorCode.INTERNAL, outcome, what + ": " + cause, cause));
  }

  private String name() {
    return rpc.type().getSimpleName();
  }

  @Override
  public String client() {
    return Authentication.address(call);
  }

  @Override
  public String wire() {
    return GrpcTransport.NAME;
  }

  @Override
  public Identity identity() {
    return identity;
  }

  @Override
  public synchronized boolean isReady() {
    return !ended && !isCancelled() && credit > 0 && call.isReady();
  }

  @Override
  public void onReady(Runnable task) {
    onReady = task;
  }

  @Override
  public boolean isCancelled() {
    return cancelled || call.isCancelled();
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

  private void wake() {
    Runnable task = onReady;
    if (task == null) {
      return;
    }
    try {
      RootContext.run(task);
    } catch (KvException e) {
      fail(e);
    } catch (RuntimeException | Error e) {
      failInternal("the handler failed while resuming a " + name() + " request", e);
    }
  }

  /** Marks the call as cancelled and wakes the handler. */
  void cancelled() {
    cancelled = true;
    wake();
  }
}
