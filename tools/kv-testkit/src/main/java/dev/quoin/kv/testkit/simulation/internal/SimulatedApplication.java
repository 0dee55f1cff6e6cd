package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * The process behind {@link ClusterDriver#platform}. Unlike in a node's, the thread that drives the
 * simulation may wait in it too.
 */
final class SimulatedApplication implements Scheduler {
  final Platform platform;
  private final ClusterDriver cluster;
  private final SimulatedProcess process;

  SimulatedApplication(ClusterDriver cluster) {
    World world = cluster.world();
    SplittableRandom random = world.random().split();
    this.cluster = cluster;
    this.process = new SimulatedProcess(world.time(), random.split(), world::defect);
    process.setSkew(0);
    this.platform = new Platform(process, this, random::nextLong, Platform.system().files());
  }

  @Override
  public void execute(Runnable task) {
    process.execute(task);
  }

  @Override
  public Cancellable schedule(Runnable task, Duration delay) {
    return process.schedule(task, delay);
  }

  @Override
  public void executeBlocking(Runnable task) {
    process.executeBlocking(task);
  }

  @Override
  public void await(CompletableFuture<?> future) throws InterruptedException {
    if (SimulatedThread.current() == null) {
      cluster.until("a wait of the application to end", future::isDone);
    } else {
      process.await(future);
    }
  }

  void end() {
    process.end();
  }
}
