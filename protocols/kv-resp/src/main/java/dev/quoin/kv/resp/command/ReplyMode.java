package dev.quoin.kv.resp.command;

import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * The state of {@code CLIENT REPLY ON|OFF|SKIP}. A suppressed reply must never be sent, because the
 * client would mistake it for the reply to a later command.
 */
final class ReplyMode {
  private boolean off;
  private boolean skips;
  private boolean skipsNext;

  /** Called at the start of each command. */
  void next() {
    skips = skipsNext;
    skipsNext = false;
  }

  /** Turns replies on or off, starting with the current command. */
  void setEnabled(boolean on) {
    off = !on;
    skips = false;
    skipsNext = false;
  }

  /** Suppresses the reply to the next command. */
  void skipNext() {
    skipsNext = true;
  }

  /** Returns the step, wrapped to discard its reply if replies are suppressed. */
  Step apply(Step step) {
    return off || skips ? silent(step) : step;
  }

  /** Discards a step's output. The step still runs, and a final reply still disconnects. */
  private static Step silent(Step step) {
    if (step instanceof Step.Call callStep) {
      return new Silent(callStep);
    }
    return step instanceof Step.Reply reply
        ? (Step.Reply) out -> withoutReply(reply, out)
        : (Step.FinalReply) out -> {};
  }

  private static void withoutReply(Step.Reply reply, ByteBuf out) {
    int end = out.writerIndex();
    reply.writeTo(out);
    out.writerIndex(end);
  }

  private record Silent(Step.Call callStep) implements Step.Call {
    @Override
    public Request request() {
      return callStep.request();
    }

    @Override
    public boolean isDirect() {
      return callStep.isDirect();
    }

    @Override
    public boolean isExclusive() {
      return callStep.isExclusive();
    }

    @Override
    public void dispatch(RequestHandler node, RequestContext context, Responder responder) {
      callStep.dispatch(node, context, responder);
    }

    @Override
    public @Nullable Step onResponse(Response response, ByteBuf out) {
      int end = out.writerIndex();
      Step next = callStep.onResponse(response, out);
      out.writerIndex(end);
      return next == null ? null : silent(next);
    }
  }
}
