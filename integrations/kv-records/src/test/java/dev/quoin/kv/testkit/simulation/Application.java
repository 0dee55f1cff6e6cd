package dev.quoin.kv.testkit.simulation;

import dev.quoin.kv.Kv;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A simulated process with a record store, which can be paused and killed. These tests are in the
 * package of the simulation, whose faults are not public.
 */
final class Application implements AutoCloseable {
  static final String KEYSPACE = "shop";

  final SimulatedProcess process;
  final Kv kv;
  final RecordStore store;

  /** The requests that the client has sent. */
  final List<Request> requests = new ArrayList<>();

  private final VirtualCluster cluster;
  private final SplittableRandom random;

  Application(VirtualCluster cluster) {
    World world = cluster.world();
    this.cluster = cluster;
    this.random = world.random().split();
    this.process = new SimulatedProcess(world.time(), random.split(), world::defect);
    ClientTransport transport = recording(ClientTransport.class, world.network().client());
    this.kv = new SimulatedKv(cluster.builder(transport).failFast(false).build(), cluster);
    this.store =
        RecordStore.of(kv, KEYSPACE)
            .withPlatform(
                new Platform(process, process, random::nextLong, Platform.system().files()));
  }

  private <T> T recording(Class<T> type, Object target) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("call")) {
            requests.add((Request) arguments[1]);
          }
          Object result = method.invoke(target, arguments);
          return method.getName().equals("connect")
              ? ((CompletableFuture<?>) result)
                  .thenApply(connection -> recording(Connection.class, connection))
              : result;
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  static VirtualCluster startCluster(long seed, RouteRule rule) {
    VirtualCluster cluster = VirtualCluster.start(SimulationOptions.defaults().shards(2), seed);
    cluster.createKeyspace(KEYSPACE, "default", rule);
    return cluster;
  }

  /** Returns random faults of nodes and links, which cause failovers and lost responses. */
  static RandomFaults faults(VirtualCluster cluster) {
    List<RandomFaults.Fault> kinds =
        List.of(
            RandomFaults.Fault.KILL,
            RandomFaults.Fault.PAUSE,
            RandomFaults.Fault.ISOLATION,
            RandomFaults.Fault.CUT_CLIENTS);
    return new RandomFaults(
        cluster,
        new Mix(
            2,
            NodeLimits.TIGHT,
            MembershipChange.of(0),
            List.of(),
            0,
            0,
            0,
            0,
            kinds,
            2_000,
            RequestFaults.Plan.NONE,
            RequestFaults.Plan.NONE,
            Duration.ofSeconds(1),
            0,
            List.of()));
  }

  /**
   * Repeats a task on a thread of this process while a condition holds. Any failure is a violation.
   */
  void repeat(int maxPauseMillis, BooleanSupplier condition, Runnable task) {
    process.executeBlocking(
        () -> {
          while (condition.getAsBoolean()) {
            try {
              task.run();
            } catch (AssertionError e) {
              cluster.world().defect(e);
            }
            cluster.run(Duration.ofMillis(random.nextInt(1, maxPauseMillis)));
          }
        });
  }

  /** Kills the process. */
  @Override
  public void close() {
    process.end();
  }
}
