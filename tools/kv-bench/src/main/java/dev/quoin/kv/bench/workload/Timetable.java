package dev.quoin.kv.bench.workload;

import java.util.concurrent.locks.LockSupport;

/**
 * The clock of a {@link Mix}, which runs only during its turns, and the times at which its calls
 * are due. A thread that has fallen behind makes its calls without a pause until it has caught up.
 */
final class Timetable {
  /** A thread wakes up to about this late, which would count as the store's latency. */
  private static final long WAKING_NANOS = 150_000;

  private final double rate;
  private long origin;

  /** The latest time at which a thread was ahead of its next call. */
  private volatile long lastOnTime;

  /** Creates a timetable for {@code rate} calls per second, or for no fixed rate if that is 0. */
  Timetable(double rate) {
    this.rate = rate;
  }

  /** Sets the clock. The threads that read it must be started afterwards. */
  void setElapsed(long nanos) {
    origin = System.nanoTime() - nanos;
  }

  /** Converts a value of {@link System#nanoTime} to the time since the workload began. */
  long elapsed(long nanoTime) {
    return nanoTime - origin;
  }

  /** Waits until a call is due. */
  void await(long call) {
    if (rate > 0) {
      long due = origin + due(call);
      for (long left; (left = due - System.nanoTime()) > 0; ) {
        lastOnTime = due - origin;
        if (left > WAKING_NANOS) {
          LockSupport.parkNanos(left - WAKING_NANOS);
        } else {
          yieldTheCore();
        }
      }
    }
  }

  @SuppressWarnings("ThreadPriorityCheck") // A plain spin would starve the store's own threads.
  private static void yieldTheCore() {
    Thread.yield();
  }

  /** Returns the latency of a call: from when it was due, or without a rate from when it began. */
  long latency(long call, long began, long ended) {
    return rate > 0 ? elapsed(ended) - due(call) : ended - began;
  }

  /** Returns whether any call that was due after the given time began on time. */
  boolean wasOnTimeAfter(long elapsedNanos) {
    return lastOnTime >= elapsedNanos;
  }

  private long due(long call) {
    return (long) ((double) call * 1e9 / rate);
  }
}
