package dev.quoin.kv.client.retry;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.ClientListener;
import dev.quoin.kv.client.RetryOptions;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.RecentFailures;
import dev.quoin.kv.client.call.Renewals;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.client.call.StagedCall;
import dev.quoin.kv.client.call.Verbs;
import dev.quoin.kv.client.pool.UnusableNodeException;
import dev.quoin.kv.client.session.WriteClock;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.internal.call.WriteWait;
import dev.quoin.kv.internal.concurrent.Backoff;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Retries failed calls as configured by {@link RetryOptions}. All attempts of a write use the same
 * session and sequence number, or the same stamp.
 *
 * <p>The outcome of a failed write covers all its attempts; see {@link Outcomes}.
 */
public final class Retry implements Interceptor {
  private final Interceptor next;
  private final RetryOptions options;
  private final boolean countsOverloads;
  private final Backoff backoff;
  private final Platform platform;
  private final ClientListener listener;

  /**
   * Creates the interceptor.
   *
   * @param countsOverloads whether an attempt that fails with OVERLOADED counts toward the limit
   */
  public Retry(
      Interceptor next,
      RetryOptions options,
      boolean countsOverloads,
      Platform platform,
      ClientListener listener) {
    this.next = next;
    this.options = options;
    this.countsOverloads = countsOverloads;
    this.backoff = new Backoff(options.firstPause(), options.longestPause(), platform.random());
    this.platform = platform;
    this.listener = listener;
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    return call(next, context, request, reply);
  }

  /** Starts a call whose attempts go through {@code chain} instead of the next interceptor. */
  Pending call(Interceptor chain, RequestContext context, Request request, Reply reply) {
    RetriedCall call = new RetriedCall(chain, context, request, reply);
    call.attempt();
    return call;
  }

  /** Like {@link #call}, but each attempt sends a new request from {@code requests}. */
  public Pending callEach(RequestContext context, Supplier<Request> requests, Reply reply) {
    return call(
        (attempt, same, result) -> next.call(attempt, requests.get(), result),
        context,
        requests.get(),
        reply);
  }

  /**
   * Returns whether a request is a strong write. An eventual pool does not deduplicate writes, so
   * retrying one could undo a later write.
   */
  static boolean isStrong(Request request) {
    return request.acknowledgement() == Acknowledgement.STRONG;
  }

  /** A call across all its attempts. At any time it is in one attempt or one backoff delay. */
  private final class RetriedCall extends StagedCall implements Reply {
    private final Interceptor chain;
    private final RequestContext context;
    private final Request request;
    private final Reply reply;

    /** Whether the request is safe to resend after an in-doubt attempt. */
    private final boolean repeatable;

    private final long startNanos = platform.clock().nanos();
    private final AtomicInteger attempts = new AtomicInteger();
    private final RecentFailures recentFailures = new RecentFailures();
    private volatile Outcome outcome = Outcome.NOT_APPLIED;

    /** Attempts never overlap, so this needs no lock. */
    private int countedFailures;

    RetriedCall(Interceptor chain, RequestContext context, Request request, Reply reply) {
      this.chain = chain;
      this.context = context;
      this.request = request;
      this.reply = reply;
      this.repeatable =
          request.isRepeatable()
              || Renewals.isRelease(request)
              || context.stamp() > WriteClock.EXPIRED
              || (context.session() != RequestContext.NO_SESSION && !isStrong(request));
    }

    void attempt() {
      attempts.incrementAndGet();
      int stage = nextStage();
      attach(stage, chain.call(attemptContext(), request, this));
    }

    private RequestContext attemptContext() {
      Duration timeout = options.attemptTimeout();
      if (timeout == null || !repeatable) {
        return context;
      }
      long end = platform.clock().nanos() + Arguments.nanos(timeout);
      return end - context.deadlineNanos() < 0 ? context.withDeadline(end) : context;
    }

    @Override
    public List<Request> calls(Request sent) {
      return reply.calls(sent);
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
      Outcome latest = Outcomes.ofAttempt(failure);
      Outcome earlier = request.isWrite() ? outcome : Outcome.NOT_APPLIED;
      outcome = Outcomes.combine(earlier, latest);
      countedFailures += countsOverloads || failure.code() != ErrorCode.OVERLOADED ? 1 : 0;
      if (!shouldRetry(failure)) {
        boolean timedOut = failure.code() == ErrorCode.DEADLINE_EXCEEDED;
        end(timedOut ? recentFailures.explain(failure) : failure);
        return;
      }
      long pause = backoff.pauseNanos(attempts.get());
      if (nanosLeftToRetry(failure) <= pause) {
        end(recentFailures.explain(failure));
        return;
      }
      reply.calls(request).forEach(call -> listener.retried(Verbs.of(call), failure.code()));
      recentFailures.add(failure);
      reply.attemptFailed(failure);
      pause(pause);
    }

    /**
     * A write that the node keeps rejecting, for lack of room or a locked key, waits like one in a
     * queue.
     */
    private long nanosLeftToRetry(KvException failure) {
      long now = platform.clock().nanos();
      return request.isWrite()
              && (failure.code() == ErrorCode.OVERLOADED || failure.code() == ErrorCode.CONFLICT)
              && outcome == Outcome.NOT_APPLIED
          ? WriteWait.limitNanos(context.remainingNanos(startNanos)) - (now - startNanos)
          : context.remainingNanos(now);
    }

    private boolean shouldRetry(KvException failure) {
      return countedFailures < options.attempts()
          && (failure.code().isRetryable() || UnusableNodeException.hasAlternative(failure))
          && (repeatable || failure.outcome() == Outcome.NOT_APPLIED);
    }

    private void pause(long nanos) {
      AtomicBoolean fired = new AtomicBoolean();
      int stage = nextStage();
      Scheduler.Cancellable timer =
          platform
              .scheduler()
              .schedule(
                  () -> {
                    if (fired.compareAndSet(false, true)) {
                      attempt();
                    }
                  },
                  Duration.ofNanos(nanos));
      attach(
          stage,
          () -> {
            if (fired.compareAndSet(false, true)) {
              timer.cancel();
              end(
                  KvException.notApplied(
                      ErrorCode.CANCELLED, "the call was cancelled while waiting to be retried"));
            }
          });
    }

    private void end(KvException failure) {
      if (attempts.get() == 1 && outcome == failure.outcome()) {
        reply.failed(failure);
        return;
      }
      String message =
          "%s (attempt %s of this call)".formatted(failure.getMessage(), attempts.get());
      reply.failed(new KvException(failure.code(), outcome, message, failure));
    }
  }
}
