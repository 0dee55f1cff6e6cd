package dev.quoin.kv.client.pool;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.BreakerOptions;
import dev.quoin.kv.client.BreakerState;
import dev.quoin.kv.client.ClientListener;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.Endpoint;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.SlidingWindowType;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The circuit breaker of one node. An {@code OVERLOADED} response is neither a success nor a
 * failure and is counted separately.
 *
 * <p>State changes are detected by polling, because registering an event listener makes
 * Resilience4j allocate an event for every call.
 *
 * <p>Resilience4j attributes a result to the breaker's current state, not to the state in which the
 * call started. So each time the breaker opens, it is replaced by a new instance. Earlier calls
 * report to the discarded instance, and only the probes decide whether the new one closes.
 *
 * <p>This class times the open state itself, because Resilience4j 2.2, which Spring Cloud selects,
 * cannot be configured with the platform's clock.
 */
final class NodeBreaker {
  private static final Duration NEVER = Duration.ofDays(365);

  /** How long other nodes are preferred after this node was overloaded. */
  private static final long AVOID_AFTER_OVERLOAD_NANOS = 200_000_000;

  /** How long to prefer other nodes after a failure, as this one may be partitioned. */
  private static final long AVOID_AFTER_FAILURE_NANOS = 2_000_000_000;

  private final Endpoint endpoint;
  private final Clock clock;
  private final long openForNanos;
  private final ClientListener listener;
  private final CircuitBreakerConfig config;
  private final AtomicLong overloads = new AtomicLong();
  private volatile CircuitBreaker current;
  private volatile BreakerState reportedState = BreakerState.CLOSED;
  private volatile @Nullable KvException lastFailure;
  private volatile long openedNanos;
  private volatile boolean avoided;
  private volatile long avoidedUntilNanos;

  NodeBreaker(Endpoint endpoint, BreakerOptions options, Clock clock, ClientListener listener) {
    this.endpoint = endpoint;
    this.clock = clock;
    this.openForNanos = Arguments.nanos(options.openFor());
    this.listener = listener;
    this.config =
        CircuitBreakerConfig.custom()
            // Not the lock-free window, which links a new node for each call. Once one node is in
            // the old generation, every later one survives, and the application's GC pauses grow.
            .slidingWindow(options.window(), options.minimumCalls(), SlidingWindowType.COUNT_BASED)
            .failureRateThreshold(options.failurePercent())
            .slowCallDurationThreshold(NEVER)
            .waitDurationInOpenState(NEVER)
            .permittedNumberOfCallsInHalfOpenState(options.probes())
            .writableStackTraceEnabled(false)
            .build();
    this.current = CircuitBreaker.of(endpoint.toString(), config);
  }

  /** Returns whether a call may proceed. If so, wrap its reply with {@link #recording}. */
  boolean tryEnter() {
    if (reportedState == BreakerState.OPEN) {
      allowProbesIfDue();
    }
    boolean permitted = current.tryAcquirePermission();
    checkState();
    return permitted;
  }

  private synchronized void allowProbesIfDue() {
    if (reportedState == BreakerState.OPEN && clock.nanos() - openedNanos > openForNanos) {
      current.transitionToHalfOpenState();
      onStateChange();
    }
  }

  /** Returns the failure for a call that the open breaker rejects, with the last cause. */
  KvException refusal() {
    String message = "the circuit breaker for " + endpoint + " is open after repeated failures";
    KvException last = lastFailure;
    return last == null
        ? KvException.notApplied(ErrorCode.UNAVAILABLE, message)
        : KvException.notApplied(
            ErrorCode.UNAVAILABLE, message + "; last failure: " + last.getMessage(), last);
  }

  /** Returns a reply that records the call's result in the breaker and then forwards it. */
  Reply recording(Reply reply) {
    return new RecordingReply(reply, current);
  }

  /**
   * Returns a callback that records the failure of a connection attempt or ping that starts now.
   * Only calls count as successes.
   */
  Consumer<KvException> failureRecorder() {
    CircuitBreaker breaker = current;
    return failure -> failed(breaker, failure);
  }

  /** Reports no duration, because the breaker never treats a call as slow. */
  private static void succeeded(CircuitBreaker breaker) {
    breaker.onSuccess(0, TimeUnit.NANOSECONDS);
  }

  private void failed(CircuitBreaker breaker, KvException failure) {
    lastFailure = failure;
    breaker.onError(0, TimeUnit.NANOSECONDS, failure);
    checkState();
  }

  BreakerState state() {
    checkState();
    return reportedState;
  }

  /** Returns whether the breaker is open and not yet ready for probes. */
  boolean isRejecting() {
    return state() == BreakerState.OPEN && clock.nanos() - openedNanos <= openForNanos;
  }

  long overloads() {
    return overloads.get();
  }

  /** Returns whether other nodes should be preferred for now. */
  boolean isAvoided() {
    return avoided && clock.nanos() - avoidedUntilNanos < 0;
  }

  private void avoid(long nanos) {
    avoidedUntilNanos = clock.nanos() + nanos;
    avoided = true;
  }

  private void checkState() {
    if (stateOf(current) != reportedState) {
      onStateChange();
    }
  }

  private synchronized void onStateChange() {
    BreakerState now = stateOf(current);
    if (now == reportedState) {
      return;
    }
    if (now == BreakerState.OPEN) {
      CircuitBreaker next = CircuitBreaker.of(endpoint.toString(), config);
      next.transitionToOpenState();
      openedNanos = clock.nanos();
      current = next;
    }
    reportedState = now;
    listener.breakerChanged(endpoint, now);
  }

  private static BreakerState stateOf(CircuitBreaker breaker) {
    return switch (breaker.getState()) {
      case OPEN, FORCED_OPEN -> BreakerState.OPEN;
      case HALF_OPEN -> BreakerState.HALF_OPEN;
      case CLOSED, DISABLED, METRICS_ONLY -> BreakerState.CLOSED;
    };
  }

  private final class RecordingReply implements Reply {
    private final Reply reply;
    private final CircuitBreaker breaker;
    private volatile boolean sent;

    RecordingReply(Reply reply, CircuitBreaker breaker) {
      this.reply = reply;
      this.breaker = breaker;
    }

    @Override
    public void sent() {
      sent = true;
    }

    @Override
    public void answered(Response response) {
      succeeded(breaker);
      checkState();
      reply.answered(response);
    }

    @Override
    public void failed(KvException failure) {
      recordFailure(failure);
      checkState();
      reply.failed(failure);
    }

    private void recordFailure(KvException failure) {
      if (!sent) {
        breaker.releasePermission();
        return;
      }
      switch (failure.code()) {
        case UNAVAILABLE, DEADLINE_EXCEEDED -> {
          avoid(AVOID_AFTER_FAILURE_NANOS);
          NodeBreaker.this.failed(breaker, failure);
        }
        case OVERLOADED -> {
          avoid(AVOID_AFTER_OVERLOAD_NANOS);
          overloads.incrementAndGet();
          breaker.releasePermission();
        }
        case CLOSED, CANCELLED -> breaker.releasePermission();
        default -> succeeded(breaker);
      }
    }
  }
}
