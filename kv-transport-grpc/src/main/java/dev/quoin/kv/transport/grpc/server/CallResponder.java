package dev.quoin.kv.transport.grpc.server;

import com.google.protobuf.Message;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.internal.retry.Outcomes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.grpc.channel.RootContext;
import dev.quoin.kv.transport.grpc.mapping.RpcMethod;
import io.grpc.ServerCall;
import org.jspecify.annotations.Nullable;

/** The rules for responding to a request, whether it came as an RPC or on a Multiplex stream. */
abstract class CallResponder<R extends Request, A extends Message> implements Responder {
  static final System.Logger LOG = System.getLogger(CallResponder.class.getName());

  final R request;
  private final ServerCall<?, ?> call;
  private final RpcMethod<R, ?, A> rpc;
  private volatile @Nullable Runnable onReady;
  private volatile boolean cancelled;
  private volatile Identity identity = Identity.NOBODY;

  CallResponder(ServerCall<?, ?> call, RpcMethod<R, ?, A> rpc, R request) {
    this.call = call;
    this.rpc = rpc;
    this.request = request;
  }

  /** Sends an encoded response, unless the call has ended. */
  abstract void send(A message, boolean last);

  /** Grows the call's reservation to fit a response. Returns false if the budget is exhausted. */
  abstract boolean reserve(long responseBytes);

  /** Reserves the memory for a response, or else fails the call and returns false. */
  final boolean reserveOrAbort(A message) {
    // Send a write's response even if it exceeds the budget: it is small and must not be lost.
    if (reserve(message.getSerializedSize()) || request.isWrite()) {
      return true;
    }
    abort(CallMemory.overBudget());
    return false;
  }

  final void identifyAs(Identity caller) {
    identity = caller;
  }

  /** Runs the handler's code for this call, and fails the call if it throws. */
  final void run(Runnable task) {
    try {
      RootContext.run(task);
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

  /** Fails the call and signals cancellation to the handler. */
  void abort(KvException failure) {
    fail(failure);
    cancelled();
  }

  /** Logs a bug and fails the call with {@code INTERNAL}. A write may already have been applied. */
  final void failInternal(String what, Throwable cause) {
    LOG.log(System.Logger.Level.ERROR, what, cause);
    Outcome outcome = Outcomes.ifUnknown(request.isWrite());
    fail(new KvException(ErrorCode.INTERNAL, outcome, what + ": " + cause, cause));
  }

  final String name() {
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
  public void onReady(Runnable task) {
    onReady = task;
  }

  @Override
  public boolean isCancelled() {
    return cancelled || call.isCancelled();
  }

  final void wake() {
    Runnable task = onReady;
    if (task != null) {
      run(task);
    }
  }

  /** Marks the call as cancelled and wakes the handler. */
  void cancelled() {
    cancelled = true;
    wake();
  }
}
