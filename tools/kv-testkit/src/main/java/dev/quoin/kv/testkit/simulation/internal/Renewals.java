package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.Kv;
import dev.quoin.kv.Lease;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;

/** Runs the background work of a lease until it is stopped. The lease then runs out. */
public final class Renewals extends ForwardingScheduler {
  private final Scheduler time;
  private final Kv client;
  private boolean isStopped;

  public Renewals(ClusterDriver cluster, Kv client) {
    super(ClusterDriver.platformOf(client).scheduler());
    this.time = cluster.world().time();
    this.client = client;
  }

  /** Starts a lease of the client that depends on these renewals. */
  public Lease lease(Duration length) {
    return Leases.begin(
        client,
        ClusterDriver.storeOf(client),
        ClusterDriver.platformOf(client).withScheduler(this),
        length);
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
