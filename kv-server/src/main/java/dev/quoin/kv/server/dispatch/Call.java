package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.internal.wire.RequestKeys;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.Responder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * An admitted request. It ends exactly once, which releases its admission. Used by one thread at a
 * time, except that any thread may end it or time it out.
 */
final class Call implements RequestService.Write {
  private final Dispatcher dispatcher;
  private final RequestContext context;
  private final Request request;
  private final Responder responder;
  private final RequestKind kind;
  private final Identity identity;
  private final long bytes;
  private final long arrivedNanos;
  private final AtomicBoolean ended = new AtomicBoolean();
  private volatile long queuedNanos;
  private volatile boolean begun;
  private Deadlines.@Nullable Link link;

  /** Whether the client has been sent its last response. Guarded by this. */
  private boolean isAnswered;

  Call(
      Dispatcher dispatcher,
      RequestContext context,
      Request request,
      Responder responder,
      Identity identity,
      RequestKind kind,
      long bytes,
      long arrivedNanos) {
    this.dispatcher = dispatcher;
    this.context = context;
    this.request = request;
    this.responder = responder;
    this.kind = kind;
    this.identity = identity;
    this.bytes = bytes;
    this.arrivedNanos = arrivedNanos;
  }

  /** Lets {@code deadlines} time this call out. Call it before the call is submitted. */
  void watch(Deadlines deadlines, long nowNanos) {
    link = deadlines.add(this, nowNanos);
  }

  @Override
  public RequestContext context() {
    return context;
  }

  @Override
  public Request request() {
    return request;
  }

  Responder responder() {
    return responder;
  }

  @Override
  public Identity identity() {
    return identity;
  }

  String tenant() {
    return tenantOf(identity);
  }

  static String tenantOf(Identity identity) {
    return identity instanceof Tenant tenant ? tenant.qualifiedName() : "";
  }

  RequestKind kind() {
    return kind;
  }

  /** Returns whether this is a write that may share a batch. A traced write needs its own span. */
  boolean isCombinable() {
    return request.isKeyWrite() && context.trace() == null;
  }

  boolean hasEnded() {
    return ended.get();
  }

  long waitedNanos(long nowNanos) {
    return nowNanos - arrivedNanos;
  }

  /** Marks the call as begun, or returns false if it has timed out and must not be executed. */
  synchronized boolean begin(long nowNanos) {
    queuedNanos = nowNanos - arrivedNanos;
    begun = !isAnswered;
    return begun;
  }

  /** Returns an error if the call was cancelled or its deadline has passed, and otherwise null. */
  @Nullable KvException abandoned(long nowNanos) {
    // A transport also reports a call as cancelled once its deadline has passed.
    boolean isCancelled = responder.isCancelled();
    if (context.remainingNanos(isCancelled ? dispatcher.nanos() : nowNanos) <= 0) {
      return new RejectedRequestException(
          ErrorCode.DEADLINE_EXCEEDED, "the deadline passed before the request was executed");
    }
    return isCancelled
        ? new RejectedRequestException(ErrorCode.CANCELLED, "the client cancelled the request")
        : null;
  }

  @Override
  public String client() {
    return responder.client();
  }

  /** Redis clients rely on it. A read that a commit will validate can do without. */
  @Override
  public boolean expectsSerialOrder() {
    return responder.wire().equals("resp") && !context.isValidated();
  }

  @Override
  public boolean holdUntil(CompletableFuture<?> synced, boolean isRead) {
    return responder.holdUntil(synced, isRead);
  }

  @Override
  public boolean mayWriteNext() {
    return responder.mayWriteNext();
  }

  /** Sends a response that is not the last one. */
  synchronized void answerPart(Response response) {
    if (!isAnswered) {
      responder.answer(response, false);
    }
  }

  private synchronized boolean claimLastResponse() {
    boolean isFirst = !isAnswered;
    isAnswered = true;
    return isFirst;
  }

  /**
   * Answers the client without ending the call. Its work still holds memory, and so keeps its
   * admission, or the queues behind a hung disk would grow without limit.
   */
  void timeOut() {
    if (claimLastResponse()) {
      record(ErrorCode.DEADLINE_EXCEEDED);
      responder.fail(
          new KvException(
              ErrorCode.DEADLINE_EXCEEDED,
              Outcomes.ifUnknown(begun && request.isWrite()),
              "the deadline passed while the node was working on the request; if this recurs,"
                  + " check the node's disk and load"));
    }
  }

  @Override
  public void answer(Response response) {
    if (end(null)) {
      responder.answer(response, true);
    }
  }

  @Override
  public void fail(Throwable failure) {
    KvException error = failure instanceof KvException known ? known : unexpected(failure);
    if (end(error.code())) {
      responder.fail(error);
    }
  }

  /** Converts an unexpected exception. Running out of memory or threads is not a bug. */
  private KvException unexpected(Throwable failure) {
    Outcome outcome = Outcomes.ifUnknown(request.isWrite());
    if (failure instanceof OutOfMemoryError) {
      return new KvException(
          ErrorCode.OVERLOADED, outcome, "the node ran out of memory: " + failure, failure);
    }
    dispatcher.listener().defect(kind, failure);
    return new KvException(ErrorCode.INTERNAL, outcome, "internal error: " + failure, failure);
  }

  /**
   * Releases the admission before responding, so that the client's next request fits. Returns
   * whether the caller must respond.
   */
  private boolean end(@Nullable ErrorCode failure) {
    if (!ended.compareAndSet(false, true)) {
      return false;
    }
    if (link != null) {
      link.remove();
    }
    dispatcher.release(kind, tenant(), bytes);
    if (kind == RequestKind.WATCH) {
      dispatcher.ended(this);
    }
    boolean responds = claimLastResponse();
    if (responds) {
      record(failure);
    }
    return responds;
  }

  private void record(@Nullable ErrorCode failure) {
    long now = dispatcher.nanos();
    long nanos = now - arrivedNanos;

    if (begun || failure == null) {
      dispatcher.listener().ended(kind, failure, queuedNanos, nanos);
      dispatcher.slow().ended(request, responder, failure, nanos, now);
      if (kind == RequestKind.GET_ALL) {
        dispatcher.listener().endedTogether(RequestKeys.count(request), 0);
      } else if (kind.type().hasIndependentParts()) {
        List<Request> parts = request.subrequests();
        int writes = 0;
        for (Request part : parts) {
          writes += part.isWrite() ? 1 : 0;
        }
        dispatcher.listener().endedTogether(parts.size() - writes, writes);
      }
    } else {
      dispatcher.listener().refused(kind, failure, nanos);
    }
  }
}
