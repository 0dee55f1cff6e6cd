package dev.quoin.kv.resp.testing;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;

/** An executor that queues tasks until the test runs them. Not thread-safe. */
public final class ManualExecutor implements Executor {
  private final Deque<Runnable> queued = new ArrayDeque<>();

  @Override
  public void execute(Runnable task) {
    queued.add(task);
  }

  public int queued() {
    return queued.size();
  }

  /** Runs the oldest task. */
  public void runOne() {
    queued.remove().run();
  }
}
