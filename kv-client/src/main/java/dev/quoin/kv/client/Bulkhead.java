package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Relay;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Bounds how many calls are under way, and lets none in once the client is being closed.
 *
 * <p>Transports end a call when its time is up, by a timer on the very thread that brings its
 * answer. If somebody holds that thread up, calls are ended here, a little later.
 */
final class Bulkhead implements Interceptor {
  /** How often is looked for calls that nobody has ended in time. */
  private static final Duration LOOK_PAUSE = Duration.ofMillis(100);

  /** How late a transport may be. */
  private static final long GRACE_NANOS = Duration.ofMillis(100).toNanos();

  private final Interceptor next;
  private final BulkheadOptions options;
  private final Platform platform;
  private final WaitingCalls waiting;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final Set<Admitted> calls = ConcurrentHashMap.newKeySet();
  private final SerialTask admit = new SerialTask(this::admitWaiting);
  private final CompletableFuture<Boolean> drained = new CompletableFuture<>();
  private final AtomicBoolean watched = new AtomicBoolean();
  private volatile boolean closing;

  Bulkhead(Interceptor next, BulkheadOptions options, Platform platform) {
    this.next = next;
    this.options = options;
    this.platform = platform;
    this.waiting = new WaitingCalls(platform, "others to end, as too many calls are under way");
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    if (closing) {
      reply.failed(closed());
      return Pending.ENDED;
    }
    int ahead = waiting.size();
    if (ahead == 0 && enter()) {
      return pass(context, request, reply);
    }
    if (ahead >= options.maxWaiting()) {
      reply.failed(
          KvException.notApplied(
              ErrorCode.OVERLOADED,
              "calls under way: %s, waiting: %s (expected: at most %s and %s, see BulkheadOptions)"
                  .formatted(inFlight.get(), ahead, options.maxCalls(), options.maxWaiting())));
      return Pending.ENDED;
    }
    Pending pending = waiting.add(context, request, reply);
    if (closing) {
      waiting.failAll(closed());
    }
    admit.run();
    return pending;
  }

  /** Returns the way to one node, on which there is always room. */
  Interceptor to(Node node) {
    return (context, request, reply) -> {
      if (closing) {
        reply.failed(closed());
        return Pending.ENDED;
      }
      inFlight.incrementAndGet();
      return pass(node, context, request, reply);
    };
  }

  int inFlight() {
    return inFlight.get();
  }

  int waiting() {
    return waiting.size();
  }

  /** Throws CLOSED if no calls are let in any more. */
  void checkOpen() {
    if (closing) {
      throw closed();
    }
  }

  /** Lets nobody in any more; completes, with true, when nobody is inside. */
  CompletableFuture<Boolean> close() {
    closing = true;
    waiting.failAll(closed());
    for (Admitted call : calls) {
      // It would wait for the next change.
      if (RequestType.of(call.request).isLongPoll()) {
        call.evict();
      }
    }
    if (inFlight.get() == 0) {
      drained.complete(true);
    }
    return drained;
  }

  /** Ends whatever is still inside with CLOSED. */
  void evict() {
    calls.forEach(Admitted::evict);
  }

  private boolean enter() {
    int inside = inFlight.get();
    while (inside < options.maxCalls()) {
      if (inFlight.compareAndSet(inside, inside + 1)) {
        return true;
      }
      inside = inFlight.get();
    }
    return false;
  }

  private Pending pass(RequestContext context, Request request, Reply reply) {
    return pass(next, context, request, reply);
  }

  private Pending pass(Interceptor way, RequestContext context, Request request, Reply reply) {
    Admitted call = new Admitted(context, request, reply);
    calls.add(call);
    watch();
    call.follow(call.begin(), way.call(context, request, call));
    if (RequestType.of(request).isLongPoll()) {
      // For most of its time it only waits, and takes no room from others.
      leave();
      admit.run();
    }
    return call;
  }

  private void watch() {
    if (!watched.get() && watched.compareAndSet(false, true)) {
      platform.scheduler().schedule(this::look, LOOK_PAUSE);
    }
  }

  private void look() {
    watched.set(false);
    long now = platform.clock().nanos();
    for (Admitted call : calls) {
      if (call.context.remainingNanos(now) < -GRACE_NANOS) {
        platform.scheduler().execute(call::expire);
      }
    }
    if (!calls.isEmpty()) {
      watch();
    }
  }

  private void admitWaiting() {
    while (waiting.size() > 0 && enter()) {
      WaitingCalls.WaitingCall first = waiting.poll();
      if (first == null) {
        leave();
      } else {
        first.start(this::pass);
      }
    }
  }

  private void leave() {
    if (inFlight.decrementAndGet() == 0 && closing) {
      drained.complete(true);
    }
  }

  private static KvException closed() {
    return KvException.notApplied(ErrorCode.CLOSED, "the client is closed");
  }

  /** A call that was let in. */
  private final class Admitted extends Relay implements Reply {
    private final RequestContext context;
    private final Request request;
    private final Reply reply;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile boolean evicted;

    Admitted(RequestContext context, Request request, Reply reply) {
      this.context = context;
      this.request = request;
      this.reply = reply;
    }

    /** Ends it, as whoever should have done so does not. */
    void expire() {
      failed(
          new KvException(
              ErrorCode.DEADLINE_EXCEEDED,
              request.isWrite() ? Outcome.IN_DOUBT : Outcome.NOT_APPLIED,
              "no answer within the time of the call, and its connection has not kept that time"
                  + " (does a listener block?)"));
      cancel();
    }

    void evict() {
      evicted = true;
      cancel();
    }

    @Override
    public void met(KvException failure) {
      reply.met(failure);
    }

    @Override
    public void answered(Response response) {
      if (end()) {
        reply.answered(response);
      }
    }

    @Override
    public void failed(KvException failure) {
      if (!end()) {
        return;
      }
      boolean byUs = evicted && failure.code() == ErrorCode.CANCELLED;
      reply.failed(
          byUs
              ? new KvException(
                  ErrorCode.CLOSED, failure.outcome(), "the client was closed during the call")
              : failure);
    }

    private boolean end() {
      if (!ended.compareAndSet(false, true)) {
        return false;
      }
      calls.remove(this);
      if (!RequestType.of(request).isLongPoll()) {
        leave();
        admit.run();
      }
      return true;
    }
  }
}
