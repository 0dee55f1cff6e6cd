package dev.quoin.kv.resp.codec;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.call.WriteWait;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * A command that starts over after a conflict. A connection gives each step a new timeout, so this
 * class makes all steps share the deadline of the first. Used only on the connection's event loop.
 */
public final class TimedCommand implements Step.Call {
  private final Clock clock;
  private Step.Call step;
  private @Nullable RequestContext deadline;
  private long marginNanos;
  private boolean hasTriedCommit;

  private TimedCommand(Step.Call first, Clock clock) {
    this.step = first;
    this.clock = clock;
  }

  /** Returns a step that runs {@code first} and those that follow it within one timeout. */
  public static Step of(Step first, Clock clock) {
    return first instanceof Step.Call call ? new TimedCommand(call, clock) : first;
  }

  @Override
  public Request request() {
    return step.request();
  }

  @Override
  public boolean isExclusive() {
    return true;
  }

  @Override
  public boolean mayWriteNext() {
    return true;
  }

  @Override
  public void dispatch(RequestHandler node, RequestContext context, Responder responder) {
    long now = clock.nanos();
    if (deadline == null) {
      deadline = context;
      marginNanos = WriteWait.redisCommitMarginNanos(context.remainingNanos(now));
    }
    boolean isCommit = request().type() == RequestType.TRANSACT;
    if (deadline.remainingNanos(now) <= (isCommit && hasTriedCommit ? marginNanos : 0)) {
      responder.fail(
          KvException.notApplied(
              ErrorCode.DEADLINE_EXCEEDED,
              "the command timed out, probably because other clients kept changing its keys; send it again"));
    } else {
      hasTriedCommit |= isCommit;
      step.dispatch(node, deadline, responder);
    }
  }

  @Override
  public @Nullable Step onResponse(Response response, ByteBuf out) {
    Step next = step.onResponse(response, out);
    if (next instanceof Step.Call call) {
      step = call;
      return this;
    }
    return next;
  }
}
