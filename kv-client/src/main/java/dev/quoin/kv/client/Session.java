package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Relay;
import dev.quoin.kv.client.call.SessionWindow;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.util.concurrent.atomic.AtomicReference;

/**
 * One session with its writes. Those that come while it is being opened, or while its window is
 * full, wait; those that wait when the node has forgotten it go to the next session, and so do
 * those that the node was sent once and refused because it had.
 */
final class Session implements Interceptor {
  private enum State {
    NEW,
    OPENING,
    OPEN,
    OVER
  }

  private final long number;
  private final Sessions sessions;
  private final Interceptor next;
  private final Platform platform;
  private final SessionWindow window = new SessionWindow();
  private final WaitingCalls waiting;
  private final SerialTask admit = new SerialTask(this::admitWaiting);
  private final AtomicReference<State> state = new AtomicReference<>(State.NEW);
  private volatile long lastUsedNanos;

  Session(long number, Sessions sessions, Interceptor next, Platform platform) {
    this.number = number;
    this.sessions = sessions;
    this.next = next;
    this.platform = platform;
    this.waiting = new WaitingCalls(platform, "the session, which is not open or has no room");
    this.lastUsedNanos = platform.clock().nanos();
  }

  /** Returns whether nobody has used this for so long that a node may have forgotten it. */
  boolean isStale(long longestIdleNanos) {
    return window.open() == 0
        && waiting.size() == 0
        && platform.clock().nanos() - lastUsedNanos >= longestIdleNanos;
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    if (state.get() == State.OPEN && waiting.size() == 0) {
      long sequence = window.take();
      if (sequence != 0) {
        return send(sequence, context, request, reply);
      }
    }
    Pending pending = waiting.add(context, request, reply);
    if (state.compareAndSet(State.NEW, State.OPENING)) {
      open(context);
    }
    admit.run();
    return pending;
  }

  /** Takes as long as the write that comes first may. */
  private void open(RequestContext first) {
    RequestContext context = RequestContext.until(first.deadlineNanos());
    next.call(
        context,
        new Request.OpenSession(number),
        new Reply() {
          @Override
          public void met(KvException failure) {
            waiting.met(failure);
          }

          @Override
          public void answered(Response response) {
            waiting.goesOn();
            state.set(State.OPEN);
            admit.run();
          }

          @Override
          public void failed(KvException failure) {
            notOpened(context, failure);
          }
        });
  }

  /** Writes with more time than the opening had try again, in another session. */
  private void notOpened(RequestContext opening, KvException failure) {
    sessions.forget(this, false);
    KvException unsent =
        KvException.notApplied(
            failure.code(),
            "the write was not sent, as no session could be opened: " + failure.getMessage(),
            failure);
    WaitingCalls.WaitingCall call = waiting.poll();
    while (call != null) {
      if (failure.code().isRetryable() && call.outlives(opening)) {
        call.start(sessions);
      } else {
        call.fail(unsent);
      }
      call = waiting.poll();
    }
    state.set(State.OVER);
    admit.run();
  }

  private void admitWaiting() {
    while (waiting.size() > 0) {
      State now = state.get();
      if (now == State.OVER) {
        restart(sessions);
        continue;
      }
      long sequence = now == State.OPEN ? window.take() : 0;
      if (sequence == 0) {
        return;
      }
      if (!restart((context, request, reply) -> send(sequence, context, request, reply))) {
        window.end(sequence);
      }
    }
  }

  private boolean restart(Interceptor way) {
    WaitingCalls.WaitingCall first = waiting.poll();
    if (first != null) {
      first.start(way);
    }
    return first != null;
  }

  private Pending send(long sequence, RequestContext context, Request request, Reply reply) {
    lastUsedNanos = platform.clock().nanos();
    Sent sent = new Sent(sequence, context, request, reply);
    sent.follow(
        sent.begin(),
        next.call(context.withSession(number, sequence, window.acknowledged()), request, sent));
    return sent;
  }

  /** A write on its way, which goes to the next session if this one expired before it came. */
  private final class Sent extends Relay implements Reply {
    private final long sequence;
    private final RequestContext context;
    private final Request request;
    private final Reply reply;

    Sent(long sequence, RequestContext context, Request request, Reply reply) {
      this.sequence = sequence;
      this.context = context;
      this.request = request;
      this.reply = reply;
    }

    @Override
    public void met(KvException failure) {
      reply.met(failure);
    }

    @Override
    public void answered(Response response) {
      end(sequence);
      reply.answered(response);
    }

    @Override
    public void failed(KvException failure) {
      boolean expired = failure.code() == ErrorCode.SESSION_EXPIRED;
      if (expired) {
        state.set(State.OVER);
        sessions.forget(Session.this, true);
      }
      end(sequence);
      if (expired && failure.outcome() == Outcome.NOT_APPLIED && !(reply instanceof Renewed)) {
        follow(begin(), sessions.call(context, request, new Renewed(reply)));
      } else {
        reply.failed(failure);
      }
    }
  }

  /** The reply of a write in its second session: a node that keeps none is not asked for ever. */
  private record Renewed(Reply reply) implements Reply {
    @Override
    public void met(KvException failure) {
      reply.met(failure);
    }

    @Override
    public void answered(Response response) {
      reply.answered(response);
    }

    @Override
    public void failed(KvException failure) {
      reply.failed(failure);
    }
  }

  private void end(long sequence) {
    window.end(sequence);
    admit.run();
  }
}
