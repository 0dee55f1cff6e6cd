package dev.quoin.kv.client.batching;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A call that waits in a {@link Lane}, is part of a {@link CallBatch}, or has left either to be
 * sent by itself. The first result wins. Thread-safe.
 */
final class BatchedCall implements Pending, Reply {
  /** A type of its own, so that {@link WriteOrder} can tell it from the turn of a later write. */
  static final class Release extends CompletableFuture<Boolean> {}

  final RequestContext context;
  final Request request;
  private final Reply reply;

  /** Completes when this call has ended or been sent, so that its lane no longer delays it. */
  final Release sent = new Release();

  /** Completes when this call has ended or been sent by itself, so that no batch delays it. */
  final Release unbatched = new Release();

  @GuardedBy("this")
  private boolean isWaiting = true;

  @GuardedBy("this")
  private boolean isCancelled;

  @GuardedBy("this")
  private boolean hasEnded;

  @GuardedBy("this")
  private @Nullable CallBatch batch;

  @GuardedBy("this")
  private boolean isAlone;

  /** Cancels the request that has only this call. */
  @GuardedBy("this")
  private @Nullable Pending own;

  BatchedCall(RequestContext context, Request request, Reply reply) {
    this.context = context;
    this.request = request;
    this.reply = reply;
  }

  /** Makes this call part of a batch. Returns false if it has been cancelled instead. */
  synchronized boolean join(CallBatch joined) {
    if (isCancelled) {
      return false;
    }
    isWaiting = false;
    batch = joined;
    return true;
  }

  /** Sends this call by itself and returns true, unless it has ended or been cancelled. */
  boolean sendAlone(Interceptor next) {
    boolean isSent;
    synchronized (this) {
      isSent = !isCancelled && !hasEnded;
      if (isSent) {
        isWaiting = false;
        isAlone = true;
      }
    }
    if (!isSent) {
      // A write gets here only if no request has applied it.
      if (end()) {
        reply.failed(cancellation(Outcome.NOT_APPLIED));
      }
      return false;
    }
    Pending pending = next.call(context, request, this);
    release();
    synchronized (this) {
      own = pending;
      if (!isCancelled) {
        return true;
      }
    }
    pending.cancel();
    return true;
  }

  private void release() {
    sent.complete(true);
    unbatched.complete(true);
  }

  @Override
  public void cancel() {
    boolean wasWaiting;
    CallBatch sharedWith;
    Pending pending;
    synchronized (this) {
      if (isCancelled) {
        return;
      }
      isCancelled = true;
      wasWaiting = isWaiting;
      sharedWith = isAlone ? null : batch;
      pending = own;
    }
    if (wasWaiting) {
      failed(cancellation(Outcome.NOT_APPLIED));
    } else if (pending != null) {
      pending.cancel();
    } else if (sharedWith != null && !sharedWith.cancelIfLast()) {
      failed(cancellation(Outcomes.ifUnknown(request.isWrite())));
    }
  }

  private static KvException cancellation(Outcome outcome) {
    return new KvException(ErrorCode.CANCELLED, outcome, "the call was cancelled");
  }

  @Override
  public Thread caller() {
    return reply.caller();
  }

  @Override
  public void attemptFailed(KvException failure) {
    reply.attemptFailed(failure);
  }

  @Override
  public void answered(Response response) {
    if (end()) {
      reply.answered(response);
    }
  }

  @Override
  public void failed(KvException failure) {
    if (end()) {
      reply.failed(failure);
    }
  }

  private boolean end() {
    synchronized (this) {
      if (hasEnded) {
        return false;
      }
      hasEnded = true;
    }
    release();
    return true;
  }
}
