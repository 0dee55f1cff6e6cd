package dev.quoin.kv.client.session;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.call.ForwardingReply;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Renewals;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.client.call.StagedCall;
import dev.quoin.kv.client.call.WaitingCalls;
import dev.quoin.kv.internal.call.SequenceWindow;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * One client session, which assigns sequence numbers to writes. Writes wait while the session is
 * opening or its window is full. When the session expires, the waiting writes move to a new
 * session, as do writes that the node rejected without applying them. The waiting writes also move
 * when a stuck write keeps the window full, because they may be for other shards.
 *
 * <p>The window holds 1,023 writes, counted from the oldest unfinished one, and a write counts as
 * stuck after 500 ms. A write is finished when its response arrives or its deadline passes. Later
 * requests report the finished writes, and the node then rejects any delayed copy of them.
 */
final class Session implements Interceptor {
  /** How long a full window may stand still. Shorter would open sessions under ordinary load. */
  private static final Duration MAX_STALL = Duration.ofMillis(500);

  /**
   * How often a write may move after an expiry. Once is too little: a new leader's session may have
   * been evicted as well, and a fresh one may have opened without a slow shard.
   */
  private static final int MAX_MOVES = 4;

  private enum State {
    NEW,
    OPENING,
    OPEN,
    CLOSED
  }

  private final Sessions sessions;
  private final Interceptor next;
  private final Sessions.Opener opener;
  private final Platform platform;
  private final SequenceWindow window = new SequenceWindow();
  private final WaitingCalls waiting;
  private final SerialTask admit = new SerialTask(this::admitWaiting);
  private final AtomicReference<State> state = new AtomicReference<>(State.NEW);
  private final AtomicBoolean stallCheckScheduled = new AtomicBoolean();
  private volatile long number;
  private volatile long lastUsedNanos;

  Session(Sessions sessions, Interceptor next, Sessions.Opener opener, Platform platform) {

    this.sessions = sessions;
    this.next = next;
    this.opener = opener;
    this.platform = platform;
    this.waiting = new WaitingCalls(platform, "the session to open or to have a free slot");
    this.lastUsedNanos = platform.clock().nanos();
  }

  /** Returns whether the session has been idle for so long that the node may have expired it. */
  boolean isStale(long maxIdleNanos) {
    return window.open() == 0
        && waiting.size() == 0
        && platform.clock().nanos() - lastUsedNanos >= maxIdleNanos;
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    if (state.get() == State.OPEN && waiting.size() == 0) {
      long sequence = window.take();
      if (sequence != 0) {
        return send(sequence, context, request, reply);
      }
    }
    if (Renewals.isRenewal(request) || (state.get() == State.OPEN && Renewals.isRelease(request))) {
      // Applying these twice is harmless, whereas waiting for a number could cost the lease, or
      // keep a lock from the very calls that fill the queue.
      return next.call(context, request, reply);
    }
    Pending pending =
        state.get() == State.OPEN
            ? waiting.addForRoom(context, request, reply)
            : waiting.add(context, request, reply);
    if (state.compareAndSet(State.NEW, State.OPENING)) {
      open(context);
    }
    admit.run();
    return pending;
  }

  /** Opens the session, using the deadline of the first write. */
  private void open(RequestContext first) {
    RequestContext context = RequestContext.until(first.deadlineNanos());
    opener.call(
        context,
        this::newRegistration,
        new Reply() {
          @Override
          public void attemptFailed(KvException failure) {
            waiting.recordFailure(failure);
          }

          @Override
          public void answered(Response response) {
            waiting.clearFailures();
            state.set(State.OPEN);
            admit.run();
          }

          @Override
          public void failed(KvException failure) {
            openFailed(context, failure);
          }
        });
  }

  /**
   * No number is registered twice, because a delayed copy could revive an evicted session without
   * its results.
   */
  private Request newRegistration() {
    number = platform.random().nextLong() | 1;
    return new Request.OpenSession(number);
  }

  /**
   * Handles a failure to open the session. If the failure is retryable, writes with a later
   * deadline move to a new session. The others fail.
   */
  private void openFailed(RequestContext opening, KvException failure) {
    sessions.forget(this, false);
    KvException unsent =
        KvException.notApplied(
            failure.code(),
            "the write was not sent because no session could be opened: " + failure.getMessage(),
            failure);
    for (var call = waiting.poll(); call != null; call = waiting.poll()) {
      if (failure.code().isRetryable() && call.outlives(opening)) {
        call.start(sessions);
      } else {
        call.fail(unsent);
      }
    }
    state.set(State.CLOSED);
    admit.run();
  }

  private void admitWaiting() {
    while (waiting.size() > 0) {
      State now = state.get();
      if (now == State.CLOSED) {
        waiting.startFirst(sessions);
        continue;
      }
      long sequence = now == State.OPEN ? window.take() : 0;
      if (sequence == 0) {
        if (now == State.OPEN) {
          scheduleStallCheck();
        }
        return;
      }
      if (!waiting.startFirst(
          (context, request, reply) -> send(sequence, context, request, reply))) {
        window.end(sequence);
      }
    }
  }

  /** Writes that were sent keep their numbers in this session, so none is applied twice. */
  private void scheduleStallCheck() {
    if (!stallCheckScheduled.compareAndSet(false, true)) {
      return;
    }
    long acknowledged = window.acknowledged();
    Runnable check =
        () -> {
          if (waiting.size() > 0 && window.acknowledged() == acknowledged) {
            sessions.forget(this, false);
            state.set(State.CLOSED);
          }
          stallCheckScheduled.set(false);
          admit.run();
        };
    platform.scheduler().schedule(check, MAX_STALL);
  }

  private Pending send(long sequence, RequestContext context, Request request, Reply reply) {
    lastUsedNanos = platform.clock().nanos();
    SentWrite sent = new SentWrite(sequence, context, request, reply);
    sent.attach(
        sent.nextStage(),
        next.call(context.withSession(number, sequence, window.acknowledged()), request, sent));
    return sent;
  }

  /** An in-flight write. It moves to a new session if this one expired before the write arrived. */
  private final class SentWrite extends StagedCall implements Reply {
    private final long sequence;
    private final RequestContext context;
    private final Request request;
    private final Reply reply;

    SentWrite(long sequence, RequestContext context, Request request, Reply reply) {
      this.sequence = sequence;
      this.context = context;
      this.request = request;
      this.reply = reply;
    }

    @Override
    public List<Request> calls(Request sent) {
      return reply.calls(sent);
    }

    @Override
    public void attemptFailed(KvException failure) {
      reply.attemptFailed(failure);
    }

    @Override
    public void answered(Response response) {
      end(sequence);
      reply.answered(response);
    }

    @Override
    public void failed(KvException failure) {
      // A node rejects the stamp of a write to a keyspace that the map lacks with the same code.
      // That write comes back without a stamp, and only then shows whether the session is alive.
      boolean expired =
          failure.code() == ErrorCode.SESSION_EXPIRED && context.stamp() == RequestContext.NO_STAMP;
      if (expired) {
        state.set(State.CLOSED);
        sessions.forget(Session.this, true);
      }
      end(sequence);
      int moves = reply instanceof Renewed renewed ? renewed.moves : 0;
      if (expired && failure.outcome() == Outcome.NOT_APPLIED && moves < MAX_MOVES) {
        attach(nextStage(), sessions.call(context, request, new Renewed(reply, moves + 1)));
      } else {
        reply.failed(failure);
      }
    }
  }

  /** Counts how often a write has moved to another session. */
  private static final class Renewed extends ForwardingReply {
    final int moves;

    Renewed(Reply delegate, int moves) {
      super(delegate);
      this.moves = moves;
    }
  }

  private void end(long sequence) {
    window.end(sequence);
    admit.run();
  }
}
