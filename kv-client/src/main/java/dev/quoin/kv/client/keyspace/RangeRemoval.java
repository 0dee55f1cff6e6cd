package dev.quoin.kv.client.keyspace;

import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.call.Calls;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.client.call.StagedCall;
import dev.quoin.kv.spi.internal.retry.Outcomes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Deletes a key range in steps, each a separate request under the same deadline, and reports the
 * total count. A failure after some entries were deleted has the outcome {@code PARTIAL}.
 */
final class RangeRemoval extends StagedCall implements Reply {
  private final Calls calls;
  private final RequestContext context;
  private final Request.DeleteRange request;
  private final Reply reply;
  private final SerialTask steps = new SerialTask(this::step);

  private final AtomicLong removed = new AtomicLong();

  RangeRemoval(Calls calls, RequestContext context, Request.DeleteRange request, Reply reply) {
    this.calls = calls;
    this.context = context;
    this.request = request;
    this.reply = reply;
  }

  RangeRemoval start() {
    steps.run();
    return this;
  }

  private void step() {
    int stage = nextStage();
    attach(stage, calls.call(context, request, this));
  }

  @Override
  public void answered(Response response) {
    Response.Removed step;
    try {
      step = Calls.as(Response.Removed.class, response, request);
    } catch (KvException e) {
      failed(e);
      return;
    }
    removed.addAndGet(step.count());
    if (step.more()) {
      steps.run();
    } else {
      reply.answered(new Response.Counted(removed.get()));
    }
  }

  @Override
  public void failed(KvException failure) {
    String text =
        "range deletion in keyspace %s failed after removing %s entries: %s"
            .formatted(request.keyspace(), removed.get(), failure.getMessage());
    KvException step = new KvException(failure.code(), failure.outcome(), text, failure);
    reply.failed(removed.get() == 0 ? failure : Outcomes.after(Outcome.PARTIAL, step));
  }
}
