package dev.quoin.kv.client.call;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.internal.call.WriteResults;
import dev.quoin.kv.internal.call.WriteWait;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Clock;

/** Holds back one write until there is room for its result. The caller releases that room. */
record ReservingWrite(WriteResults.WriteRoom room, Interceptor next, Clock clock)
    implements Interceptor {
  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    if (room.tryAcquire()) {
      return next.call(context, request, reply);
    }
    StagedCall call = new StagedCall();
    call.attach(call.nextStage(), () -> cancel(reply));
    room.await(
        WriteWait.limitNanos(context.remainingNanos(clock.nanos())),
        () -> send(call, context, request, reply),
        reply::failed);
    return call;
  }

  private void send(StagedCall call, RequestContext context, Request request, Reply reply) {
    try {
      call.attach(call.nextStage(), next.call(context, request, reply));
    } catch (RuntimeException | Error e) {
      reply.failed(
          new KvException(ErrorCode.INTERNAL, Outcome.IN_DOUBT, "cannot send the call: " + e, e));
    }
  }

  private void cancel(Reply reply) {
    if (room.withdraw()) {
      reply.failed(
          KvException.notApplied(
              ErrorCode.CANCELLED, "the call was cancelled while waiting for room for its result"));
    }
  }
}
