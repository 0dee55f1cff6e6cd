package dev.quoin.kv.client.batching;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.client.session.ReadTokens;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import java.util.List;

/** Calls sent as one request. Distributes the response or failure to the individual calls. */
final class CallBatch implements Reply {
  private final Batcher batcher;
  private final List<BatchedCall> calls;
  private Interceptor next = (context, request, reply) -> Pending.ENDED;

  CallBatch(Batcher batcher, List<BatchedCall> calls) {
    this.batcher = batcher;
    this.calls = calls;
  }

  /** Sends the batch. Must be called only once. */
  void send(Interceptor chain) {
    next = chain;
    if (calls.size() == 1) {
      BatchedCall only = calls.get(0);
      chain.call(only.context, only.request, this);
    } else {
      chain.call(
          context(), new Request.Many(calls.stream().map(call -> call.request).toList()), this);
    }
  }

  /**
   * Merges the contexts of the calls: the earliest deadline, the oldest map epoch, the union of the
   * read tokens, the first sequence number and the highest acknowledged one.
   */
  private RequestContext context() {
    long deadline = calls.get(0).context.deadlineNanos();
    long epoch = calls.get(0).context.mapEpoch();
    Bytes token = null;
    for (BatchedCall call : calls) {
      if (call.context.deadlineNanos() - deadline < 0) {
        deadline = call.context.deadlineNanos();
      }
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
    batcher.batchCompleted();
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
              "the node responded to a batch of %s calls with %s instead of one response per call"
                  .formatted(calls.size(), response)));
    }
  }

  @Override
  public void failed(KvException failure) {
    batcher.batchCompleted();
    if (calls.size() > 1 && failure.code() == ErrorCode.TOO_LARGE) {
      calls.forEach(call -> sendAloneIfSafe(call, failure));
    } else {
      failAll(failure);
    }
  }

  /**
   * Resends a call of a batch whose request or response was too large, unless it is a write that
   * could then be applied twice.
   */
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
      boolean downgrade = !call.request.isWrite() && failure.outcome() != Outcome.NOT_APPLIED;
      call.failed(
          downgrade
              ? KvException.notApplied(failure.code(), failure.getMessage() + "", failure)
              : failure);
    }
  }
}
