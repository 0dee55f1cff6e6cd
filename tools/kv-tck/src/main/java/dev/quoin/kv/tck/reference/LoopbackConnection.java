package dev.quoin.kv.tck.reference;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A connection between a client and a listener, with one lane per direction. */
final class LoopbackConnection implements Connection {
  private final Platform platform;
  private final Endpoint endpoint;
  private final LoopbackListener node;
  private final LoopbackClient owner;
  private final LoopbackLane towardsNode;
  private final LoopbackLane towardsCaller;
  private final Set<LoopbackCall> inFlight = new LinkedHashSet<>();
  private final CompletableFuture<@Nullable KvException> closed = new CompletableFuture<>();

  /** The failure for new calls, or null while the connection accepts them. */
  private @Nullable KvException refusal;

  /** Whether the connection has ended, as opposed to merely draining. */
  private boolean gone;

  LoopbackConnection(
      Platform platform, Endpoint endpoint, LoopbackListener node, LoopbackClient owner) {
    this.platform = platform;
    this.endpoint = endpoint;
    this.node = node;
    this.owner = owner;
    this.towardsNode = new LoopbackLane(platform.scheduler());
    this.towardsCaller = new LoopbackLane(platform.scheduler());
  }

  @Override
  public Endpoint endpoint() {
    return endpoint;
  }

  @Override
  public Call call(RequestContext context, Request request, AnswerListener listener) {
    LoopbackCall call = new LoopbackCall(this, context, request, listener);
    long remaining = context.remainingNanos(platform.clock().nanos());
    KvException refused = refuse(request, remaining);
    synchronized (inFlight) {
      refused = refusal != null ? refusal : refused;
      if (refused == null) {
        inFlight.add(call);
        towardsNode(() -> call.arrive(node));
      }
    }
    if (refused != null) {
      call.abandon(refused.code(), String.valueOf(refused.getMessage()));
    } else {
      call.setDeadlineTimer(
          platform.scheduler().schedule(call::deadlinePassed, Duration.ofNanos(remaining)));
    }
    return call;
  }

  private @Nullable KvException refuse(Request request, long remaining) {
    if (remaining <= 0) {
      return KvException.notApplied(
          ErrorCode.DEADLINE_EXCEEDED, "the deadline passed " + -remaining + " ns before the call");
    }
    long bytes = request.bytes();
    int maxBytes = node.options().maxFrameBytes();
    return bytes <= maxBytes
        ? null
        : KvException.notApplied(
            ErrorCode.TOO_LARGE, "request: " + bytes + " bytes (expected: <= " + maxBytes + ")");
  }

  @Override
  public int callsUnderWay() {
    synchronized (inFlight) {
      return inFlight.size();
    }
  }

  @Override
  public boolean isOpen() {
    synchronized (inFlight) {
      return refusal == null;
    }
  }

  @Override
  public CompletableFuture<@Nullable KvException> closed() {
    return closed.copy();
  }

  @Override
  public void close() {
    end(ErrorCode.CLOSED, "the connection to " + endpoint + " is closed", false);
  }

  /** Ends the connection because the server has stopped. */
  void lose() {
    end(ErrorCode.UNAVAILABLE, "the connection to " + endpoint + " was lost", true);
  }

  /** Rejects new calls, and ends the connection when the in-flight calls have completed. */
  void drain() {
    refuseFrom(
        KvException.notApplied(
            ErrorCode.UNAVAILABLE, endpoint + " is shutting down and rejects new calls"));
    closed.complete(null);
    leaveIfIdle();
  }

  void ended(LoopbackCall call) {
    synchronized (inFlight) {
      inFlight.remove(call);
    }
    leaveIfIdle();
  }

  void towardsNode(Runnable task) {
    towardsNode.execute(task);
  }

  void towardsCaller(Runnable task) {
    towardsCaller.execute(task);
  }

  private void end(ErrorCode code, String message, boolean broken) {
    List<LoopbackCall> calls;
    KvException why = KvException.notApplied(code, message);
    refuseFrom(why);
    synchronized (inFlight) {
      gone = true;
      calls = List.copyOf(inFlight);
    }
    calls.forEach(call -> call.abandon(code, message));
    leave();
    closed.complete(broken ? why : null);
  }

  private void refuseFrom(KvException why) {
    synchronized (inFlight) {
      refusal = refusal == null ? why : refusal;
    }
  }

  private void leaveIfIdle() {
    synchronized (inFlight) {
      if (refusal == null || gone || !inFlight.isEmpty()) {
        return;
      }
      gone = true;
    }
    leave();
  }

  private void leave() {
    node.left(this);
    owner.left(this);
  }
}
