package dev.quoin.kv.testkit.simulation;

import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;

/** Runs the background work of a lease until it is stopped. The lease then runs out. */
final class Renewals implements Scheduler {
  private final Scheduler time;
  private boolean isStopped;

  Renewals(ClusterDriver cluster) {
    this.time = cluster.world().time();
  }

  void stop() {
    isStopped = true;
  }

  @Override
  public void execute(Runnable task) {
    var unused = schedule(task, Duration.ZERO);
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
