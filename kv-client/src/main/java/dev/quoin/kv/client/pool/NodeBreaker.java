package dev.quoin.kv.client.pool;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.BreakerOptions;
import dev.quoin.kv.client.BreakerState;
import dev.quoin.kv.client.ClientListener;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.Endpoint;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.SlidingWindowType;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The circuit breaker of one node. It judges the node, never a request: every response is a
 * success, and only silence is a failure. {@link Pool#unanswered} decides what is silence.
 * Thread-safe.
 *
 * <p>A half-open breaker has no permits that a slow call could hold. Any responses close it,
 * including those to the pool's pings, and one failure opens it again.
 *
 * <p>State changes are detected by polling, because registering an event listener makes
 * Resilience4j allocate an event for every call. This class times the open state itself, because
 * Resilience4j 2.2, which Spring Cloud selects, cannot be configured with the platform's clock.
 */
final class NodeBreaker {
  private static final Duration NEVER = Duration.ofDays(365);

  private final Endpoint endpoint;
  private final Clock clock;
  private final long openForNanos;
  private final ClientListener listener;
  private final CircuitBreaker breaker;
  private volatile BreakerState state = BreakerState.CLOSED;
  private volatile @Nullable KvException lastFailure;
  private volatile long openedNanos;

  NodeBreaker(Endpoint endpoint, BreakerOptions options, Clock clock, ClientListener listener) {
    this.endpoint = endpoint;
    this.clock = clock;
    this.openForNanos = Arguments.nanos(options.openFor());
    this.listener = listener;
    CircuitBreakerConfig config =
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
    this.breaker = CircuitBreaker.of(endpoint.toString(), config);
  }

  BreakerState state() {
    return state;
  }

  /** Returns whether the breaker is open and not yet ready for probes. */
  boolean isRejecting() {
    return state == BreakerState.OPEN && clock.nanos() - openedNanos <= openForNanos;
  }

  /** Returns the state, after moving to half-open if the breaker has been open for long enough. */
  BreakerState advance() {
    if (state == BreakerState.OPEN && !isRejecting()) {
      synchronized (this) {
        if (state == BreakerState.OPEN && !isRejecting()) {
          breaker.transitionToHalfOpenState();
          publishState();
        }
      }
    }
    return state;
  }

  /** Records a response. Reports no duration, because the breaker never treats a call as slow. */
  void recordResponse() {
    breaker.onSuccess(0, TimeUnit.NANOSECONDS);
    if (stateOf(breaker) != state) {
      onChangeByResponse();
    }
  }

  private synchronized void onChangeByResponse() {
    // Resilience4j also opens on a success that completes the minimum number of results.
    if (state == BreakerState.CLOSED && stateOf(breaker) == BreakerState.OPEN) {
      breaker.transitionToClosedState();
    }
    publishState();
  }

  /** Records a failure that the node's silence caused. */
  synchronized void recordSilence(KvException failure) {
    lastFailure = failure;
    if (state == BreakerState.HALF_OPEN) {
      breaker.transitionToOpenState();
    } else {
      breaker.onError(0, TimeUnit.NANOSECONDS, failure);
    }
    publishState();
  }

  /** Returns the failure for a call that the breaker rejects, with the last cause. */
  KvException refusal() {
    String message = "the circuit breaker for " + endpoint + " is open after repeated failures";
    KvException last = lastFailure;
    return last == null
        ? KvException.notApplied(ErrorCode.UNAVAILABLE, message)
        : KvException.notApplied(
            ErrorCode.UNAVAILABLE, message + "; last failure: " + last.getMessage(), last);
  }

  private synchronized void publishState() {
    BreakerState now = stateOf(breaker);
    if (now == state) {
      return;
    }
    if (now == BreakerState.OPEN) {
      openedNanos = clock.nanos();
    }
    state = now;
    listener.breakerChanged(endpoint, now);
  }

  private static BreakerState stateOf(CircuitBreaker breaker) {
    return switch (breaker.getState()) {
      case OPEN, FORCED_OPEN -> BreakerState.OPEN;
      case HALF_OPEN -> BreakerState.HALF_OPEN;
      case CLOSED, DISABLED, METRICS_ONLY -> BreakerState.CLOSED;
    };
  }
}
