package dev.quoin.kv.transport.grpc;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The calls that a listener has taken and not seen the end of. Thread-safe. The common path is one
 * atomic operation; the lock is for those who wait for the end.
 */
final class InFlightCalls {
  private final AtomicLong calls = new AtomicLong();
  private final AtomicBoolean draining = new AtomicBoolean();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition none = lock.newCondition();

  /** Counts a call, or returns false where no more are taken. */
  boolean begin() {
    calls.incrementAndGet();
    if (draining.get()) {
      end();
      return false;
    }
    return true;
  }

  void end() {
    if (calls.decrementAndGet() == 0 && draining.get()) {
      lock.lock();
      try {
        none.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }

  /** Takes no more calls from now on; returns whether it did before. */
  boolean drain() {
    return draining.compareAndSet(false, true);
  }

  /** Waits until there are none; returns whether that came about in time. */
  boolean awaitNone(long nanos) {
    long left = nanos;
    boolean interrupted = false;
    lock.lock();
    try {
      while (calls.get() > 0 && left > 0) {
        try {
          left = none.awaitNanos(left);
        } catch (InterruptedException e) {
          interrupted = true;
          break;
        }
      }
      return calls.get() == 0;
    } finally {
      lock.unlock();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
