package dev.quoin.kv.transport.grpc.server;

import com.google.protobuf.Message;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.internal.call.PostponedReads;
import dev.quoin.kv.internal.call.ResultRoom;
import dev.quoin.kv.internal.call.WriteResults;
import dev.quoin.kv.internal.wire.ResponseSize;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.grpc.channel.RootContext;
import dev.quoin.kv.transport.grpc.mapping.RpcMethod;
import io.grpc.ServerCall;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** The rules for responding to a request, whether it came as an RPC or on a Multiplex stream. */
abstract class CallResponder<R extends Request, A extends Message> implements Responder {
  static final System.Logger LOG = System.getLogger(CallResponder.class.getName());

  final R request;
  private final ServerCall<?, ?> call;
  private final RpcMethod<R, ?, A> rpc;
  private final RequestContext context;
  private final RequestHandler handler;
  private final Reservation reservation;

  /** Null unless the call is a write that returns values, or a read with a large response. */
  private volatile @Nullable ResultRoom room;

  private volatile boolean hasResponded;
  private volatile boolean hasWaited;
  private volatile @Nullable Runnable onReady;
  private volatile boolean cancelled;
  private volatile Identity identity = Identity.NOBODY;

  CallResponder(
      ServerCall<?, ?> call,
      RpcMethod<R, ?, A> rpc,
      RpcMethod.Decoded<R> decoded,
      RequestHandler handler,
      Reservation reservation) {
    this.call = call;
    this.rpc = rpc;
    this.request = decoded.request();
    this.context = decoded.context();
    this.handler = handler;
    this.reservation = reservation;
  }

  /** Passes the request to the handler, and fails the call if it throws. */
  final void dispatch() {
    run(() -> handler.handle(context, request, this));
  }

  /** Returns whether the call may be dispatched now. If not, it dispatches itself later. */
  final boolean reserveResult() {
    ConnectionGuard connection = WriteResults.appliesTo(request) ? connection() : null;
    if (connection == null) {
      return true;
    }
    WriteResults.WriteRoom write = connection.writes().newRoom();
    room = write;
    reservation.attach(write);
    if (write.tryAcquire()) {
      return true;
    }
    write.awaitOnNode(context, this::resume, this::fail);
    return false;
  }

  /** Counts a response that is the call's only one, or postpones its read and returns false. */
  private boolean keep(Response response) {
    long size = ResponseSize.payloadBytes(response);
    ConnectionGuard connection =
        room == null && size > PostponedReads.MAX_SMALL_BYTES ? connection() : null;
    PostponedReads.Read created = connection == null ? null : connection.reads().newRead(request);
    if (created != null) {
      room = created;
      reservation.attach(created);
    }
    if (room instanceof WriteResults.WriteRoom write) {
      write.settle(size);
    } else if (room instanceof PostponedReads.Read read && !read.tryKeep(size)) {
      read.await(this::resume);
      return false;
    }
    return true;
  }

  /** Dispatches from a new task, because the thread that made room may be inside the handler. */
  private void resume() {
    // The client was slow, not the node, so the wait must not look like overload.
    hasWaited = true;
    try {
      Objects.requireNonNull(connection()).loop().execute(this::dispatch);
    } catch (RejectedExecutionException e) {
      LOG.log(System.Logger.Level.DEBUG, "dropped a call because the event loop has shut down", e);
    }
  }

  private @Nullable ConnectionGuard connection() {
    return ConnectionGate.guardOf(call.getAttributes());
  }

  /** Sends an encoded response, unless the call has ended. */
  abstract void send(A message, boolean last);

  /** Grows the call's reservation to fit a response. Returns false if the budget is exhausted. */
  abstract boolean reserve(long responseBytes);

  /** Reserves the memory for a response, or else fails the call and returns false. */
  final boolean reserveOrAbort(A message) {
    // Send a write's response even if it exceeds the budget: it must not be lost.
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
    if (last && !hasResponded && !keep(response)) {
      return;
    }
    hasResponded = true;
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
  public boolean isSheddable() {
    ConnectionGuard connection = connection();
    return !hasWaited && (connection == null || !connection.reads().isBackedUp());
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
