package dev.quoin.kv.server.dispatch;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sheds load by limiting how long a request may be queued.
 *
 * <p>Normally a request may wait for up to the <i>interval</i>. Clients that wait for their
 * responses cannot queue more requests than there are clients, so a queue that holds them all is a
 * burst or a closed loop, and rejecting requests would not help. Once a request is rejected anyway,
 * because it waited longer or found no room, the node is overloaded. A queue then only adds
 * latency, so a request may wait only for the <i>target</i>. The overload ends after an interval
 * with few rejections.
 *
 * <p>Based on Nichols and Jacobson, "Controlling Queue Delay" (2012), and Maurer, "Fail at Scale"
 * (2015). They detect overload when the queue has not been empty for an interval, but under
 * closed-loop load it is never empty. Thread-safe; a race only delays a state change slightly.
 */
final class CoDel {
  /** The overload ends when at most one in this many requests is rejected. */
  private static final int RECOVERY_RATIO = 8;

  private final long targetNanos;
  private final long intervalNanos;
  private final AtomicInteger decided = new AtomicInteger();
  private final AtomicInteger rejected = new AtomicInteger();
  private volatile boolean overloaded;
  private volatile long sinceNanos;

  CoDel(long targetNanos, long intervalNanos) {
    this.targetNanos = targetNanos;
    this.intervalNanos = Math.max(targetNanos, intervalNanos);
  }

  /** Returns whether a request that has been queued for {@code waitedNanos} should still run. */
  boolean shouldRun(long waitedNanos, long nowNanos) {
    boolean isOverloaded = overloaded;
    if (waitedNanos > (isOverloaded ? targetNanos : intervalNanos)) {
      recordRejection(nowNanos);
      return false;
    }
    // Unless the node is overloaded, a request that runs writes no shared state.
    if (isOverloaded) {
      decided(nowNanos);
    }
    return true;
  }

  void recordRejection(long nowNanos) {
    rejected.incrementAndGet();
    if (overloaded) {
      decided(nowNanos);
    } else {
      enterOverload(nowNanos);
    }
  }

  private void decided(long nowNanos) {
    decided.incrementAndGet();
    if (nowNanos - sinceNanos > intervalNanos) {
      reevaluate(nowNanos);
    }
  }

  private synchronized void enterOverload(long nowNanos) {
    if (!overloaded) {
      decided.set(0);
      rejected.set(0);
      sinceNanos = nowNanos;
      overloaded = true;
    }
  }

  private synchronized void reevaluate(long nowNanos) {
    long took = nowNanos - sinceNanos;
    if (overloaded && took > intervalNanos) {
      boolean few = rejected.getAndSet(0) <= decided.getAndSet(0) / RECOVERY_RATIO;
      boolean quiet = took > 2 * intervalNanos;
      overloaded = !few && !quiet;
      sinceNanos = nowNanos;
    }
  }
}
