package dev.quoin.kv.consensus.raft.loop;

import java.util.PriorityQueue;

/**
 * A loop's scheduled tasks. Confined to the loop thread.
 *
 * <p>Periodic tasks can be aligned to a grid, so that the heartbeats of all groups fire in a few
 * turns and share network frames. Election timeouts must not be aligned, because small differences
 * between them decide elections.
 */
final class Timers {
  private record Timer(long nanos, long order, Runnable task) implements Comparable<Timer> {
    @Override
    public int compareTo(Timer other) {
      // Compare by subtraction, because nanosecond values may wrap around.
      long difference = nanos - other.nanos;
      return Long.signum(difference == 0 ? order - other.order : difference);
    }
  }

  private final PriorityQueue<Timer> waiting = new PriorityQueue<>();
  private final long origin;
  private final long gridNanos;
  private long scheduled;

  /** Creates timers whose grid has a point at {@code origin} and a spacing of {@code gridNanos}. */
  Timers(long origin, long gridNanos) {
    this.origin = origin;
    this.gridNanos = gridNanos;
  }

  void schedule(Runnable task, long now, long delayNanos) {
    add(task, now + Math.max(0, delayNanos));
  }

  /** Runs a task once, at the grid point nearest to the end of the delay. */
  void scheduleAligned(Runnable task, long now, long delayNanos) {
    long due = now + Math.max(0, delayNanos) - origin;
    add(task, origin + (due + gridNanos / 2) / gridNanos * gridNanos);
  }

  /**
   * Runs a task once, at the first grid point after {@code now} whose number is a multiple of
   * {@code stride}.
   */
  void scheduleAtNextPoint(Runnable task, long now, int stride) {
    long period = gridNanos * stride;
    add(task, origin + ((now - origin) / period + 1) * period);
  }

  private void add(Runnable task, long due) {
    waiting.add(new Timer(due, scheduled++, task));
  }

  /** Runs the tasks that are due at {@code now}, and returns whether there were any. */
  boolean runDue(long now) {
    boolean ran = false;
    for (Timer first = waiting.peek();
        first != null && first.nanos - now <= 0;
        first = waiting.peek()) {
      waiting.remove();
      first.task.run();
      ran = true;
    }
    return ran;
  }

  /** Returns the nanoseconds until the next task is due: 0 if overdue, Long.MAX_VALUE if none. */
  long nanosUntilNext(long now) {
    Timer first = waiting.peek();
    return first == null ? Long.MAX_VALUE : Math.max(0, first.nanos - now);
  }
}
