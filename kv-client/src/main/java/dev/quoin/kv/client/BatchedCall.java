package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Relay;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A call that travels with others. Giving it up leaves the others alone: its answer is then not
 * waited for.
 */
final class BatchedCall implements Pending {
  final RequestContext context;
  final Request request;
  final long bytes;
  private final Batcher batcher;
  private final Reply reply;
  private final AtomicBoolean ended = new AtomicBoolean();
  private final Relay alone = new Relay();

  BatchedCall(Batcher batcher, RequestContext context, Request request, Reply reply, long bytes) {
    this.batcher = batcher;
    this.context = context;
    this.request = request;
    this.reply = reply;
    this.bytes = bytes;
  }

  /**
   * Returns whether another call may be part of the same request: writes of one session, with about
   * as much time, as a request has one deadline, the earliest of them, and both by a map or not.
   */
  boolean mayTravelWith(BatchedCall other, long nowNanos) {
    boolean sameSession =
        !request.isWrite()
            || !other.request.isWrite()
            || context.session() == other.context.session();
    long mine = context.remainingNanos(nowNanos);
    long its = other.context.remainingNanos(nowNanos);
    boolean byMap = (context.mapEpoch() == 0) == (other.context.mapEpoch() == 0);
    return sameSession && byMap && Math.min(mine, its) >= Math.max(mine, its) / 2;
  }

  /**
   * Sends it for itself after all. If that attempt finds the session expired, what is known is that
   * of the first.
   */
  void sendAlone(Interceptor next, KvException together) {
    alone.follow(
        alone.begin(),
        next.call(
            context,
            request,
            new Reply() {
              @Override
              public void answered(Response response) {
                BatchedCall.this.answered(response);
              }

              @Override
              public void failed(KvException failure) {
                boolean unknown =
                    failure.code() == ErrorCode.SESSION_EXPIRED
                        && together.outcome() != Outcome.NOT_APPLIED;
                BatchedCall.this.failed(unknown ? together : failure);
              }
            }));
  }

  void answered(Response response) {
    if (ended.compareAndSet(false, true)) {
      if (response instanceof Response.Failed failed) {
        reply.failed(failed.toException());
      } else {
        reply.answered(response);
      }
    }
  }

  void failed(KvException failure) {
    if (ended.compareAndSet(false, true)) {
      reply.failed(failure);
    }
  }

  /** Fails it, as its time was up before it could be sent. */
  void expire() {
    failed(
        KvException.notApplied(
            ErrorCode.DEADLINE_EXCEEDED, "the call's time was up before others let it be sent"));
  }

  @Override
  public void cancel() {
    boolean unsent = batcher.withdraw(this);
    Outcome outcome = unsent || !request.isWrite() ? Outcome.NOT_APPLIED : Outcome.IN_DOUBT;
    failed(new KvException(ErrorCode.CANCELLED, outcome, "the call was given up"));
    alone.cancel();
  }
}
