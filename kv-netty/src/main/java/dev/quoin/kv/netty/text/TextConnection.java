package dev.quoin.kv.netty.text;

import dev.quoin.kv.netty.server.AbandonEvent;
import dev.quoin.kv.netty.server.ConnectionContext;
import dev.quoin.kv.netty.server.DrainEvent;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.transport.Arrival;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A connection that speaks a text protocol. The handler of requests may answer in any order and on
 * any thread; a text protocol has no request ids, so its replies leave in the order of its
 * commands, and a command sees the effect of those before it.
 *
 * <p>Both follow from one rule: <b>nothing is handed on while an answer is owed</b>. A handler that
 * answers at once, on the event loop, is handed command after command of a read, and their replies
 * leave in one buffer. One that answers later would be given one command of a pipeline at a time;
 * so, once it has been seen to do that, commands that arrived together and have different keys are
 * handed on together, as {@link CommandBatch}. Writes always are: stores take many at once.
 *
 * <p>While the peer does not read its replies no command is begun, and while much is held that is
 * not replied to, the connection is not read: see {@link HeldBytes}. For its event loop only, but
 * for {@link #answered} and {@link #isGone}.
 */
public final class TextConnection extends ChannelInboundHandlerAdapter {
  /** How long a command may take unless told otherwise. */
  public static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  private final Dialect dialect;
  private final ConnectionContext context;
  private final long timeoutNanos;
  private final Replies replies = new Replies();
  private final HeldBytes holding;
  private final GatherLimit gatherLimit = new GatherLimit();

  /** What has arrived and was not taken. */
  private ByteBuf in = Unpooled.EMPTY_BUFFER;

  /** The request whose answer is owed. */
  private @Nullable TextCall call;

  /** What remains to be done of the command that was begun. */
  private @Nullable Step rest;

  /** The command after it, if it has been taken already. */
  private @Nullable Step ahead;

  /** How long was what {@link #call} was made of. */
  private int callBytes;

  private boolean handing;
  private boolean answeredAtOnce = true;
  private boolean pumping;

  /** Whether what has arrived is the beginning of a command and no more. */
  private boolean isPart;

  private boolean inputEnded;
  private volatile boolean gone;
  private @Nullable ChannelHandlerContext channel;

  /**
   * Makes the handler of a connection.
   *
   * @param dialect what the connection speaks; belongs to this
   * @param context who answers, and within which limits
   * @param timeout how long a command may take
   */
  public TextConnection(Dialect dialect, ConnectionContext context, Duration timeout) {
    this.dialect = dialect;
    this.context = context;
    this.timeoutNanos = timeout.toNanos();
    this.holding = new HeldBytes(context);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    channel = ctx;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf read = (ByteBuf) message;
    if (gone) {
      read.release();
      return;
    }
    if (isPart && !context.holdPart(in.readableBytes() + read.readableBytes())) {
      read.release();
      refusePart(ctx);
    }
    in.discardSomeReadBytes();
    in = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(ctx.alloc(), in, read);
    pump(ctx);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    settle(ctx);
    ctx.fireChannelReadComplete();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (ctx.channel().isWritable() && !pumping) {
      pump(ctx);
      settle(ctx);
    }
    ctx.fireChannelWritabilityChanged();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof ChannelInputShutdownEvent || event == NewsEvent.INSTANCE) {
      inputEnded |= event instanceof ChannelInputShutdownEvent;
      endStream();
      pump(ctx);
      settle(ctx);
    } else if (event == DrainEvent.INSTANCE) {
      endStream();
    } else if (event == AbandonEvent.INSTANCE) {
      abandon(ctx);
    }
    ctx.fireUserEventTriggered(event);
  }

  /** Ends a reply that would go on for as long as the connection does. */
  private void endStream() {
    if (isOver(call == null ? rest : call.step())) {
      leave();
    }
  }

  private boolean isOver(@Nullable Step step) {
    return step instanceof Step.Ask ask && ask.isEndless() && (inputEnded || context.isDraining());
  }

  private void abandon(ChannelHandlerContext ctx) {
    TextCall owed = call;
    if (owed != null && !gone) {
      call = null;
      owed.abandon(replies.buffer(ctx));
      replies.send(ctx);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    release();
    ctx.fireChannelInactive();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    release();
  }

  private void release() {
    gone = true;
    call = null;
    rest = null;
    ahead = null;
    dropInput();
    replies.release();
    holding.end();
    context.whole();
  }

  /** Does what can be done now. */
  private void pump(ChannelHandlerContext ctx) {
    if (pumping) {
      return;
    }
    pumping = true;
    isPart = false;
    boolean hasBegun = false;
    try {
      RequestContext until = RequestContext.until(nanos() + timeoutNanos);
      while (call == null && !gone && replies.hasRoom(ctx)) {
        if (rest == null && dialect.hasNews()) {
          dialect.tellNews(replies.buffer(ctx));
          continue;
        }
        int had = in.readableBytes();
        Step step = nextStep();
        if (step == null) {
          isPart = in.isReadable();
          if (inputEnded) {
            leave();
          }
          break;
        }
        hasBegun = true;
        holding.begin();
        take(ctx, step, until);
        callBytes = had - in.readableBytes();
      }
    } finally {
      pumping = false;
    }
    if (isWaiting()) {
      holding.update(callBytes + in.readableBytes());
    }
    if (gone) {
      return;
    }
    if (isPart) {
      if (hasBegun) {
        context.whole();
      }
      keepPart(ctx);
    } else if (in.isReadable()) {
      context.holdWaiting(in.readableBytes());
    } else {
      dropInput();
      context.whole();
    }
  }

  /** Keeps the beginning of a command, in no more memory than it needs. */
  private void keepPart(ChannelHandlerContext ctx) {
    int bytes = in.readableBytes();
    if (!context.holdPart(bytes)) {
      refusePart(ctx);
    }
    if (bytes < in.capacity() / 4) {
      ByteBuf small = ctx.alloc().buffer(bytes).writeBytes(in);
      in.release();
      in = small;
    }
  }

  private void refusePart(ChannelHandlerContext ctx) {
    replies.send(ctx);
    throw context.noRoom();
  }

  private @Nullable Step nextStep() {
    Step step = rest;
    if (step != null) {
      rest = null;
      return step;
    }
    step = ahead;
    if (step != null) {
      ahead = null;
      return step;
    }
    return dialect.next(in, inputEnded);
  }

  private void take(ChannelHandlerContext ctx, Step step, RequestContext until) {
    if (isOver(step)) {
      leave();
    } else if (step instanceof Step.Ask ask) {
      boolean together = !answeredAtOnce || (in.isReadable() && ask.request().isWrite());
      ask(ctx, together && CommandBatch.canTravel(ask) ? gather(ask) : join(ask), until);
    } else if (step instanceof Step.Reply reply) {
      reply.writeTo(replies.buffer(ctx));
    } else if (step instanceof Step.Farewell farewell) {
      farewell.writeTo(replies.buffer(ctx));
      leave();
    }
  }

  /** Adds to a step those behind it that may travel with it. */
  private Step.Ask gather(Step.Ask first) {
    CommandBatch gathered = new CommandBatch(first, gatherLimit.parts());
    while (ahead == null && rest == null && !gathered.isFull()) {
      Step step = dialect.next(in, inputEnded);
      if (step == null) {
        break;
      }
      if (!gathered.add(step)) {
        ahead = step;
      }
    }
    return gathered;
  }

  /** Adds to a step that is not for the node alone those behind it that it takes. */
  private Step.Ask join(Step.Ask first) {
    Step.Ask joined = first;
    while (!first.isForNode() && ahead == null && rest == null) {
      Step step = dialect.next(in, inputEnded);
      if (step == null) {
        break;
      }
      Step.Ask more = joined.with(step);
      if (more == null) {
        ahead = step;
      } else {
        joined = more;
      }
    }
    return joined;
  }

  private void ask(ChannelHandlerContext ctx, Step.Ask ask, RequestContext until) {
    TextCall made = new TextCall(this, ask, context.arrivedNanos(), until.deadlineNanos());
    call = made;
    answeredAtOnce = false;
    handing = true;
    try {
      ask.handOn(context.handler(), until, made);
    } catch (RuntimeException e) {
      new Arrival(until, ask.request(), made).fail(e);
    } finally {
      handing = false;
    }
    if (answeredAtOnce) {
      proceed(ctx, made);
    }
  }

  /** Is told by a call, on whatever thread, that it has ended. */
  void answered(TextCall ended) {
    ChannelHandlerContext ctx = channel;
    if (ctx == null) {
      return;
    }
    if (ctx.executor().inEventLoop() && handing && ended == call) {
      answeredAtOnce = true;
      return;
    }
    try {
      ctx.executor().execute(ended);
    } catch (RejectedExecutionException e) {
      // The event loop has ended, and with it this connection: nobody waits any more.
      gone = true;
    }
  }

  /** Goes on after an answer that was owed. */
  void resume(TextCall ended) {
    ChannelHandlerContext ctx = channel;
    if (ctx == null || ended != call) {
      return;
    }
    try {
      proceed(ctx, ended);
      pump(ctx);
      settle(ctx);
    } catch (RuntimeException e) {
      ctx.fireExceptionCaught(e);
    }
  }

  private void proceed(ChannelHandlerContext ctx, TextCall ended) {
    call = null;
    ByteBuf buffer = replies.buffer(ctx);
    int before = buffer.readableBytes();
    rest = ended.step().answered(context.within(ended.response()), buffer);
    if (ended.step() instanceof CommandBatch gathered) {
      gatherLimit.learn(gathered.size(), buffer.readableBytes() - before);
    }
  }

  /** Sends what there is, and counts out what was done. */
  private void settle(ChannelHandlerContext ctx) {
    replies.send(ctx);
    if (!isWaiting()) {
      holding.end();
    }
  }

  private boolean isWaiting() {
    return call != null || rest != null || ahead != null;
  }

  private void dropInput() {
    in.release();
    in = Unpooled.EMPTY_BUFFER;
  }

  /** Ends the connection behind its replies; this is removed from it. */
  private void leave() {
    context.close(replies.take());
  }

  ConnectionContext context() {
    return context;
  }

  boolean isGone() {
    return gone;
  }

  long nanos() {
    return context.clock().nanos();
  }
}
