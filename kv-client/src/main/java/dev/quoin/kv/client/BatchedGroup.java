package dev.quoin.kv.client;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import java.util.List;

/** Calls that travel together, and the hand-out of what came back to each of them. */
final class BatchedGroup implements Reply {
  private final Batcher batcher;
  private final List<BatchedCall> calls;
  private Interceptor next = (context, request, reply) -> Pending.ENDED;

  BatchedGroup(Batcher batcher, List<BatchedCall> calls) {
    this.batcher = batcher;
    this.calls = calls;
  }

  /** Sends them; called once. */
  void send(Interceptor way) {
    next = way;
    if (calls.size() == 1) {
      BatchedCall only = calls.get(0);
      way.call(only.context, only.request, this);
    } else {
      way.call(
          context(), new Request.Many(calls.stream().map(call -> call.request).toList()), this);
    }
  }

  /**
   * The earliest deadline, the first sequence, the latest acknowledgement and the oldest map of
   * all, and whatever one of them has seen.
   */
  private RequestContext context() {
    long deadline = calls.get(0).context.deadlineNanos();
    for (BatchedCall call : calls) {
      if (call.context.deadlineNanos() - deadline < 0) {
        deadline = call.context.deadlineNanos();
      }
    }
    long epoch = calls.get(0).context.mapEpoch();
    Bytes token = null;
    for (BatchedCall call : calls) {
      epoch = Math.min(epoch, call.context.mapEpoch());
      token = ReadTokens.join(token, call.context.readToken());
    }
    RequestContext context = RequestContext.until(deadline).withRoute(epoch, token);
    for (BatchedCall call : calls) {
      if (call.request.isWrite()) {
        long first = context.sequence() == 0 ? call.context.sequence() : context.sequence();
        long acknowledged = Math.max(context.acknowledged(), call.context.acknowledged());
        context = context.withSession(call.context.session(), first, acknowledged);
      }
    }
    return context;
  }

  @Override
  public void answered(Response response) {
    batcher.ended();
    if (calls.size() == 1) {
      calls.get(0).answered(response);
    } else if (response instanceof Response.Many many && many.responses().size() == calls.size()) {
      for (int i = 0; i < calls.size(); i++) {
        calls.get(i).answered(many.responses().get(i));
      }
    } else {
      failAll(
          new KvException(
              ErrorCode.INTERNAL,
              Outcome.IN_DOUBT,
              "a node answered %s calls with %s (expected: one answer for each)"
                  .formatted(calls.size(), response)));
    }
  }

  @Override
  public void failed(KvException failure) {
    batcher.ended();
    if (calls.size() > 1 && failure.code() == ErrorCode.TOO_LARGE) {
      calls.forEach(call -> sendAloneIfSafe(call, failure));
    } else {
      failAll(failure);
    }
  }

  /** What is too large together, or has too large answers together, may do one by one. */
  private void sendAloneIfSafe(BatchedCall call, KvException failure) {
    boolean safe =
        failure.outcome() == Outcome.NOT_APPLIED
            || !call.request.isWrite()
            || call.context.session() != RequestContext.NO_SESSION;
    if (safe) {
      call.sendAlone(next, failure);
    } else {
      call.failed(failure);
    }
  }

  private void failAll(KvException failure) {
    for (BatchedCall call : calls) {
      boolean certain = !call.request.isWrite() && failure.outcome() != Outcome.NOT_APPLIED;
      call.failed(
          certain
              ? KvException.notApplied(failure.code(), failure.getMessage() + "", failure)
              : failure);
    }
  }
}
