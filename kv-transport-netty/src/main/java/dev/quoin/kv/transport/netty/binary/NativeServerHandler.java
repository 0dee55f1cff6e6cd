package dev.quoin.kv.transport.netty.binary;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.netty.loop.Mailbox;
import dev.quoin.kv.netty.server.ConnectionContext;
import dev.quoin.kv.netty.server.DrainEvent;
import dev.quoin.kv.netty.server.ReadOnEvent;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.transport.netty.codec.Frame;
import dev.quoin.kv.transport.netty.codec.FrameHandler;
import dev.quoin.kv.transport.netty.codec.FrameReader;
import dev.quoin.kv.transport.netty.codec.FrameWriter;
import dev.quoin.kv.transport.netty.codec.Outbox;
import dev.quoin.kv.transport.netty.codec.RequestCodec;
import dev.quoin.kv.transport.netty.codec.ResponseCodec;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.collection.IntObjectHashMap;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The frames of one connection: hands requests on, and writes what comes back. Not thread-safe: for
 * the connection's event loop, but for {@link #post}. Answers that are given while a receive buffer
 * is worked off are flushed together behind it, as are those that other threads gave meanwhile.
 */
final class NativeServerHandler extends FrameHandler {
  private static final Logger LOG = System.getLogger(NativeServerHandler.class.getName());

  /** How many requests are handed on together at most: whose answers may pile up unread. */
  private static final int MAX_TOGETHER = 16;

  private final ConnectionContext context;
  private final int clientFrameBytes;

  /** The calls under way, by their number. */
  private final IntObjectHashMap<NativeResponder> calls = new IntObjectHashMap<>(2);

  /** Those of them that have come with the receive buffer that is worked off. */
  private final List<Arrival> arrivals = new ArrayList<>(2);

  private @Nullable ChannelHandlerContext ctx;
  private @Nullable Outbox outbox;
  private @Nullable Mailbox mailbox;
  private boolean inBatch;
  private boolean flushIsDue;

  NativeServerHandler(ConnectionContext context, int clientFrameBytes) {
    super(context.options().maxFrameBytes());
    this.context = context;
    this.clientFrameBytes = clientFrameBytes;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    ctx = added;
    outbox = new Outbox(added, clientFrameBytes);
    mailbox = new Mailbox(added.executor(), this::endBatch);
  }

  ChannelHandlerContext ctx() {
    return Objects.requireNonNull(ctx);
  }

  long nowNanos() {
    return context.clock().nanos();
  }

  private Outbox outbox() {
    return Objects.requireNonNull(outbox);
  }

  // ---- what arrives

  @Override
  protected boolean isPaused(ChannelHandlerContext handlerContext) {
    if (context.isPaused()) {
      outbox().flush();
    }
    return context.isPaused();
  }

  @Override
  protected void frame(ChannelHandlerContext handlerContext, FrameReader frame) {
    inBatch = true;
    switch (frame.kind()) {
      case Frame.REQUEST -> request(frame);
      case Frame.CANCEL -> {
        frame.flags(0);
        frame.expectEnd();
        handOn();
        NativeResponder call = calls.remove(frame.id());
        if (call != null) {
          call.cancel();
          context.abandoned();
        }
      }
      case Frame.CREDIT -> {
        frame.flags(0);
        int answers = frame.varInt();
        frame.expectEnd();
        NativeResponder call = calls.get(frame.id());
        if (call != null) {
          call.grant(Integer.toUnsignedLong(answers));
        }
      }
      case Frame.PING -> {
        frame.flags(0);
        frame.expectEnd();
        outbox().empty(Frame.PONG, frame.id());
      }
      default ->
          throw Frame.malformed(
              "kind " + frame.kind() + " (expected: 1 request, 4 cancel, 5 credit or 6 ping)");
    }
  }

  @Override
  protected boolean hold(int bytes) {
    if (bytes > 0) {
      return context.holdPart(bytes);
    }
    context.whole();
    return true;
  }

  @Override
  protected void dropped(int kind, int id) {
    if (kind == Frame.REQUEST) {
      writeFailure(id, context.noRoom());
    }
  }

  private void request(FrameReader frame) {
    int id = frame.id();
    int bytes = frame.remaining();
    long arrived = context.arrivedNanos();
    RequestContext itsContext = RequestCodec.readContext(frame, arrived);
    Request request = RequestCodec.read(frame);
    if (calls.containsKey(id)) {
      throw Frame.malformed("call " + id + " again (expected: a number that is not under way)");
    }
    NativeResponder responder =
        new NativeResponder(
            this, id, bytes, arrived, itsContext.deadlineNanos(), request.isWrite());
    context.accepted(bytes);
    calls.put(id, responder);
    if (context.isDraining()) {
      responder.fail(
          KvException.notApplied(
              ErrorCode.UNAVAILABLE, "the node is about to stop (expected: a call elsewhere)"));
      return;
    }
    arrivals.add(new Arrival(itsContext, request, responder));
    if (arrivals.size() == MAX_TOGETHER) {
      handOn();
    }
  }

  private void handOn() {
    if (arrivals.isEmpty()) {
      return;
    }
    List<Arrival> all = List.copyOf(arrivals);
    arrivals.clear();
    context.handler().handleAll(all);
  }

  /** Ends a call whose task threw what it should not. */
  void failed(NativeResponder responder, Throwable thrown) {
    LOG.log(Level.WARNING, "a request handler has failed", thrown);
    Outcome outcome = responder.isWrite() ? Outcome.IN_DOUBT : Outcome.NOT_APPLIED;
    responder.fail(
        new KvException(ErrorCode.INTERNAL, outcome, "the node has failed: " + thrown, thrown));
  }

  @Override
  protected void batchEnded(ChannelHandlerContext handlerContext) {
    handOn();
    Objects.requireNonNull(mailbox).deliverAll();
    endBatch();
  }

  private void endBatch() {
    inBatch = false;
    flushIsDue = false;
    outbox().flush();
  }

  @Override
  protected void broken(ChannelHandlerContext handlerContext, KvException why) {
    handOn();
    outbox().flush();
    ByteBuf lastWords = handlerContext.alloc().buffer(128);
    FrameWriter out = new FrameWriter();
    out.begin(lastWords, Integer.MAX_VALUE, Frame.GO_AWAY, 0, 0);
    out.varInt(why.code().number());
    out.text(String.valueOf(why.getMessage()));
    out.end();
    context.close(lastWords);
  }

  // ---- what is answered

  ConnectionContext context() {
    return context;
  }

  /** Has a letter delivered on the loop: now, if this is the loop, else soon. */
  void post(Mailbox.Task letter) {
    Mailbox box = Objects.requireNonNull(mailbox);
    if (!ctx().executor().inEventLoop()) {
      box.post(letter);
      return;
    }
    box.deliver(letter);
    if (!inBatch && !flushIsDue) {
      flushIsDue = true;
      execute(this::endBatch);
    }
  }

  /** Runs a task, on any thread, and has the letters that it posts delivered together. */
  void together(Runnable task) {
    Objects.requireNonNull(mailbox).together(task);
  }

  /** Has a task run on the loop, later; drops it if the loop has ended. */
  void execute(Runnable task) {
    try {
      ctx().executor().execute(task);
    } catch (RejectedExecutionException e) {
      LOG.log(Level.DEBUG, "the event loop has ended", e);
    }
  }

  /** Writes an answer; one that the client does not take ends the call with a failure. */
  boolean write(NativeResponder call, Response answer, boolean last) {
    Response response = context.within(answer);
    if (response instanceof Response.Failed noRoom) {
      writeFailure(call.id(), noRoom.toException());
      return false;
    }
    FrameWriter out = outbox().begin(Frame.ANSWER, last ? Frame.LAST : 0, call.id());
    try {
      ResponseCodec.write(out, response);
      outbox().end();
      return true;
    } catch (KvException e) {
      out.takeBack();
      writeFailure(call.id(), call.isWrite() ? withOutcome(e, Outcome.IN_DOUBT) : e);
    } catch (RuntimeException e) {
      out.takeBack();
      LOG.log(Level.WARNING, "an answer cannot be written", e);
      Outcome outcome = call.isWrite() ? Outcome.IN_DOUBT : Outcome.NOT_APPLIED;
      writeFailure(
          call.id(),
          new KvException(ErrorCode.INTERNAL, outcome, "answer cannot be written: " + e, e));
    }
    return false;
  }

  private static KvException withOutcome(KvException e, Outcome outcome) {
    return new KvException(e.code(), outcome, String.valueOf(e.getMessage()), e);
  }

  void writeFailure(int id, KvException failure) {
    FrameWriter out = outbox().begin(Frame.FAILURE, 0, id);
    ResponseCodec.writeFailure(out, failure);
    outbox().end();
  }

  /** Is told that a call has been answered or, if it was cancelled, that its handler is done. */
  void ended(NativeResponder call, boolean wasCancelled) {
    if (wasCancelled) {
      context.released(call.bytes());
    } else {
      if (calls.get(call.id()) == call) {
        calls.remove(call.id());
      }
      context.answered(call.bytes());
    }
  }

  // ---- what happens to the connection

  @Override
  public void userEventTriggered(ChannelHandlerContext handlerContext, Object event) {
    if (event == ReadOnEvent.INSTANCE) {
      readOn(handlerContext);
    } else if (event == DrainEvent.INSTANCE) {
      FrameWriter out = outbox().begin(Frame.GO_AWAY, 0, 0);
      out.varInt(0);
      out.text("the node is about to stop");
      outbox().end();
      outbox().flush();
    } else if (event == ChannelInputShutdownEvent.INSTANCE) {
      handlerContext.close();
    } else {
      handlerContext.fireUserEventTriggered(event);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext handlerContext) {
    if (handlerContext.channel().isWritable()) {
      for (NativeResponder call : calls.values()) {
        call.signal();
      }
    }
    handlerContext.fireChannelWritabilityChanged();
  }

  @Override
  public void channelInactive(ChannelHandlerContext handlerContext) {
    abandonAll();
    super.channelInactive(handlerContext);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext handlerContext) {
    abandonAll();
    super.handlerRemoved(handlerContext);
  }

  private void abandonAll() {
    for (NativeResponder call : List.copyOf(calls.values())) {
      call.cancel();
      context.abandoned();
    }
    calls.clear();
    arrivals.clear();
    outbox().release();
  }
}
