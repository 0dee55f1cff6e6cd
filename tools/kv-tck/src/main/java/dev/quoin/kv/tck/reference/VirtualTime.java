package dev.quoin.kv.tck.reference;

import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.Comparator;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A clock and scheduler whose time advances only when the test asks for it. Tasks run on the thread
 * that advances the time, and random numbers come from a seed. Thread-safe.
 */
public final class VirtualTime implements Clock, Scheduler {
  private record Due(long nanos, long order, Runnable task) {}

  private final TreeSet<Due> queue =
      new TreeSet<>(Comparator.comparingLong(Due::nanos).thenComparingLong(Due::order));
  private final SplittableRandom random;
  private long now = 1_000;
  private long scheduled;

  /** Creates an instance without tasks, whose platform draws random numbers from {@code seed}. */
  public VirtualTime(long seed) {
    random = new SplittableRandom(seed);
  }

  /** Returns a platform with this clock, this scheduler and the real file system. */
  public Platform platform() {
    return new Platform(this, this, this::nextLong, Platform.system().files());
  }

  private synchronized long nextLong() {
    return random.nextLong();
  }

  @Override
  public synchronized long nanos() {
    return now;
  }

  @Override
  public long wallMillis() {
    return nanos() / 1_000_000;
  }

  @Override
  public void execute(Runnable task) {
    schedule(task, Duration.ZERO);
  }

  @Override
  public synchronized Cancellable schedule(Runnable task, Duration delay) {
    Due due = new Due(now + delay.toNanos(), scheduled++, task);
    queue.add(due);
    return () -> forget(due);
  }

  private synchronized void forget(Due due) {
    queue.remove(due);
  }

  /** Runs the tasks that are due now, including those that they schedule without a delay. */
  public void run() {
    advance(Duration.ZERO);
  }

  /** Advances the clock by {@code time}, running each task at the moment it becomes due. */
  public void advance(Duration time) {
    long end = nanos() + time.toNanos();
    for (Due due = next(end); due != null; due = next(end)) {
      due.task().run();
    }
  }

  /** Advances the clock to the next task and runs it. Returns false if no task is scheduled. */
  public boolean runNext() {
    Due due = next(Long.MAX_VALUE);
    if (due != null) {
      due.task().run();
    }
    return due != null;
  }

  /** Advances the clock and runs tasks until none is left. */
  public void runAll() {
    while (runNext()) {
      // runNext does the work
    }
  }

  private synchronized @Nullable Due next(long end) {
    Due first = queue.isEmpty() ? null : queue.first();
    if (first == null || first.nanos() > end) {
      now = end == Long.MAX_VALUE ? now : Math.max(now, end);
      return null;
    }
    now = Math.max(now, first.nanos());
    return queue.pollFirst();
  }

  /** Returns the number of scheduled tasks. */
  public synchronized int waiting() {
    return queue.size();
  }
}
