package dev.quoin.kv.simulation.workload;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.tck.history.History;
import dev.quoin.kv.tck.history.Operation;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Clients of {@link RandomCalls} on the default keyspace, and in some runs a {@link Watcher}. */
public final class PlainCalls implements Workload {
  private static final List<Bytes> KEYS =
      IntStream.range(0, 8).mapToObj(i -> Bytes.utf8("key-" + i)).toList();

  private final ClusterDriver cluster;
  private final Mix mix;
  private final List<Operation> observed = new ArrayList<>();
  private final List<RandomCalls> clients = new ArrayList<>();
  private @Nullable Watcher watcher;

  public PlainCalls(ClusterDriver cluster, Mix mix) {
    this.cluster = cluster;
    this.mix = mix;
  }

  /** Returns the environment of clients that report their calls to {@code observed}. */
  public static RandomCalls.Surroundings around(
      ClusterDriver cluster, Mix mix, Consumer<Operation> observed) {
    World world = cluster.world();
    return new RandomCalls.Surroundings(
        new SlowScheduler(world.time(), mix.slowdown()),
        world::tick,
        operation -> {
          world.trace().mix(31 * operation.beganNanos() + operation.key().hashCode());
          observed.accept(operation);
        },
        world::defect);
  }

  private record SlowScheduler(Scheduler delegate, int factor) implements Scheduler {
    @Override
    public void execute(Runnable task) {
      delegate.execute(task);
    }

    @Override
    public Cancellable schedule(Runnable task, Duration delay) {
      return delegate.schedule(task, delay.multipliedBy(factor));
    }
  }

  @Override
  public void begin() {
    World world = cluster.world();
    if (mix.has(Mix.Activity.WATCH)) {
      watcher =
          new Watcher(client().keyspace(Kv.DEFAULT_KEYSPACE), world::tick, world.random().split());
      cluster.thread("watcher", watcher);
    }
    RandomCalls.Surroundings around = around(cluster, mix, observed::add);
    for (int i = 0; i < mix.plainClients(); i++) {
      AsyncKeyspace keyspace =
          world.deadlines().checked(client().keyspace(Kv.DEFAULT_KEYSPACE).async());
      clients.add(new RandomCalls("c" + i, keyspace, KEYS, world.random().split(), around));
    }
    clients.forEach(RandomCalls::next);
  }

  private Kv client() {
    return mix.isOrdinary() ? mix.sharedClient(cluster.world().random()) : cluster.client();
  }

  @Override
  public void end() {
    clients.forEach(RandomCalls::end);
    cluster.until("the clients to stop", () -> clients.stream().allMatch(RandomCalls::hasEnded));
    if (watcher != null) {
      watcher.end();
    }
  }

  @Override
  public void check(Map<Bytes, Bytes> contents) {
    History history = new History();
    observed.forEach(history::add);
    history.check();
    if (watcher != null) {
      watcher.check(observed, contents);
    }
  }

  @Override
  public int calls() {
    return clients.stream().mapToInt(RandomCalls::calls).sum();
  }
}
