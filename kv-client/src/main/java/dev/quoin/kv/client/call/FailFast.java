package dev.quoin.kv.client.call;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Protects callers during an outage. Once a call has timed out because nothing could serve it,
 * calls with no longer a timeout fail at once. A call with a longer one still waits, so an
 * impatient caller cannot keep another from riding out a restart.
 *
 * <p>No caller waits for a trial: the pools reconnect and the router polls in the background.
 */
public final class FailFast implements Interceptor {
  /** The health of the nodes and shards. */
  public interface Targets {
    /** Returns the outages that together leave nothing to serve a request, or an empty list. */
    List<Outage> outagesOf(Request request);

    /** Returns a failure if every circuit breaker stays open beyond a deadline, otherwise null. */
    @Nullable KvException refusalUntil(long deadlineNanos);

    /** Counts a call that has failed at once in the circuit breaker of a lost node. */
    void recordRefusal();

    /** Looks for outages and for their end. Called after a timeout. */
    void probe();
  }

  private final Interceptor next;
  private final Targets targets;
  private final long longestPauseNanos;
  private final Clock clock;

  /** A retried call gives up as much as {@code longestPauseNanos} before its deadline. */
  public FailFast(Interceptor next, Targets targets, long longestPauseNanos, Clock clock) {
    this.next = next;
    this.targets = targets;
    this.longestPauseNanos = longestPauseNanos;
    this.clock = clock;
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    long timeoutNanos = context.remainingNanos(clock.nanos());
    List<Outage> outages = targets.outagesOf(request);
    KvException refusal =
        !outages.isEmpty() && outages.stream().allMatch(each -> each.hasOutlasted(timeoutNanos))
            ? refuse(outages.get(0))
            : targets.refusalUntil(context.deadlineNanos());
    if (refusal != null) {
      reply.failed(refusal);
      return Pending.ENDED;
    }
    return next.call(
        context,
        request,
        new ForwardingReply(reply) {
          @Override
          public void failed(KvException failure) {
            // A long poll may have spent its time waiting for changes.
            if (failure.code().isRetryable() && !request.type().isLongPoll()) {
              recordIfTimedOut(context, request, timeoutNanos);
            }
            super.failed(failure);
          }
        });
  }

  private KvException refuse(Outage outage) {
    targets.recordRefusal();
    return KvException.notApplied(
        ErrorCode.UNAVAILABLE,
        "an outage has outlasted the timeout, so calls fail at once until it ends: "
            + outage.cause.getMessage(),
        outage.cause);
  }

  private void recordIfTimedOut(RequestContext context, Request request, long timeoutNanos) {
    long now = clock.nanos();
    if (context.remainingNanos(now) > longestPauseNanos) {
      return;
    }
    targets.outagesOf(request).forEach(outage -> outage.recordTimeout(timeoutNanos, now));
    targets.probe();
  }
}
