package dev.quoin.kv.listener.text;

import dev.quoin.kv.listener.server.ConnectionContext;
import dev.quoin.kv.listener.server.ConnectionEvent;
import dev.quoin.kv.listener.server.ConnectionMemory;
import dev.quoin.kv.listener.server.InputBuffers;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.transport.Arrival;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The handler of a connection that uses a text protocol. The request handler may respond in any
 * order and on any thread, but text protocols have no request IDs. Replies must therefore be sent
 * in command order, and each command must see the effects of earlier ones.
 *
 * <p>One rule ensures both: <b>no request is dispatched while a response is outstanding</b>. If the
 * handler responds synchronously, all commands from one read run back to back and their replies
 * share a buffer. An asynchronous handler would get only one command at a time. So once a response
 * has been asynchronous, pipelined commands with distinct keys are dispatched as a {@link
 * CommandBatch}. Pipelined writes are always batched, because stores apply batches efficiently.
 *
 * <p>If each pipelined write waited for its sync, the next one could not share it. So a standalone
 * node answers such a write at once, and the connection {@linkplain ReplyBuffer#holdUntil holds}
 * its replies: it runs the commands that are ready, waits for the last sync, and only then sends
 * them.
 *
 * <p>While the client is not reading its replies, commands run only if that saves memory (see
 * {@link RunAhead}), and the others are {@linkplain ConnectionMemory#enableReadAhead buffered}.
 * Reading pauses while too much input waits for the store; see {@link InFlightBytes}. Except for
 * {@link #callCompleted} and {@link #isGone}, methods must be called on the event loop.
 */
public final class TextConnection extends ChannelInboundHandlerAdapter {
  /** The default timeout of a command. */
  public static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  /** The size of the commands and replies after which a pipeline waits for its sync. */
  private static final int MAX_HELD_BYTES = 128 << 10;

  private final Dialect dialect;
  private final ConnectionContext context;
  private final long timeoutNanos;
  private final ReplyBuffer replies = new ReplyBuffer();
  private final InFlightBytes inFlight;
  private final BatchLimit batchLimit = new BatchLimit();
  private final RunAhead runAhead = new RunAhead();

  /** The size of all input so far. */
  private long receivedBytes;

  /** Input that has not been parsed yet. */
  private ByteBuf in = Unpooled.EMPTY_BUFFER;

  /** The call whose response is outstanding, or null. */
  private @Nullable TextCall call;

  /** The next step of the current command, or null. */
  private @Nullable Step rest;

  /** The first step of the following command, if it has already been parsed. */
  private @Nullable Step lookahead;

  /** The number of input bytes from which {@link #call} was parsed. */
  private int callBytes;

  /** The {@link #traffic} when the replies were first held. */
  private long heldFrom;

  /** Whether no command runs until the held replies are sent. */
  private boolean awaitsSync;

  private boolean closesAfterSync;
  private boolean dispatching;
  private boolean respondedInline = true;
  private boolean pumping;

  /** Whether the buffered input is just an incomplete command. */
  private boolean hasPartialCommand;

  private boolean inputEnded;
  private volatile boolean gone;
  private @Nullable ChannelHandlerContext channel;

  /**
   * Creates the handler of a connection.
   *
   * @param dialect the parser, which must not be shared with other connections
   * @param timeout the timeout of each command
   */
  public TextConnection(Dialect dialect, ConnectionContext context, Duration timeout) {
    this.dialect = dialect;
    this.context = context;
    this.timeoutNanos = timeout.toNanos();
    this.inFlight = new InFlightBytes(context);
    context.memory().enableReadAhead();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    channel = ctx;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf read = (ByteBuf) message;
    if (gone || context.isDraining()) {
      read.release();
      return;
    }
    if (hasPartialCommand
        && !context.memory().reservePartial(in.readableBytes() + read.readableBytes())) {
      read.release();
      rejectPartial(ctx);
    }
    receivedBytes += read.readableBytes();
    in.discardSomeReadBytes();
    in = InputBuffers.append(ctx.alloc(), in, read);
    pump(ctx);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    flush(ctx);
    ctx.fireChannelReadComplete();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (ctx.channel().isWritable() && !pumping) {
      pump(ctx);
      flush(ctx);
    }
    ctx.fireChannelWritabilityChanged();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof ChannelInputShutdownEvent || event == ConnectionEvent.PUSH) {
      // A drain drops input, so the buffer may end in the middle of a complete request.
      inputEnded |= event instanceof ChannelInputShutdownEvent && !context.isDraining();
      endStream();
      pump(ctx);
      flush(ctx);
    } else if (event == ConnectionEvent.DRAIN) {
      endStream();
    } else if (event == ConnectionEvent.FORCE_CLOSE) {
      abandon(ctx);
    }
    ctx.fireUserEventTriggered(event);
  }

  /** Closes the connection if it is streaming a reply that must now end. */
  private void endStream() {
    if (mustEndStream(call == null ? rest : call.step())) {
      closeAfterReplies();
    }
  }

  private boolean mustEndStream(@Nullable Step step) {
    return step instanceof Step.Call callStep
        && callStep.isStreaming()
        && (inputEnded || context.isDraining());
  }

  private void abandon(ChannelHandlerContext ctx) {
    TextCall outstanding = call;
    if (outstanding != null && !gone) {
      call = null;
      outstanding.abandon(replies.buffer(ctx));
    }
    if (replies.tryEndHold()) {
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
    lookahead = null;
    dropInput();
    replies.release();
    inFlight.end();
    context.memory().clearInbound();
  }

  /** Runs commands until one must wait for a response, more input or a writable channel. */
  private void pump(ChannelHandlerContext ctx) {
    if (pumping) {
      return;
    }
    pumping = true;
    hasPartialCommand = false;
    boolean hasBegun = false;
    try {
      RequestContext until = RequestContext.until(nanos() + timeoutNanos);
      while (call == null && !gone && mayRun(ctx)) {
        if (rest == null && dialect.hasPush()) {
          dialect.writePush(replies.buffer(ctx));
          continue;
        }
        int had = in.readableBytes();
        Step step = nextStep();
        if (step == null) {
          hasPartialCommand = in.isReadable() && !replies.isHeld();
          if (inputEnded) {
            closeAfterReplies();
          }
          break;
        }
        hasBegun = true;
        inFlight.begin();
        until = renewed(until);
        runStep(ctx, step, until);
        callBytes = had - in.readableBytes();
      }
    } finally {
      pumping = false;
    }
    inFlight.update(call == null && !replies.isHeld() ? 0 : callBytes + in.readableBytes());
    if (gone) {
      return;
    }
    context.memory().trackPipelinedReplies(runAhead.replacedBytes(context.memory().unreadBytes()));
    if (hasPartialCommand) {
      if (hasBegun) {
        context.memory().clearInbound();
      }
      keepPartial(ctx);
    } else if (in.isReadable()) {
      if (in.capacity() > ConnectionMemory.MAX_BYTES) {
        // The budget counts only the commands, so the buffer of a long pipeline must shrink too.
        in = InputBuffers.keep(ctx.alloc(), in);
      }
      context.memory().trackPipelined(in.readableBytes());
    } else {
      dropInput();
      context.memory().clearInbound();
    }
  }

  private boolean mayRun(ChannelHandlerContext ctx) {
    if (awaitsSync || (replies.isHeld() && traffic() - heldFrom >= MAX_HELD_BYTES)) {
      return false;
    }
    if (replies.hasRoom(ctx)) {
      runAhead.reset();
      return true;
    }
    long parsedBytes = receivedBytes - in.readableBytes();
    return runAhead.allows(
        replies.totalBytes() - parsedBytes, context.memory().unreadBytes(), in.readableBytes());
  }

  /** Returns the size of all parsed commands and all replies so far. */
  private long traffic() {
    return receivedBytes - in.readableBytes() + replies.totalBytes();
  }

  /** Keeps earlier commands from using up a command's timeout. Fast commands share a context. */
  private RequestContext renewed(RequestContext until) {
    long deadline = nanos() + timeoutNanos;
    return deadline - until.deadlineNanos() > timeoutNanos / 100
        ? RequestContext.until(deadline)
        : until;
  }

  /** Reserves memory for an incomplete command, and shrinks the buffer if it is mostly empty. */
  private void keepPartial(ChannelHandlerContext ctx) {
    if (!context.memory().reservePartial(in.readableBytes())) {
      rejectPartial(ctx);
    }
    in = InputBuffers.keep(ctx.alloc(), in);
  }

  private void rejectPartial(ChannelHandlerContext ctx) {
    replies.send(ctx);
    throw context.memory().overloaded();
  }

  private @Nullable Step nextStep() {
    Step step = rest;
    if (step != null) {
      rest = null;
      return step;
    }
    step = lookahead;
    if (step != null) {
      lookahead = null;
      return step;
    }
    return dialect.next(in, inputEnded);
  }

  private void runStep(ChannelHandlerContext ctx, Step step, RequestContext until) {
    if (mustEndStream(step)) {
      closeAfterReplies();
    } else if (step instanceof Step.Call callStep) {
      boolean batching = !respondedInline || (in.isReadable() && callStep.request().isWrite());
      startCall(
          ctx,
          batching && CommandBatch.isBatchable(callStep)
              ? collectBatch(callStep)
              : combineSteps(callStep),
          until);
    } else if (step instanceof Step.Reply reply) {
      reply.writeTo(replies.buffer(ctx));
    } else if (step instanceof Step.FinalReply finalReply) {
      finalReply.writeTo(replies.buffer(ctx));
      closeAfterReplies();
    }
  }

  /** Batches a step with as many of the following pipelined commands as possible. */
  private Step.Call collectBatch(Step.Call first) {
    CommandBatch batch = new CommandBatch(first, batchLimit.parts());
    while (lookahead == null && rest == null && !batch.isFull()) {
      Step step = dialect.next(in, inputEnded);
      if (step == null) {
        break;
      }
      if (!batch.add(step)) {
        lookahead = step;
      }
    }
    return batch;
  }

  /** Combines an indirect step with the following steps that it accepts. */
  private Step.Call combineSteps(Step.Call first) {
    Step.Call joined = first;
    while (!first.isDirect() && lookahead == null && rest == null) {
      Step step = dialect.next(in, inputEnded);
      if (step == null) {
        break;
      }
      Step.Call more = joined.combine(step);
      if (more == null) {
        lookahead = step;
      } else {
        joined = more;
      }
    }
    return joined;
  }

  private void startCall(ChannelHandlerContext ctx, Step.Call callStep, RequestContext until) {
    boolean isPipelined = replies.isHeld() || lookahead != null || in.isReadable();
    TextCall started =
        new TextCall(this, callStep, context.arrivedNanos(), until.deadlineNanos(), isPipelined);
    call = started;
    respondedInline = false;
    dispatching = true;
    try {
      callStep.dispatch(context.handler(), until, started);
    } catch (RuntimeException e) {
      new Arrival(until, callStep.request(), started).fail(e);
    } finally {
      dispatching = false;
    }
    if (respondedInline) {
      proceed(ctx, started);
    }
  }

  /** Notifies the connection that a call has completed. May be called from any thread. */
  void callCompleted(TextCall ended) {
    ChannelHandlerContext ctx = channel;
    if (ctx == null) {
      return;
    }
    if (ctx.executor().inEventLoop() && dispatching && ended == call) {
      respondedInline = true;
      return;
    }
    try {
      ctx.executor().execute(ended);
    } catch (RejectedExecutionException e) {
      // The event loop has shut down, so the connection is already closed.
      gone = true;
    }
  }

  /** Continues processing after an asynchronous response. */
  void resume(TextCall ended) {
    ChannelHandlerContext ctx = channel;
    if (ctx == null || ended != call) {
      return;
    }
    continueAfter(ctx, () -> proceed(ctx, ended));
  }

  /** Runs an action outside any event of the channel, and then the commands that were waiting. */
  private void continueAfter(ChannelHandlerContext ctx, Runnable action) {
    try {
      action.run();
      pump(ctx);
      flush(ctx);
    } catch (RuntimeException e) {
      ctx.fireExceptionCaught(e);
    } catch (OutOfMemoryError e) {
      // The buffer may end in the middle of a reply.
      replies.release();
      ctx.fireExceptionCaught(e);
    }
  }

  private void proceed(ChannelHandlerContext ctx, TextCall ended) {
    call = null;
    CompletableFuture<?> synced = ended.hold();
    if (synced != null) {
      if (replies.isHeld() && replies.tryEndHold()) {
        replies.send(ctx);
      }
      if (!replies.isHeld()) {
        heldFrom = traffic();
      }
      replies.holdUntil(synced);
    }
    ByteBuf buffer = replies.buffer(ctx);
    int before = buffer.readableBytes();
    rest = ended.step().onResponse(context.memory().admit(ended.response()), buffer);
    if (ended.step() instanceof CommandBatch batch) {
      batchLimit.update(batch.size(), buffer.readableBytes() - before);
    }
  }

  /**
   * Flushes the replies, and ends the in-flight accounting unless a command or a reply may be
   * waiting. While the client is not reading, short replies are collected in full buffers instead.
   */
  private void flush(ChannelHandlerContext ctx) {
    if (replies.isHeld()) {
      if (call == null || call.step().isStreaming()) {
        awaitSync(ctx);
      }
      return;
    }
    if (ctx.channel().isWritable()) {
      replies.send(ctx);
    }
    if (!isWaiting() && ctx.channel().isWritable()) {
      inFlight.end();
    }
  }

  private void awaitSync(ChannelHandlerContext ctx) {
    CompletableFuture<?> synced = replies.hold();
    if (synced != null && !awaitsSync) {
      awaitsSync = true;
      var _ = synced.whenCompleteAsync((done, failure) -> afterSync(ctx), ctx.executor());
    }
  }

  private void afterSync(ChannelHandlerContext ctx) {
    if (gone) {
      return;
    }
    if (!replies.tryEndHold()) {
      // The replies report writes that may be lost. To a client, a disconnect means "in doubt".
      replies.release();
      context.close(Unpooled.EMPTY_BUFFER);
    } else if (closesAfterSync) {
      closeAfterReplies();
    } else {
      awaitsSync = false;
      continueAfter(ctx, () -> replies.send(ctx));
    }
  }

  private boolean isWaiting() {
    return call != null || rest != null || lookahead != null;
  }

  private void dropInput() {
    in.release();
    in = Unpooled.EMPTY_BUFFER;
  }

  /** Sends the buffered replies and closes the connection, which removes this handler. */
  private void closeAfterReplies() {
    if (replies.isHeld()) {
      closesAfterSync = true;
      awaitSync(Objects.requireNonNull(channel));
    } else {
      context.close(replies.take());
    }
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
