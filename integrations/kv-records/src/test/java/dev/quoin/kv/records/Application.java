package dev.quoin.kv.records;

import dev.quoin.kv.Kv;
import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** A simulated process with a record store, which can be paused and killed. */
final class Application implements AutoCloseable {
  static final String KEYSPACE = "shop";

  final Testbed.ClientProcess process;
  final Kv kv;
  final RecordStore store;

  /** The requests that the client has sent. */
  final List<Request> requests = new ArrayList<>();

  private final Testbed cluster;
  private final SplittableRandom random;

  Application(Testbed cluster) {
    this.cluster = cluster;
    this.process = cluster.startProcess(transport -> recording(ClientTransport.class, transport));
    this.random = cluster.newRandom();
    this.kv = process.kv();
    this.store = RecordStore.of(kv, KEYSPACE).withPlatform(process.platform());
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

  static Testbed startCluster(long seed, RouteRule rule) {
    Testbed cluster = Testbed.start(SimulationOptions.defaults().shards(2), seed);
    cluster.createKeyspace(KEYSPACE, rule);
    return cluster;
  }

  /** Starts the cluster of a search. */
  static Testbed startCluster(long seed, RouteRule rule, Trouble trouble) {
    if (trouble != Trouble.ROUTINE_EVENTS) {
      return startCluster(seed, rule);
    }
    Testbed cluster = Testbed.startForRoutineEvents(seed);
    cluster.createKeyspace(KEYSPACE, rule);
    return cluster;
  }

  /**
   * Repeats a task on a thread of this process while a condition holds. Any failure is a violation.
   */
  void repeat(int maxPauseMillis, BooleanSupplier condition, Runnable task) {
    process.executeBlocking(() -> {
      while (condition.getAsBoolean()) {
        try {
          task.run();
        } catch (AssertionError e) {
          cluster.defect(e);
        }
        cluster.run(Duration.ofMillis(random.nextInt(1, maxPauseMillis)));
      }
    });
  }

  /** Kills the process. */
  @Override
  public void close() {
    process.kill();
  }
}
