package dev.quoin.kv.tck.reference;

import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A scheduler that runs its tasks only when the test calls {@link #runAll}. Thread-safe. */
public final class ManualScheduler implements Scheduler {
  private final List<Runnable> due = new ArrayList<>();

  /** Creates a scheduler without tasks. */
  public ManualScheduler() {}

  @Override
  public synchronized void execute(Runnable task) {
    due.add(task);
  }

  @Override
  public synchronized Cancellable schedule(Runnable task, Duration delay) {
    due.add(task);
    return () -> cancel(task);
  }

  private synchronized void cancel(Runnable task) {
    due.remove(task);
  }

  /** Runs the tasks scheduled so far on the calling thread, ignoring their delays. */
  public void runAll() {
    List<Runnable> now;
    synchronized (this) {
      now = List.copyOf(due);
      due.clear();
    }
    now.forEach(Runnable::run);
  }

  /** Returns how many tasks are scheduled. */
  public synchronized int size() {
    return due.size();
  }
}
