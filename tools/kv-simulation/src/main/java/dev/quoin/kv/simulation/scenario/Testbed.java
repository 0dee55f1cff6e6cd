package dev.quoin.kv.simulation.scenario;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.cluster.shard.space.Fullness;
import dev.quoin.kv.simulation.check.CallAccounts;
import dev.quoin.kv.simulation.workload.RandomFaults;
import dev.quoin.kv.simulation.workload.Splitter;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.CallFailures;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.RequestFaults;
import dev.quoin.kv.testkit.simulation.internal.SimulatedProcess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ClusterDriver} with application processes and random faults, for the tests of Quoin's
 * own libraries in other modules.
 */
@Internal
public final class Testbed implements AutoCloseable {
  /** An application's process, with its own clock, threads and client. */
  public final class ClientProcess {
    private final SplittableRandom random = newRandom();
    private final SimulatedProcess process =
        new SimulatedProcess(cluster.world().time(), random.split(), cluster.world()::defect);
    private final Kv kv;

    private ClientProcess(
        UnaryOperator<ClientTransport> decorator, UnaryOperator<KvClientBuilder> options) {
      ClientTransport transport = decorator.apply(cluster.world().network().client());
      this.kv = options.apply(cluster.builder(transport)).failFast(false).build();
    }

    /** Returns the client, which waits for an unreachable cluster instead of failing fast. */
    public Kv kv() {
      return kv;
    }

    public Platform platform() {
      return new Platform(process, process, random::nextLong, Platform.system().files());
    }

    public long wallMillis() {
      return process.wallMillis();
    }

    public void setSkew(long millis) {
      process.setSkew(millis);
    }

    /** Runs a task on a new thread. An exception fails the test. */
    public void executeBlocking(Runnable task) {
      process.executeBlocking(task);
    }

    public void pause() {
      process.pause();
    }

    public void resume() {
      process.resume();
    }

    public void kill() {
      process.end();
    }
  }

  /** Random faults, which are injected between {@link #begin} and {@link #end}. */
  public static final class Faults {
    private final RandomFaults faults;

    private Faults(RandomFaults faults) {
      this.faults = faults;
    }

    public void begin() {
      faults.begin();
    }

    public void end() {
      faults.end();
    }
  }

  /** What a full cluster lacks. */
  public enum Limit {
    MEMORY,
    DISK,
    QUOTA
  }

  private final ClusterDriver cluster;
  private @Nullable RoutineEvents events;

  Testbed(ClusterDriver cluster) {
    this.cluster = cluster;
  }

  public static Testbed start(SimulationOptions options, long seed) {
    return new Testbed(ClusterDriver.start(options, seed));
  }

  /** Starts a cluster for {@link #meetRoutineEvent}. It has a spare node that is not running. */
  public static Testbed startForRoutineEvents(long seed) {
    ClusterDriver cluster = RoutineEvents.startForTenant(seed);
    Testbed testbed = new Testbed(cluster);
    testbed.events = RoutineEvents.of(cluster, new CallFailures(cluster.world()), null);
    return testbed;
  }

  /**
   * Runs a random event such as a restart, a replacement or a split, until the cluster is healthy
   * again. Only the reads of a snapshot may fail meanwhile.
   */
  public void meetRoutineEvent() {
    requireNonNull(events, "start the cluster with startForRoutineEvents")
        .executeOneOf(RoutineEvents.Event.OF_THE_CLUSTER);
  }

  /** Returns the cluster, whose nodes a test can kill and restart. */
  public ClusterDriver cluster() {
    return cluster;
  }

  /** Creates a keyspace in the default pool. */
  public void createKeyspace(String name, RouteRule rule) {
    cluster.createKeyspace(name, "default", rule);
  }

  public void dropKeyspace(String name) {
    cluster.setUp(new Request.DropKeyspace(name));
  }

  /** Lowers a limit to just below the current use, or the keyspace's quota to a byte. */
  public void reach(Limit limit, String keyspace) {
    reach(limit, keyspace, cluster.nodes().get(0));
  }

  void reach(Limit limit, String keyspace, String name) {
    if (limit == Limit.QUOTA) {
      Request quota = new Request.Administer(Request.Action.SET_QUOTA, keyspace, 1);
      cluster.await(cluster.call(quota, UnaryOperator.identity()));
    } else if (limit == Limit.DISK) {
      cluster.node(name).resizeDisk(Overfill.DISK_RESERVE_BYTES - (1 << 20));
    } else {
      // A start may apply missed entries, which take more memory than a loaded index.
      restart(name);
      restart(name);
      // The next start can still save more than this 1%.
      do {
        cluster.node(name).setMemoryAtStart(memoryOf(name).usedBytes() * 100 / 101);
        restart(name);
      } while (!memoryOf(name).isFull());
    }
    run(Duration.ofSeconds(3));
  }

  private Fullness.Use memoryOf(String node) {
    return requireNonNull(requireNonNull(cluster.node(node).cluster()).fullness().get(node))
        .memory();
  }

  /** Undoes {@link #reach(Limit, String, String)}, and waits until the cluster has noticed. */
  void relieve(Limit limit, String keyspace, String node) {
    cluster.node(node).removeLimits();
    if (limit == Limit.QUOTA) {
      removeQuota(keyspace);
    } else if (limit == Limit.MEMORY) {
      restart(node);
    }
    run(Duration.ofSeconds(3));
  }

  private void restart(String node) {
    cluster.kill(node);
    cluster.restart(node);
    run(Duration.ofSeconds(3));
  }

  public Map<Bytes, Bytes> contents(String keyspace) {
    return cluster.contents(keyspace);
  }

  /** Starts a process whose client uses the transport that {@code decorator} returns. */
  public ClientProcess startProcess(UnaryOperator<ClientTransport> decorator) {
    return new ClientProcess(decorator, builder -> builder);
  }

  /** Starts a process whose client has its calls {@linkplain CallAccounts accounted for}. */
  ClientProcess startAccountedProcess() {
    return new ClientProcess(
        transport -> transport, builder -> CallAccounts.keep(cluster.world(), builder));
  }

  /** Returns faults of nodes and links, which cause failovers and lost responses. */
  public Faults failovers() {
    List<RandomFaults.Fault> kinds =
        List.of(
            RandomFaults.Fault.KILL,
            RandomFaults.Fault.PAUSE,
            RandomFaults.Fault.ISOLATION,
            RandomFaults.Fault.CUT_CLIENTS);
    return new Faults(
        new RandomFaults(cluster, kinds, 2_000, RequestFaults.Plan.NONE, RequestFaults.Plan.NONE));
  }

  /** Runs under partitions, bad links, pauses, crashes and splits, and waits for the splits. */
  public void runWithPartitionsAndSplits(Duration time) {
    List<RandomFaults.Fault> kinds =
        List.of(
            RandomFaults.Fault.KILL,
            RandomFaults.Fault.PAUSE,
            RandomFaults.Fault.ISOLATION,
            RandomFaults.Fault.PARTITION,
            RandomFaults.Fault.BAD_LINK,
            RandomFaults.Fault.CUT_CLIENTS);
    RandomFaults faults =
        new RandomFaults(cluster, kinds, 900, RequestFaults.Plan.NONE, RequestFaults.Plan.NONE);
    Splitter splitter = new Splitter(cluster, faults);
    splitter.begin();
    faults.begin();
    cluster.run(time);
    faults.end();
    cluster.until("the splits to finish", splitter::hasEnded);
  }

  public void awaitServing() {
    cluster.until("the shards to serve", cluster::isServing);
  }

  public void removeQuota(String keyspace) {
    Request quota = new Request.Administer(Request.Action.SET_QUOTA, keyspace, 0);
    cluster.await(cluster.call(quota, UnaryOperator.identity()));
  }

  /** Returns the simulated time, without the drift of any process. */
  public long nanos() {
    return cluster.world().time().nanos();
  }

  /** Returns a new generator, which depends on the seed. */
  public SplittableRandom newRandom() {
    return cluster.world().random().split();
  }

  /** Fails the test. Any simulated thread may call this. */
  public void defect(Throwable error) {
    cluster.world().defect(error);
  }

  /** Lets simulated time pass. */
  public void run(Duration time) {
    cluster.run(time);
  }

  public void until(String what, BooleanSupplier condition) {
    cluster.until(what, condition);
  }

  public <T> T await(CompletableFuture<T> result) {
    return cluster.await(result);
  }

  public void after(long millis, Runnable task) {
    cluster.after(millis, task);
  }

  /** Runs a task that blocks on a simulated thread, and waits for it. */
  public void runOnThread(String name, Runnable task) {
    cluster.runOnThread(name, task);
  }

  @Override
  public void close() {
    cluster.close();
  }
}
