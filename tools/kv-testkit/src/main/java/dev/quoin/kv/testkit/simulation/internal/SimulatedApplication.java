package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * The process of an application or a client. Unlike in a node's, the thread that drives the
 * simulation may wait in it too, and then runs the simulation until its wait is over.
 */
final class SimulatedApplication extends ForwardingScheduler {
  private final ClusterDriver cluster;
  private final SimulatedProcess process;
  private final SplittableRandom random;

  private SimulatedApplication(
      ClusterDriver cluster, SimulatedProcess process, SplittableRandom random) {
    super(process);
    this.cluster = cluster;
    this.process = process;
    this.random = random;
  }

  static SimulatedApplication start(ClusterDriver cluster) {
    World world = cluster.world();
    SplittableRandom random = world.random().split();
    SimulatedProcess process = new SimulatedProcess(world.time(), random.split(), world::defect);
    process.setSkew(0);
    return new SimulatedApplication(cluster, process, random);
  }

  /** Returns a platform whose monotonic clock drifts, like that of a node. */
  Platform platform() {
    return new Platform(process, this, random::nextLong, Platform.system().files());
  }

  /** Returns a platform on the clock of the network, which takes a call's deadline as it is. */
  Platform clientPlatform() {
    return platform()
        .withClock(
            new Clock() {
              @Override
              public long nanos() {
                return cluster.world().time().nanos();
              }

              @Override
              public long wallMillis() {
                return process.wallMillis();
              }
            });
  }

  @Override
  public void await(CompletableFuture<?> future) throws InterruptedException {
    if (SimulatedThread.current() == null) {
      cluster.until("a wait of the application to end", future::isDone);
    } else {
      process.await(future);
    }
  }

  @Override
  public boolean awaitNanos(CompletableFuture<?> future, long nanos) {
    if (future.isDone()) {
      return true;
    }
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    var _ = future.whenComplete((_, _) -> over.complete(true));
    // A wait without a limit would overflow the time of its end.
    Duration time = Duration.ofNanos(Math.clamp(nanos, 0, Long.MAX_VALUE / 4));
    Cancellable timer = cluster.world().time().schedule(() -> over.complete(false), time);
    try {
      return cluster.await(over);
    } finally {
      timer.cancel();
    }
  }

  void end() {
    process.end();
  }
}
