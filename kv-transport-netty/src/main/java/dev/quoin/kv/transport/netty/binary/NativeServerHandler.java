package dev.quoin.kv.transport.netty.binary;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.internal.wire.RequestKeys;
import dev.quoin.kv.internal.wire.UploadHeartbeat;
import dev.quoin.kv.listener.loop.Mailbox;
import dev.quoin.kv.listener.server.ConnectionContext;
import dev.quoin.kv.listener.server.ConnectionEvent;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.transport.netty.codec.Frame;
import dev.quoin.kv.transport.netty.codec.FrameHandler;
import dev.quoin.kv.transport.netty.codec.FrameReader;
import dev.quoin.kv.transport.netty.codec.FrameWriter;
import dev.quoin.kv.transport.netty.codec.Hello;
import dev.quoin.kv.transport.netty.codec.Outbox;
import dev.quoin.kv.transport.netty.codec.RequestCodec;
import dev.quoin.kv.transport.netty.codec.ResponseCodec;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.collection.IntObjectHashMap;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The server side of a native connection: dispatches request frames and writes the responses.
 * Responses produced while a receive buffer is being processed, by any thread, are flushed together
 * afterwards. Except for {@link #post}, methods must be called on the event loop.
 */
final class NativeServerHandler extends FrameHandler {
  private static final Logger LOG = System.getLogger(NativeServerHandler.class.getName());

  /** The maximum number of requests dispatched at once, which bounds the unread responses. */
  private static final int MAX_BATCH = 16;

  /** The size from which the time to decode a request is worth measuring. */
  private static final int LARGE_REQUEST_BYTES = 64 << 10;

  private final ConnectionContext context;
  private final int clientFrameBytes;
  private final boolean wantsHeartbeats;
  private final boolean knowsTupleRoutes;
  private final UploadHeartbeat heartbeat;
  private final WaitingResponses waitingResponses;

  /** The in-flight calls by ID. */
  private final IntObjectHashMap<NativeResponder> calls = new IntObjectHashMap<>(2);

  /** The requests decoded from the current receive buffer that have not been dispatched yet. */
  private final List<Arrival> arrivals = new ArrayList<>(2);

  private @Nullable ChannelHandlerContext ctx;
  private @Nullable Outbox outbox;
  private @Nullable Mailbox mailbox;
  private boolean inBatch;
  private boolean flushIsDue;
  private boolean isHeartbeatScheduled;

  NativeServerHandler(ConnectionContext context, Hello client) {
    super(context.options().maxFrameBytes());
    this.context = context;
    this.clientFrameBytes = client.maxFrameBytes();
    this.wantsHeartbeats = (client.features() & Hello.HEARTBEATS) != 0;
    this.knowsTupleRoutes = (client.features() & Hello.TUPLE_ROUTES) != 0;
    this.heartbeat = new UploadHeartbeat(context.clock());
    this.waitingResponses = new WaitingResponses(context);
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

  // ---- incoming frames

  @Override
  protected void partArrived(int bytes) {
    if (wantsHeartbeats && heartbeat.isDueAfter(bytes)) {
      outbox().empty(Frame.PONG, 0);
    }
  }

  /** The event loop reads no pings while it decodes. */
  @Override
  protected void partDecoded(int bytes) {
    if (wantsHeartbeats && heartbeat.isDueAfter(bytes)) {
      outbox().empty(Frame.PONG, 0);
      outbox().flush();
    }
  }

  @Override
  protected void bufferEnded() {
    dispatch();
  }

  @Override
  protected boolean isPaused(ChannelHandlerContext handlerContext) {
    if (context.memory().isPaused()) {
      outbox().flush();
    }
    return context.memory().isPaused();
  }

  @Override
  protected void frame(ChannelHandlerContext handlerContext, FrameReader frame) {
    inBatch = true;
    switch (frame.kind()) {
      case Frame.REQUEST -> request(frame);
      case Frame.CANCEL -> {
        frame.flags(0);
        frame.expectEnd();
        dispatch();
        NativeResponder call = calls.remove(frame.id());
        if (call != null) {
          call.cancel();
          context.requestAbandoned();
        }
      }
      case Frame.CREDIT -> {
        frame.flags(0);
        int responses = frame.varInt();
        frame.expectEnd();
        NativeResponder call = calls.get(frame.id());
        if (call != null) {
          call.grant(Integer.toUnsignedLong(responses));
        }
      }
      case Frame.PING -> {
        frame.flags(0);
        frame.expectEnd();
        outbox().empty(Frame.PONG, frame.id());
      }
      default ->
          throw Frame.malformed(
              "unexpected kind "
                  + frame.kind()
                  + " (expected: 1 request, 4 cancel, 5 credit or 6 ping)");
    }
  }

  @Override
  protected boolean reserve(int bytes) {
    if (bytes > 0) {
      return context.memory().reservePartial(bytes);
    }
    context.memory().clearInbound();
    return true;
  }

  @Override
  protected void dropped(int kind, int id) {
    if (kind == Frame.REQUEST) {
      writeFailure(id, context.memory().overloaded());
    }
  }

  private void request(FrameReader frame) {
    int id = frame.id();
    int bytes = frame.remaining();
    RequestContext requestContext = RequestCodec.readContext(frame, context.arrivedNanos());
    long arrived = waitingResponses.arrivedNanos();
    boolean isLarge = bytes >= LARGE_REQUEST_BYTES;
    long decodingBegan = isLarge ? context.clock().nanos() : 0;
    Request request;
    try {
      request = RequestCodec.read(frame);
    } catch (KvException e) {
      if (e.code() != ErrorCode.TOO_LARGE) {
        throw e;
      }
      // The frame is well formed, so the other calls on this connection continue.
      writeFailure(id, e);
      return;
    }
    if (isLarge) {
      // If decoding counted as waiting, an idle node would shed every attempt of a large batch.
      arrived += context.clock().nanos() - decodingBegan;
    }
    if (calls.containsKey(id)) {
      throw Frame.malformed("call ID " + id + " is already in use");
    }
    // The keys count too, but only up to the size for which a listener always has room.
    long keyBytes = (long) RequestKeys.DECODED_KEY_BYTES * RequestKeys.count(request);
    int heldBytes =
        (int) Math.min(bytes + keyBytes, Math.max(bytes, context.options().maxFrameBytes()));
    NativeResponder responder =
        new NativeResponder(this, id, heldBytes, arrived, requestContext, request);
    context.requestStarted(heldBytes);
    calls.put(id, responder);
    if (context.isDraining()) {
      responder.fail(
          KvException.notApplied(
              ErrorCode.UNAVAILABLE, "the node is shutting down; retry on another node"));
      return;
    }
    if (!responder.reserve()) {
      return;
    }
    arrivals.add(responder.arrival());
    if (arrivals.size() == MAX_BATCH) {
      dispatch();
      // The client can process these responses while the node works on the next requests.
      outbox().flushIfLarge();
    }
  }

  private void dispatch() {
    if (arrivals.isEmpty()) {
      return;
    }
    List<Arrival> all = List.copyOf(arrivals);
    arrivals.clear();
    context.handler().handleAll(all);
  }

  /** Fails a call whose ready callback threw an exception. */
  void failed(NativeResponder responder, Throwable thrown) {
    LOG.log(Level.WARNING, "a request handler threw an exception", thrown);
    responder.fail(internal(responder, "internal error in the node: ", thrown));
  }

  private static KvException internal(NativeResponder call, String prefix, Throwable cause) {
    Outcome outcome = Outcomes.ifUnknown(call.isWrite());
    return new KvException(ErrorCode.INTERNAL, outcome, prefix + cause, cause);
  }

  @Override
  protected void batchEnded(ChannelHandlerContext handlerContext) {
    Objects.requireNonNull(mailbox).deliverAll();
    endBatch();
    scheduleHeartbeatIfPaused();
  }

  /** A paused connection reads no pings, so its client would take a busy node for a dead one. */
  private void scheduleHeartbeatIfPaused() {
    if (wantsHeartbeats && !isHeartbeatScheduled && context.memory().isPaused()) {
      isHeartbeatScheduled = true;
      var _ =
          ctx()
              .executor()
              .schedule(this::sendHeartbeat, UploadHeartbeat.INTERVAL_NANOS, TimeUnit.NANOSECONDS);
    }
  }

  private void sendHeartbeat() {
    isHeartbeatScheduled = false;
    if (!ctx().isRemoved() && ctx().channel().isActive()) {
      // A client that has responses to read needs no heartbeat, and may never read it.
      if (context.memory().isPaused() && context.memory().unreadBytes() == 0) {
        outbox().empty(Frame.PONG, 0);
        outbox().flush();
      }
      scheduleHeartbeatIfPaused();
    }
  }

  private void endBatch() {
    inBatch = false;
    flushIsDue = false;
    outbox().flush();
  }

  @Override
  protected void broken(ChannelHandlerContext handlerContext, KvException why) {
    dispatch();
    outbox().flush();
    context.close(goAway(handlerContext, why));
  }

  // ---- outgoing responses

  ConnectionContext context() {
    return context;
  }

  WaitingResponses waitingResponses() {
    return waitingResponses;
  }

  /** Runs a task on the event loop: immediately if called there, or else through the mailbox. */
  void post(Mailbox.Task task) {
    Mailbox box = Objects.requireNonNull(mailbox);
    if (!ctx().executor().inEventLoop()) {
      box.postInBurst(task);
      return;
    }
    box.deliver(task);
    if (!inBatch && !flushIsDue) {
      flushIsDue = true;
      execute(this::endBatch);
    }
  }

  /** Schedules a task on the event loop, or drops it if the loop has shut down. */
  void execute(Runnable task) {
    try {
      ctx().executor().execute(task);
    } catch (RejectedExecutionException e) {
      LOG.log(Level.DEBUG, "dropped a task because the event loop has shut down", e);
    }
  }

  /** Writes a response, or a failure (returning false) if it is too large or cannot be encoded. */
  boolean write(NativeResponder call, Response answer, boolean last) {
    Response response =
        context.memory().admit(knowsTupleRoutes ? answer : withoutTupleRoutes(answer));
    if (response instanceof Response.Failed overloaded) {
      writeFailure(call.id(), overloaded.toException());
      return false;
    }
    try {
      ResponseCodec.write(outbox().begin(Frame.ANSWER, last ? Frame.LAST : 0, call.id()), response);
      outbox().end();
      return true;
    } catch (KvException e) {
      writeFailure(call.id(), call.isWrite() ? withOutcome(e, Outcome.IN_DOUBT) : e);
    } catch (RuntimeException e) {
      LOG.log(Level.WARNING, "cannot encode a response", e);
      writeFailure(call.id(), internal(call, "cannot encode the response: ", e));
    } catch (OutOfMemoryError e) {
      LOG.log(Level.WARNING, "out of memory while sending a response", e);
      writeFailure(
          call.id(),
          new KvException(
              ErrorCode.OVERLOADED,
              Outcomes.ifUnknown(call.isWrite()),
              "the node has no memory for the response: " + e));
    }
    return false;
  }

  private static KvException withOutcome(KvException e, Outcome outcome) {
    return new KvException(e.code(), outcome, String.valueOf(e.getMessage()), e);
  }

  void writeFailure(int id, KvException failure) {
    try {
      ResponseCodec.writeFailure(outbox().begin(Frame.FAILURE, 0, id), failure);
      outbox().end();
    } catch (OutOfMemoryError e) {
      // Otherwise the client would wait for its deadline. Later, because closing ends all calls.
      execute(() -> ctx().pipeline().fireExceptionCaught(e));
    }
  }

  /** Records that a call's result was written, or that the handler finished a cancelled call. */
  void ended(NativeResponder call, boolean wasCancelled) {
    if (wasCancelled) {
      context.memory().requestReleased(call.bytes());
    } else {
      if (calls.get(call.id()) == call) {
        calls.remove(call.id());
      }
      context.requestCompleted(call.bytes());
    }
  }

  // ---- connection events

  @Override
  public void userEventTriggered(ChannelHandlerContext handlerContext, Object event) {
    if (event == ConnectionEvent.RESUME) {
      resume(handlerContext);
    } else if (event == ConnectionEvent.DRAIN) {
      FrameWriter out = outbox().begin(Frame.GO_AWAY, 0, 0);
      out.varInt(0);
      out.text("the node is shutting down");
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
      waitingResponses.drained();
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
      context.requestAbandoned();
    }
    calls.clear();
    waitingResponses.drained();
    arrivals.clear();
    outbox().release();
  }

  /** A client rejects a whole map for one unknown route, but needs none to use a keyspace. */
  private static Response withoutTupleRoutes(Response answer) {
    if (!(answer instanceof Response.Mapped mapped)) {
      return answer;
    }
    ShardMap map = mapped.map();
    Map<String, ShardMap.KeyspaceRoute> known = new TreeMap<>(map.keyspaces());
    known.values().removeIf(keyspace -> keyspace.rule() instanceof RouteRule.Tuple);
    return new Response.Mapped(
        new ShardMap(map.clusterId(), map.epoch(), map.nodes(), map.pools(), known));
  }
}
