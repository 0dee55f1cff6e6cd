package dev.quoin.kv.transport.grpc.channel;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A task that runs on an event loop once for any number of requests made before it starts. This is
 * how calls come to share a message without a timer. Thread-safe.
 */
public final class LoopTask {
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final Executor loop;
  private final Runnable run;

  public LoopTask(Executor loop, Runnable task) {
    this.loop = loop;
    this.run =
        () -> {
          scheduled.set(false);
          task.run();
        };
  }

  public void schedule() {
    if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
      try {
        loop.execute(run);
      } catch (RejectedExecutionException e) {
        // The loop has stopped, which closes its connections and fails their calls.
      }
    }
  }
}
