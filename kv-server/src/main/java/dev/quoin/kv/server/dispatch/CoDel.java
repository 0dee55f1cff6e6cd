package dev.quoin.kv.server.dispatch;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * How long a request may wait before it is carried out. Callers who wait for their answers never
 * have more waiting than they are: a queue that has room for all of them is a burst, or a loop that
 * is closed, and turning them away helps nobody. So a request may wait as long as the interval.
 * When one has to be turned away all the same, for having waited even longer or for lack of room,
 * then more comes than can be done. Now a queue only adds the same wait to everybody, and a request
 * may wait as long as the target only; until within an interval but few had to be turned away.
 *
 * <p>After Nichols and Jacobson, "Controlling Queue Delay" (2012), and Maurer, "Fail at Scale"
 * (2015), who take a queue that has not been empty for an interval for overload: under closed loops
 * it never is. Thread-safe; races cost a decision that is a little late.
 */
final class CoDel {
  /** One in so many is few. */
  private static final int FEW = 8;

  private final long targetNanos;
  private final long intervalNanos;
  private final AtomicInteger decided = new AtomicInteger();
  private final AtomicInteger turnedAway = new AtomicInteger();
  private volatile boolean overloaded;
  private volatile long sinceNanos;

  CoDel(long targetNanos, long intervalNanos) {
    this.targetNanos = targetNanos;
    this.intervalNanos = Math.max(targetNanos, intervalNanos);
  }

  /** Returns whether a request that has waited so long until now is still to be carried out. */
  boolean isWorthwhile(long waitedNanos, long nowNanos) {
    if (!overloaded) {
      // Nothing is written here: every request comes by.
      if (waitedNanos <= intervalNanos) {
        return true;
      }
      turnAway(nowNanos);
      return false;
    }
    if (waitedNanos <= targetNanos) {
      decided(nowNanos);
      return true;
    }
    turnAway(nowNanos);
    return false;
  }

  /** Is told that a request is turned away for lack of room. */
  void turnAway(long nowNanos) {
    turnedAway.incrementAndGet();
    if (overloaded) {
      decided(nowNanos);
    } else {
      begin(nowNanos);
    }
  }

  private void decided(long nowNanos) {
    decided.incrementAndGet();
    if (nowNanos - sinceNanos > intervalNanos) {
      look(nowNanos);
    }
  }

  private synchronized void begin(long nowNanos) {
    if (!overloaded) {
      decided.set(0);
      turnedAway.set(0);
      sinceNanos = nowNanos;
      overloaded = true;
    }
  }

  private synchronized void look(long nowNanos) {
    long took = nowNanos - sinceNanos;
    if (overloaded && took > intervalNanos) {
      boolean few = turnedAway.getAndSet(0) <= decided.getAndSet(0) / FEW;
      boolean quiet = took > 2 * intervalNanos;
      overloaded = !few && !quiet;
      sinceNanos = nowNanos;
    }
  }
}
