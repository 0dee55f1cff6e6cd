package dev.quoin.kv.client.batching;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.client.call.StagedCall;
import dev.quoin.kv.spi.internal.retry.Outcomes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A call that is queued in a {@link Batcher} or was sent as part of a batch. Cancelling it does not
 * affect the rest of the batch; its own response is discarded.
 */
final class BatchedCall implements Pending, Reply {
  final RequestContext context;
  final Request request;
  final long bytes;
  private final Batcher batcher;
  private final Reply reply;
  private final AtomicBoolean ended = new AtomicBoolean();
  private final StagedCall resend = new StagedCall();

  BatchedCall(Batcher batcher, RequestContext context, Request request, Reply reply, long bytes) {
    this.batcher = batcher;
    this.context = context;
    this.request = request;
    this.reply = reply;
    this.bytes = bytes;
  }

  /**
   * Returns whether both calls may go into one request. Two writes must belong to the same session.
   * The remaining times may differ by at most a factor of two, because the request gets the
   * earliest deadline. Either both calls are routed by a shard map or neither is.
   */
  boolean canBatchWith(BatchedCall other, long nowNanos) {
    boolean sameSession =
        !request.isWrite()
            || !other.request.isWrite()
            || context.session() == other.context.session();
    long remaining = context.remainingNanos(nowNanos);
    long otherRemaining = other.context.remainingNanos(nowNanos);
    boolean sameRouting = (context.mapEpoch() == 0) == (other.context.mapEpoch() == 0);
    return sameSession
        && sameRouting
        && Math.min(remaining, otherRemaining) >= Math.max(remaining, otherRemaining) / 2;
  }

  /** Resends this call by itself after its batch failed. */
  void sendAlone(Interceptor next, KvException batchFailure) {
    Reply result = request.isWrite() ? after(batchFailure.outcome()) : this;
    resend.attach(resend.nextStage(), next.call(context, request, result));
  }

  @Override
  public void answered(Response response) {
    if (ended.compareAndSet(false, true)) {
      if (response instanceof Response.Failed failed) {
        reply.failed(failed.toException());
      } else {
        reply.answered(response);
      }
    }
  }

  @Override
  public void failed(KvException failure) {
    if (ended.compareAndSet(false, true)) {
      reply.failed(failure);
    }
  }

  /** Fails this call because its deadline passed in the queue. */
  void expire() {
    failed(
        KvException.notApplied(
            ErrorCode.DEADLINE_EXCEEDED,
            "the deadline passed while the call was waiting to be batched"));
  }

  @Override
  public void cancel() {
    boolean unsent = batcher.withdraw(this);
    Outcome outcome = unsent ? Outcome.NOT_APPLIED : Outcomes.ifUnknown(request.isWrite());
    failed(new KvException(ErrorCode.CANCELLED, outcome, "the call was cancelled"));
    resend.cancel();
  }
}
