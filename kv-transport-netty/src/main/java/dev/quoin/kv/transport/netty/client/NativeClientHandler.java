package dev.quoin.kv.transport.netty.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.listener.loop.Mailbox;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.transport.netty.codec.Frame;
import dev.quoin.kv.transport.netty.codec.FrameHandler;
import dev.quoin.kv.transport.netty.codec.FrameReader;
import dev.quoin.kv.transport.netty.codec.FrameWriter;
import dev.quoin.kv.transport.netty.codec.Outbox;
import dev.quoin.kv.transport.netty.codec.RequestCodec;
import dev.quoin.kv.transport.netty.codec.ResponseCodec;
import dev.quoin.kv.transport.netty.codec.Welcome;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The client side of a native connection: sends calls and passes responses to their listeners.
 * Except for {@link #post}, methods must be called on the event loop.
 *
 * <p>Calls are queued here while the channel is not writable. A call that times out in the queue
 * was never sent, so it fails as {@code NOT_APPLIED}.
 */
final class NativeClientHandler extends FrameHandler {
  final ReadClock reads;
  private final Endpoint endpoint;
  private final Welcome node;
  private final Clock clock;
  private final NettyConnection connection;
  private final Mailbox mailbox;
  private final CallTable calls;
  private @Nullable ChannelHandlerContext ctx;
  private @Nullable Outbox outbox;
  private boolean draining;
  private @Nullable ErrorCode ended;
  private String endMessage = "";

  /**
   * Creates the handler of a connection whose handshake has completed.
   *
   * @param maxFrameBytes the maximum size of an incoming frame
   * @param node the node's handshake response
   */
  NativeClientHandler(
      Endpoint endpoint, EventLoop loop, Clock clock, int maxFrameBytes, Welcome node) {
    super(maxFrameBytes);
    this.endpoint = endpoint;
    this.node = node;
    this.clock = clock;
    this.reads = new ReadClock(clock);
    this.connection = new NettyConnection(endpoint, clock, this);
    this.mailbox = new Mailbox(loop, this::sendAndFlush);
    this.calls = new CallTable(loop, clock, this::expire);
  }

  NettyConnection connection() {
    return connection;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    ctx = added;
    added.pipeline().addFirst(reads);
    outbox = new Outbox(added, node.maxFrameBytes());
  }

  void keepAlive(Duration pause) {
    ChannelHandlerContext handlerContext = Objects.requireNonNull(ctx);
    handlerContext.pipeline().addBefore(handlerContext.name(), null, new KeepAlive(pause));
  }

  /** Runs a task on the event loop when the connection closes, or right away if it is closed. */
  void onClose(Runnable task) {
    channel().closeFuture().addListener(closed -> task.run());
  }

  private Outbox outbox() {
    return Objects.requireNonNull(outbox);
  }

  private Channel channel() {
    return Objects.requireNonNull(ctx).channel();
  }

  /** Queues a task for the event loop. May be called from any thread. */
  void post(Mailbox.Task task) {
    if (!mailbox.post(task)) {
      // The event loop has shut down, so run the queued tasks on this thread.
      synchronized (mailbox) {
        mailbox.deliverAll();
      }
    }
  }

  // ---- outgoing calls

  /** Sends a call, or queues it until the channel is writable. */
  void start(PendingCall call) {
    if (ended != null) {
      call.failed(ended, endMessage);
    } else if (draining) {
      call.failed(ErrorCode.UNAVAILABLE, endpoint + ": " + endMessage);
    } else if (calls.hasWaiting() || !channel().isWritable()) {
      calls.addWaiting(call);
    } else {
      send(call);
    }
  }

  private void send(PendingCall call) {
    if (!node.supports(call.request())) {
      call.failed(
          ErrorCode.UNSUPPORTED,
          "%s does not support this %s request or one of its options; upgrade the node"
              .formatted(endpoint, call.request().getClass().getSimpleName()));
      return;
    }
    int id = calls.nextId();
    long now = clock.nanos();
    RequestContext context = call.context();
    int flags = RequestCodec.flags(context);
    FrameWriter out = outbox().begin(Frame.REQUEST, flags, id);
    long credit = call.markSent(id);
    try {
      RequestCodec.write(out, context, flags, now, call.request());
      outbox().end();
    } catch (KvException e) {
      call.markUnsent();
      call.failed(e);
      return;
    } catch (RuntimeException | OutOfMemoryError e) {
      call.markUnsent();
      call.failed(ErrorCode.INTERNAL, "cannot encode the request: " + e);
      return;
    }
    calls.add(call);
    if (credit > 0) {
      credit(call, (int) Math.min(Integer.MAX_VALUE, credit));
    }
  }

  /** Grants the node credit for more responses to a call. */
  void credit(PendingCall call, int responses) {
    outbox().begin(Frame.CREDIT, 0, call.id()).varInt(responses);
    outbox().end();
  }

  /** Fails a call that its caller has cancelled. */
  void cancel(PendingCall call) {
    abort(call, ErrorCode.CANCELLED, "the call was cancelled");
  }

  /** Fails a call locally and, if it was sent, asks the node to cancel it. */
  private void abort(PendingCall call, ErrorCode code, String why) {
    if (call.isSent()) {
      calls.remove(call.id());
      if (ended == null) {
        outbox().empty(Frame.CANCEL, call.id());
      }
    } else {
      calls.removeWaiting(call);
    }
    call.failed(code, endpoint + ": " + why);
    closeIfDrained();
  }

  private void expire(PendingCall call) {
    abort(call, ErrorCode.DEADLINE_EXCEEDED, "no response before the deadline");
    outbox().flush();
  }

  /** Sends queued calls while the channel is writable, then flushes. */
  private void sendAndFlush() {
    while (ended == null && channel().isWritable()) {
      PendingCall next = calls.nextWaiting();
      if (next == null) {
        break;
      }
      send(next);
    }
    if (ended == null) {
      outbox().flush();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext handlerContext) {
    if (calls.hasWaiting() && handlerContext.channel().isWritable()) {
      handlerContext.executor().execute(this::sendAndFlush);
    }
    handlerContext.fireChannelWritabilityChanged();
  }

  // ---- incoming frames

  @Override
  protected void frame(ChannelHandlerContext handlerContext, FrameReader frame) {
    switch (frame.kind()) {
      case Frame.ANSWER -> answer(frame);
      case Frame.FAILURE -> {
        frame.flags(0);
        KvException failure = ResponseCodec.readFailure(frame);
        PendingCall call = calls.remove(frame.id());
        if (call == null) {
          return;
        }
        if (call.isCancelled()) {
          cancel(call);
        } else {
          call.failed(failure);
          closeIfDrained();
        }
      }
      case Frame.GO_AWAY -> goAway(frame);
      case Frame.PONG -> {
        frame.flags(0);
        frame.expectEnd();
      }
      default ->
          throw Frame.malformed(
              "unexpected kind "
                  + frame.kind()
                  + " (expected: 2 answer, 3 failure, 7 pong or 8 go away)");
    }
  }

  private void answer(FrameReader frame) {
    boolean last = (frame.flags(Frame.LAST) & Frame.LAST) != 0;
    PendingCall call = last ? calls.remove(frame.id()) : calls.get(frame.id());
    if (call == null) {
      // The call was cancelled or has timed out.
      return;
    }
    if (call.isCancelled()) {
      cancel(call);
      return;
    }
    Response response;
    try {
      response = ResponseCodec.read(frame);
    } catch (KvException e) {
      calls.add(call);
      throw e;
    }
    if (!call.answered(response, last)) {
      calls.remove(call.id());
      outbox().empty(Frame.CANCEL, call.id());
      call.dropped();
    }
    closeIfDrained();
  }

  private void goAway(FrameReader frame) {
    frame.flags(0);
    int code = frame.varInt();
    String why = frame.text();
    frame.expectEnd();
    if (code != 0) {
      end(ErrorCode.UNAVAILABLE, endpoint + ": the node closed the connection: " + why);
      return;
    }
    draining = true;
    endMessage = why;
    connection.refuseCalls(
        KvException.notApplied(ErrorCode.UNAVAILABLE, endpoint + ": " + why), false);
    for (PendingCall call : calls.takeWaiting()) {
      call.failed(ErrorCode.UNAVAILABLE, endpoint + ": " + why);
    }
    closeIfDrained();
  }

  private void closeIfDrained() {
    if (draining && ended == null && calls.isEmpty()) {
      outbox().flush();
      channel().close();
    }
  }

  @Override
  protected void batchEnded(ChannelHandlerContext handlerContext) {
    mailbox.run();
  }

  @Override
  protected void broken(ChannelHandlerContext handlerContext, KvException why) {
    end(ErrorCode.UNAVAILABLE, endpoint + " sent invalid data: " + why.getMessage());
  }

  // ---- closing

  /** Closes the connection and fails all its calls. Idempotent. */
  void end(ErrorCode code, String why) {
    if (ended != null) {
      return;
    }
    end();
    KvException reason =
        connection.refuseCalls(KvException.notApplied(code, why), code != ErrorCode.CLOSED);
    ended = reason.code();
    endMessage = String.valueOf(reason.getMessage());
    List<PendingCall> all = calls.takeAll();
    if (outbox != null) {
      outbox.release();
    }
    if (ctx != null) {
      ctx.close();
    }
    all.forEach(call -> call.failed(reason.code(), String.valueOf(reason.getMessage())));
  }

  @Override
  public void channelInactive(ChannelHandlerContext handlerContext) {
    end(ErrorCode.UNAVAILABLE, endpoint + ": the node closed the connection");
    super.channelInactive(handlerContext);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext handlerContext, Throwable cause) {
    end(ErrorCode.UNAVAILABLE, endpoint + ": the connection failed: " + cause.getMessage());
  }
}
