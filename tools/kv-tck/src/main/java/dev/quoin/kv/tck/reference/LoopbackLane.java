package dev.quoin.kv.tck.reference;

import dev.quoin.kv.spi.runtime.Scheduler;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** One direction of a connection: a serial executor on top of the scheduler. Thread-safe. */
final class LoopbackLane {
  private final Scheduler scheduler;
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private boolean running;

  LoopbackLane(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Runs a task after all earlier ones. The task must not throw. */
  void execute(Runnable task) {
    synchronized (tasks) {
      tasks.add(task);
      if (running) {
        return;
      }
      running = true;
    }
    scheduler.execute(this::run);
  }

  private void run() {
    for (Runnable task = next(); task != null; task = next()) {
      task.run();
    }
  }

  private @Nullable Runnable next() {
    synchronized (tasks) {
      Runnable task = tasks.poll();
      running = task != null;
      return task;
    }
  }
}
