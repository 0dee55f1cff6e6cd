package dev.quoin.kv.transport.grpc.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Counts a listener's in-flight calls so that it can drain them. Thread-safe. Counting is a single
 * atomic operation; the lock is used only while draining.
 */
final class InFlightCalls {
  private final AtomicLong calls = new AtomicLong();
  private final AtomicBoolean draining = new AtomicBoolean();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition none = lock.newCondition();

  /** Returns the failure of a call that arrives while the listener is draining. */
  static KvException shuttingDown() {
    return KvException.notApplied(
        ErrorCode.UNAVAILABLE, "the node is shutting down and is not accepting new calls");
  }

  boolean isDraining() {
    return draining.get();
  }

  /** Counts a new call, or returns false if the listener is draining. */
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

  /** Starts rejecting new calls. Returns false if draining had already started. */
  boolean drain() {
    return draining.compareAndSet(false, true);
  }

  /** Waits until no call is in flight. Returns false on a timeout or an interrupt. */
  boolean awaitNone(long nanos) {
    long left = nanos;
    lock.lock();
    try {
      while (calls.get() > 0 && left > 0) {
        left = none.awaitNanos(left);
      }
      return calls.get() == 0;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return calls.get() == 0;
    } finally {
      lock.unlock();
    }
  }
}
