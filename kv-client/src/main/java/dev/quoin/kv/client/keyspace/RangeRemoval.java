package dev.quoin.kv.client.keyspace;

import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.Calls;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.client.call.StagedCall;
import dev.quoin.kv.internal.call.RangeDeletion;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.SerialTask;

/**
 * Sends the requests of a {@link RangeDeletion} under one deadline, and reports the total count.
 */
final class RangeRemoval extends StagedCall implements Reply {
  private final Calls calls;
  private final RequestContext context;
  private final RangeDeletion progress;
  private final Reply reply;
  private final SerialTask steps = new SerialTask(this::step);

  RangeRemoval(Calls calls, RequestContext context, Request.DeleteRange request, Reply reply) {
    this.calls = calls;
    this.context = context;
    this.progress = new RangeDeletion(request, 0);
    this.reply = reply;
  }

  RangeRemoval start() {
    steps.run();
    return this;
  }

  private void step() {
    int stage = nextStage();
    attach(stage, calls.call(context, progress.request(), this));
  }

  @Override
  public void answered(Response response) {
    advance(() -> progress.answered(response));
  }

  @Override
  public void failed(KvException failure) {
    advance(() -> progress.failed(failure));
  }

  private void advance(Runnable update) {
    try {
      update.run();
    } catch (KvException e) {
      reply.failed(e);
      return;
    }
    if (progress.isComplete()) {
      reply.answered(new Response.Counted(progress.removed()));
    } else {
      steps.run();
    }
  }
}
