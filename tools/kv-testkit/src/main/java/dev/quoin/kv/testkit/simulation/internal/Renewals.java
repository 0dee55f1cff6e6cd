package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;

/** Runs the background work of a lease until it is stopped. The lease then runs out. */
public final class Renewals implements Scheduler {
  private final Scheduler time;
  private boolean isStopped;

  public Renewals(ClusterDriver cluster) {
    this.time = cluster.world().time();
  }

  public void stop() {
    isStopped = true;
  }

  @Override
  public void execute(Runnable task) {
    var _ = schedule(task, Duration.ZERO);
  }

  @Override
  public Cancellable schedule(Runnable task, Duration delay) {
    return time.schedule(
        () -> {
          if (!isStopped) {
            task.run();
          }
        },
        delay);
  }
}
