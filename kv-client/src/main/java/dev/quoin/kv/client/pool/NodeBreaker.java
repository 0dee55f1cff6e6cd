package dev.quoin.kv.client.pool;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.BreakerState;
import dev.quoin.kv.client.ClientListener;
import dev.quoin.kv.client.call.Outage;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.Endpoint;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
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
 * Resilience4j allocate an event for every call. This class times the open state itself, because a
 * call must know whether that ends before its deadline, and Resilience4j does not say when it ends.
 */
final class NodeBreaker {

  private final Endpoint endpoint;
  private final Clock clock;
  private final long openForNanos;
  private final ClientListener listener;
  private final Breakers breakers;
  private final CircuitBreaker breaker;
  private final Reachability reachability;
  private volatile BreakerState state = BreakerState.CLOSED;
  private volatile @Nullable KvException lastFailure;
  private volatile long openedNanos;

  NodeBreaker(Endpoint endpoint, Breakers breakers, Clock clock, ClientListener listener) {
    this.endpoint = endpoint;
    this.clock = clock;
    this.openForNanos = Arguments.nanos(breakers.options.openFor());
    this.listener = listener;
    this.breakers = breakers;
    this.breaker = breakers.create(endpoint);
    this.reachability = new Reachability(breakers.client(), endpoint);
  }

  /** Returns the state, which the application may have changed through its registry. */
  BreakerState state() {
    if (stateOf(breaker) != state) {
      publishState();
    }
    return state;
  }

  /** Returns the node's outage, or null unless it is lost. */
  @Nullable Outage outage() {
    return reachability.outage();
  }

  /** Returns whether the breaker is open and not yet ready for probes. */
  boolean isRejecting() {
    return state() == BreakerState.OPEN && isRejectingAt(clock.nanos());
  }

  /** Returns whether the breaker is open, and will not be ready for probes at a time. */
  boolean isRejectingAt(long nanos) {
    return state() == BreakerState.OPEN
        && (nanos - openedNanos <= openForNanos
            || breaker.getState() == CircuitBreaker.State.FORCED_OPEN);
  }

  /** Returns the state, after moving to half-open if the breaker has been open for long enough. */
  BreakerState advance() {
    if (state() == BreakerState.OPEN && !isRejecting()) {
      synchronized (this) {
        if (!isRejecting() && breaker.getState() == CircuitBreaker.State.OPEN) {
          breaker.transitionToHalfOpenState();
          publishState();
        }
      }
    }
    return state;
  }

  void close() {
    breakers.remove(breaker);
  }

  /** Ends the outage of the node. */
  void recordReached() {
    reachability.recordResponse();
  }

  /** Records a response. Reports no duration, because the breaker never treats a call as slow. */
  void recordResponse() {
    BreakerState before = state();
    breaker.onSuccess(0, TimeUnit.NANOSECONDS);
    if (stateOf(breaker) != before) {
      onChangeByResponse();
    }
  }

  private synchronized void onChangeByResponse() {
    // Resilience4j also opens on a success that completes the minimum number of results.
    if (state == BreakerState.CLOSED && breaker.getState() == CircuitBreaker.State.OPEN) {
      breaker.transitionToClosedState();
    }
    publishState();
  }

  /** Records that the node has no connection left, and for how long it has been silent. */
  void recordLoss(KvException failure, long silentNanos) {
    reachability.recordSilence(clock.nanos() - silentNanos, failure);
    recordSilence(failure);
  }

  /** Counts a call that was not even tried if the node is lost, so that the breaker shows it. */
  void recordRefusal() {
    KvException last = lastFailure;
    if (outage() != null && last != null && state() == BreakerState.CLOSED) {
      recordSilence(last);
    } else {
      countRejection();
    }
  }

  /** Lets Resilience4j count and publish a call that an open breaker rejects. */
  private void countRejection() {
    if (state == BreakerState.OPEN) {
      var _ = breaker.tryAcquirePermission();
    }
  }

  /** Records a failure that the node's silence caused. */
  synchronized void recordSilence(KvException failure) {
    lastFailure = failure;
    if (state() == BreakerState.HALF_OPEN) {
      breaker.transitionToOpenState();
    } else {
      breaker.onError(0, TimeUnit.NANOSECONDS, failure);
    }
    publishState();
  }

  /** Returns the failure for a call that the breaker rejects, with the last cause. */
  KvException refusal() {
    countRejection();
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
