package dev.quoin.kv.client;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.call.Backoff;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.RecentFailures;
import dev.quoin.kv.client.call.Relay;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Repeats calls that failed, as {@link RetryOptions} says. All attempts of a write have the session
 * and sequence, or the stamp, of the first. A write of which one attempt was in doubt stays so
 * until it is answered, whatever later attempts fail with. One whose session has expired was not
 * carried out by that attempt: it is in doubt only if an earlier one was.
 */
final class Retry implements Interceptor {
  private final Interceptor next;
  private final RetryOptions options;
  private final Backoff backoff;
  private final Platform platform;
  private final ClientListener listener;

  Retry(Interceptor next, RetryOptions options, Platform platform, ClientListener listener) {
    this.next = next;
    this.options = options;
    this.backoff = new Backoff(options.firstPause(), options.longestPause(), platform.random());
    this.platform = platform;
    this.listener = listener;
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    return call(next, context, request, reply);
  }

  /** Makes the attempts of a call through {@code way}. */
  Pending call(Interceptor way, RequestContext context, Request request, Reply reply) {
    Repeated call = new Repeated(way, context, request, reply);
    call.attempt();
    return call;
  }

  /** An eventual pool remembers no results, so a repeated strong write could undo a later one. */
  static boolean isStrong(Request request) {
    return RequestType.acknowledgement(request) == Acknowledgement.STRONG;
  }

  /** A call with all its attempts; one of them, or one pause, at a time. */
  private final class Repeated extends Relay implements Reply {
    private final Interceptor way;
    private final RequestContext context;
    private final Request request;
    private final Reply reply;

    /** Whether the node carries this out once, however often it is asked. */
    private final boolean repeatable;

    private final AtomicInteger attempts = new AtomicInteger();
    private final RecentFailures setbacks = new RecentFailures();
    private volatile boolean inDoubt;

    Repeated(Interceptor way, RequestContext context, Request request, Reply reply) {
      this.way = way;
      this.context = context;
      this.request = request;
      this.reply = reply;
      this.repeatable =
          request.isRepeatable()
              || context.stamp() > WriteClock.EXPIRED
              || (context.session() != RequestContext.NO_SESSION && !isStrong(request));
    }

    void attempt() {
      attempts.incrementAndGet();
      int turn = begin();
      follow(turn, way.call(ofAttempt(), request, this));
    }

    private RequestContext ofAttempt() {
      Duration timeout = options.attemptTimeout();
      if (timeout == null || !repeatable) {
        return context;
      }
      long end = platform.clock().nanos() + Arguments.nanos(timeout);
      return end - context.deadlineNanos() < 0 ? context.withDeadline(end) : context;
    }

    @Override
    public void sent() {
      reply.sent();
    }

    @Override
    public void answered(Response response) {
      reply.answered(response);
    }

    @Override
    public void failed(KvException failure) {
      if (failure.outcome() != Outcome.NOT_APPLIED && failure.code() != ErrorCode.SESSION_EXPIRED) {
        inDoubt = true;
      }
      if (!mayRepeat(failure)) {
        boolean timeUp = failure.code() == ErrorCode.DEADLINE_EXCEEDED;
        end(timeUp ? setbacks.explain(failure) : failure);
        return;
      }
      long pause = backoff.pauseNanos(attempts.get());
      if (context.remainingNanos(platform.clock().nanos()) <= pause) {
        end(setbacks.explain(failure));
        return;
      }
      listener.retried(Verb.of(request), failure.code());
      setbacks.met(failure);
      reply.met(failure);
      pause(pause);
    }

    private boolean mayRepeat(KvException failure) {
      return attempts.get() < options.attempts()
          && failure.code().isRetryable()
          && (repeatable || failure.outcome() == Outcome.NOT_APPLIED);
    }

    private void pause(long nanos) {
      AtomicBoolean over = new AtomicBoolean();
      int turn = begin();
      Scheduler.Cancellable timer =
          platform
              .scheduler()
              .schedule(
                  () -> {
                    if (over.compareAndSet(false, true)) {
                      attempt();
                    }
                  },
                  Duration.ofNanos(nanos));
      follow(
          turn,
          () -> {
            if (over.compareAndSet(false, true)) {
              timer.cancel();
              end(
                  KvException.notApplied(
                      ErrorCode.CANCELLED, "the call was given up before it was repeated"));
            }
          });
    }

    private void end(KvException failure) {
      Outcome outcome = outcome(failure);
      if (attempts.get() == 1 && outcome == failure.outcome()) {
        reply.failed(failure);
        return;
      }
      String message =
          "%s (attempt %s of this call)".formatted(failure.getMessage(), attempts.get());
      reply.failed(new KvException(failure.code(), outcome, message, failure));
    }

    private Outcome outcome(KvException failure) {
      if (inDoubt && request.isWrite()) {
        return failure.outcome() == Outcome.NOT_APPLIED ? Outcome.IN_DOUBT : failure.outcome();
      }
      return failure.code() == ErrorCode.SESSION_EXPIRED ? Outcome.NOT_APPLIED : failure.outcome();
    }
  }
}
