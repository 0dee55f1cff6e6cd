package dev.quoin.kv.resp.command;

import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Whether a client wants replies: {@code CLIENT REPLY ON|OFF|SKIP}. One that does not want a reply
 * does not read it either, and would take it for that of a later command.
 */
final class ReplyMode {
  private boolean off;
  private boolean skips;
  private boolean skipsNext;

  /** Is told that a command begins. */
  void next() {
    skips = skipsNext;
    skipsNext = false;
  }

  /** Sends replies from this command on, or none. */
  void turn(boolean on) {
    off = !on;
    skips = false;
    skipsNext = false;
  }

  /** Sends no reply to the next command. */
  void skipNext() {
    skipsNext = true;
  }

  /** Returns a command's step, without its replies if they are not wanted. */
  Step apply(Step step) {
    return off || skips ? silent(step) : step;
  }

  /** What a step does is done all the same, and its last reply still ends the connection. */
  private static Step silent(Step step) {
    if (step instanceof Step.Ask ask) {
      return new Silent(ask);
    }
    return step instanceof Step.Reply reply
        ? (Step.Reply) out -> withoutReply(reply, out)
        : (Step.Farewell) out -> {};
  }

  private static void withoutReply(Step.Reply reply, ByteBuf out) {
    int end = out.writerIndex();
    reply.writeTo(out);
    out.writerIndex(end);
  }

  private record Silent(Step.Ask ask) implements Step.Ask {
    @Override
    public Request request() {
      return ask.request();
    }

    @Override
    public boolean isForNode() {
      return ask.isForNode();
    }

    @Override
    public boolean isAlone() {
      return ask.isAlone();
    }

    @Override
    public void handOn(RequestHandler node, RequestContext context, Responder responder) {
      ask.handOn(node, context, responder);
    }

    @Override
    public @Nullable Step answered(Response response, ByteBuf out) {
      int end = out.writerIndex();
      Step next = ask.answered(response, out);
      out.writerIndex(end);
      return next == null ? null : silent(next);
    }
  }
}
