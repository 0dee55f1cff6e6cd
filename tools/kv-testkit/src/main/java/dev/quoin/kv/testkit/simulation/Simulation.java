package dev.quoin.kv.testkit.simulation;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.tck.history.History;
import dev.quoin.kv.tck.history.Operation;
import dev.quoin.kv.tck.history.TransactionHistory;
import dev.quoin.kv.testkit.RandomCalls;
import dev.quoin.kv.testkit.RandomTransactions;
import dev.quoin.kv.testkit.simulation.Scenario.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A deterministic fault-injection test of a cluster. Clients make random calls while nodes, disks,
 * links and requests fail at random. Each seed chooses its faults, workloads and limits. Depending
 * on the seed, nodes join, leave, enter maintenance or are replaced, and a pool is split while
 * backups are taken. The simulation then reverts all faults, and checks that the clients' results
 * are consistent and that all replicas are equal. Some seeds also check, on a second cluster, that
 * the loss of one shard fails no call to another, that one sick replica fails no call, that repair
 * survives a second fault, that a cluster fills up without failing, that a node may stop whenever
 * the cluster says so, or that scheduled backups restore exactly.
 */
public final class Simulation {

  private static final int KEYS = 8;
  private static final String LISTS = "list-";

  /** A run lasts until each transaction client has made more successful calls than this. */
  private static final int MIN_CALLS = 26;

  private final SimulationOptions options;
  private final Duration length;
  private final int maxShards;

  /** Replaces a seed's choices with those that the caller has made. */
  private final UnaryOperator<Scenario> overrides;

  private final Reach reach = new Reach();

  /**
   * The result of a run that found no violation.
   *
   * @param seed the seed
   * @param calls the number of client calls
   * @param faults the number of attempts to inject a fault
   * @param digest a hash of the run's events, which is the same for the same seed
   */
  public record Outcome(long seed, int calls, int faults, long digest) {}

  /**
   * Creates a simulation in which each seed chooses the numbers of clients.
   *
   * @param length how long faults are injected, in simulated time
   */
  public Simulation(SimulationOptions options, Duration length) {
    this(options, length, options.shards(), UnaryOperator.identity());
  }

  private Simulation(
      SimulationOptions options,
      Duration length,
      int maxShards,
      UnaryOperator<Scenario> overrides) {
    this.options = options;
    this.length = length;
    this.maxShards = maxShards;
    this.overrides = overrides;
  }

  /**
   * Returns a copy with these numbers of clients.
   *
   * @param plain the number of clients that make single-key calls
   * @param ofTransactions the number of clients that run transactions
   */
  public Simulation clients(int plain, int ofTransactions) {
    return new Simulation(
        options, length, maxShards, scenario -> scenario.withClients(plain, ofTransactions));
  }

  /**
   * Returns a copy in which each seed chooses the number of shards, from {@code min} to {@code
   * max}.
   */
  public Simulation shards(int min, int max) {
    if (min < 1 || max < min) {
      throw new IllegalArgumentException(
          "min: %s, max: %s (expected: 1 <= min <= max)".formatted(min, max));
    }
    return new Simulation(options.shards(min), length, max, overrides);
  }

  /**
   * Returns the combinations of replicated command, first or repeated delivery, and result that no
   * run of this instance has produced so far. The lines are for people, and their form may change.
   * Thread-safe.
   */
  public List<String> unreached() {
    return reach.unreached();
  }

  /**
   * Runs the simulation for one seed.
   *
   * @throws AssertionError if the run finds a violation; the message includes the timeline
   */
  public Outcome run(long seed) {
    Scenario scenario = overrides.apply(Scenario.of(seed, options.shards(), maxShards));
    SimulationOptions chosen = SimulatedLogins.choose(options, seed);
    VirtualCluster cluster =
        scenario.membership().start(chosen.shards(scenario.shards()), scenario.limits(), seed);
    cluster.world().trace().say(scenario.toString());
    cluster.world().measure(reach);
    Outcome outcome = explained(cluster, seed, () -> run(cluster, chosen, scenario, seed));
    int clients = scenario.plainClients();
    // Most of these checks run on the mmap engine, and depend on its sizes and file format.
    boolean knowsEngine = clients > 0 && options.engine() instanceof MmapEngineFactory;
    if (knowsEngine && BackupDrill.runsIn(seed)) {
      try (BackupDrill drill = new BackupDrill(seed)) {
        outcome = plus(outcome, drill.run());
      }
    }
    if (knowsEngine && RepairDrill.runsIn(seed)) {
      VirtualCluster repaired = RepairDrill.start(seed);
      outcome = plus(outcome, repaired, () -> RepairDrill.of(repaired).run());
    }
    if (knowsEngine && EventualDrill.runsIn(seed)) {
      VirtualCluster eventual = EventualDrill.start(seed);
      outcome = plus(outcome, eventual, () -> new EventualDrill(eventual).run());
    }
    if (clients > 0 && ShardOutage.runsIn(seed)) {
      SimulationOptions own = SimulatedLogins.choose(options, seed);
      VirtualCluster wide = ShardOutage.start(own, seed);
      return plus(
          outcome,
          wide,
          () -> {
            SimulatedLogins.setUp(wide, own);
            return new ShardOutage(wide, UnaryOperator.identity()).run();
          });
    } else if (knowsEngine && Overfill.runsIn(seed)) {
      VirtualCluster small = Overfill.start(seed);
      return plus(outcome, small, () -> new Overfill(small).run());
    } else if (knowsEngine && SickReplica.runsIn(seed)) {
      VirtualCluster sick = SickReplica.start(seed);
      return plus(outcome, sick, () -> SickReplica.of(sick).run());
    } else if (knowsEngine && ImpatientOperator.runsIn(seed)) {
      VirtualCluster operated = ImpatientOperator.start(seed);
      return plus(outcome, operated, () -> ImpatientOperator.of(operated).run());
    }
    return outcome;
  }

  /** Runs a check on a second cluster, and adds its calls to the outcome. */
  private static Outcome plus(Outcome outcome, VirtualCluster second, Supplier<Integer> check) {
    int calls = explained(second, outcome.seed(), check);
    return plus(outcome, new Outcome(outcome.seed(), calls, 1, second.digest()));
  }

  private static Outcome plus(Outcome first, Outcome second) {
    return new Outcome(
        first.seed(),
        first.calls() + second.calls(),
        first.faults() + second.faults(),
        31 * first.digest() + second.digest());
  }

  /** Runs a check and closes its cluster. A failure gets the seed and the timeline. */
  static <T> T explained(VirtualCluster cluster, long seed, Supplier<T> check) {
    try {
      return check.get();
    } catch (RuntimeException | Error e) {
      throw new AssertionError(
          "seed %s: %s%n%s".formatted(seed, e.getMessage(), cluster.timeline()), e);
    } finally {
      cluster.close();
    }
  }

  private Outcome run(
      VirtualCluster cluster, SimulationOptions chosen, Scenario scenario, long seed) {
    int clients = scenario.plainClients();
    int transacting = scenario.transactionClients();
    boolean hasUsers = SimulatedLogins.setUp(cluster, chosen);
    List<ClientLoop> loops = loops(cluster, scenario);
    if (hasUsers) {
      loops.add(new RevokingClient(cluster, scenario));
    }
    // A run of transactions alone must find their defects without this workload.
    RangeDeleter deleter =
        clients == 0 && transacting > 0 ? null : new RangeDeleter(cluster, clients == 0);
    AtomicLong ticks = new AtomicLong();
    History history = new History();
    List<Operation> observed = new ArrayList<>();
    Watcher watcher = scenario.has(Workload.WATCH) ? watcher(cluster, ticks) : null;
    List<RandomCalls> plain =
        plain(
            scenario,
            cluster,
            ticks,
            operation -> {
              history.add(operation);
              observed.add(operation);
            });
    TransactionHistory transactions = new TransactionHistory();
    List<RandomTransactions> others = transacting(transacting, cluster, ticks, transactions);
    EventualPool eventual =
        clients == 0 || !scenario.has(Workload.EVENTUAL_POOL)
            ? null
            : new EventualPool(cluster, seen -> around(scenario, cluster, ticks, seen));
    if (eventual != null) {
      eventual.begin();
    }
    Replayer replayer =
        clients > 0
                && scenario.keepsSessions()
                && (scenario.has(Workload.SPLITS) || scenario.has(Workload.BACKUPS))
            ? new Replayer(cluster)
            : null;
    if (replayer != null) {
      replayer.next();
    }
    BackupTaker backups =
        replayer == null || !scenario.has(Workload.BACKUPS) ? null : new BackupTaker(cluster);
    if (backups != null) {
      cluster.thread("backups", backups);
    }
    plain.forEach(RandomCalls::next);
    loops.forEach(ClientLoop::begin);
    RandomFaults faults = new RandomFaults(cluster, scenario);
    Splitter splitter = scenario.has(Workload.SPLITS) ? new Splitter(cluster, faults) : null;
    if (splitter != null) {
      splitter.begin();
    }
    if (scenario.membership() == MembershipChange.FROM_ONE) {
      faults.assumeNoRedundancy();
    }
    if (deleter != null) {
      deleter.begin(length);
    }
    faults.begin();
    scenario.membership().begin(cluster);
    cluster.run(length);
    faults.end();

    cluster.until("every shard to have a leader again", cluster::isServing);
    cluster.until("the splits to finish", () -> splitter == null || splitter.hasEnded());
    loops.forEach(ClientLoop::end);
    cluster.until("replica placement to settle", cluster::isSettled);
    cluster.run(Duration.ofSeconds(1));

    // Each client must succeed again now, and often enough for the checks to be meaningful.
    for (RandomTransactions client : others) {
      int goal = Math.max(MIN_CALLS, client.calls() - client.failures());
      cluster.until("transactions to succeed", () -> client.calls() - client.failures() > goal);
    }
    if (replayer != null) {
      replayer.end();
    }
    plain.forEach(RandomCalls::end);
    others.forEach(RandomTransactions::end);
    if (eventual != null) {
      eventual.end();
      cluster.until("the clients of the eventual pool to stop", eventual::hasEnded);
    }
    cluster.until("the range deletions to end", () -> deleter == null || deleter.hasEnded());
    if (watcher != null) {
      watcher.end();
    }
    cluster.until("the clients to stop", () -> plain.stream().allMatch(RandomCalls::hasEnded));
    if (backups != null) { // The last write of the replayer ends within its timeout.
      cluster.run(Duration.ofSeconds(1));
      // A write that a fault has delayed may still take effect.
      cluster.until("the delayed calls to arrive", cluster.world().peerFaults()::isDrained);
      backups.end();
    }
    cluster.join();
    cluster.until("the delayed calls to arrive", cluster.world().peerFaults()::isDrained);
    history.check();
    if (!others.isEmpty()) {
      transactions.check(RandomTransactions.read(cluster.client(), LISTS));
    }
    Map<Bytes, Bytes> contents = cluster.contents(Kv.DEFAULT_KEYSPACE);
    if (watcher != null) {
      watcher.check(observed, contents);
    }
    if (deleter != null) {
      deleter.check(contents);
    }
    if (replayer != null) {
      replayer.check(contents);
    }
    if (backups != null) {
      backups.check(contents);
    }
    if (eventual != null) {
      eventual.check(faults.hasLostDisk());
    }
    loops.forEach(ClientLoop::check);
    for (String keyspace :
        loops.stream().flatMap(loop -> loop.keyspaces().stream()).distinct().toList()) {
      cluster.until(
          "replicas of " + keyspace + " to be equal", () -> areReplicasEqual(cluster, keyspace));
    }
    if (deleter != null) {
      deleter.deleteRest(contents);
    }
    cluster.until("all replicas to be equal", () -> areReplicasEqual(cluster, Kv.DEFAULT_KEYSPACE));
    return new Outcome(
        seed,
        plain.stream().mapToInt(RandomCalls::calls).sum()
            + transactions.size()
            + loops.stream().mapToInt(ClientLoop::rounds).sum()
            + (eventual == null ? 0 : eventual.calls()),
        faults.faults(),
        cluster.digest());
  }

  private static Watcher watcher(VirtualCluster cluster, AtomicLong ticks) {
    Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
    Watcher watcher =
        new Watcher(keyspace, ticks::incrementAndGet, cluster.world().random().split());
    cluster.thread("watcher", watcher);
    return watcher;
  }

  /** Creates the clients that have keyspaces of their own. */
  private static List<ClientLoop> loops(VirtualCluster cluster, Scenario scenario) {
    List<ClientLoop> loops = new ArrayList<>();
    if (scenario.orderTeams() > 0) {
      OrderClient.createKeyspaces(cluster);
      for (int i = 0; i < 2 * scenario.orderTeams(); i++) {
        loops.add(new OrderClient("order" + i, i / 2, cluster, scenario));
      }
    }
    if (scenario.transactionClients() > 0 && scenario.has(Workload.SNAPSHOTS)) {
      loops.addAll(SnapshotClient.team(cluster, scenario));
    }
    if (scenario.transactionClients() > 0 && scenario.has(Workload.RESERVATIONS)) {
      loops.addAll(ReservationClient.team(cluster, scenario));
    }
    if (scenario.transactionClients() > 0 && scenario.has(Workload.GUARDS)) {
      loops.addAll(GuardedClient.team(cluster, scenario));
    }
    if (scenario.transactionClients() > 0 && scenario.has(Workload.WATCH)) {
      loops.addAll(OutboxClient.team(cluster, scenario));
    }
    if (scenario.has(Workload.LOCKS)) {
      loops.addAll(LockClient.rivals(cluster, scenario));
    }
    if (scenario.plainClients() > 0) {
      if (scenario.has(Workload.RENEWALS)) {
        loops.addAll(RenewingClient.team(cluster, scenario));
      }
      if (scenario.has(Workload.OWN_WRITES)) {
        loops.add(new OwnWritesClient(cluster, scenario));
      }
      if (scenario.has(Workload.BURSTS)) {
        loops.add(new BurstClient(cluster, scenario));
        loops.add(new CrowdClient(cluster, scenario));
      }
      if (scenario.has(Workload.LEASES)) {
        loops.add(new LeaseClient(cluster, scenario));
      }
      if (scenario.has(Workload.RAW_SESSIONS)) {
        loops.add(new RawSessionClient(cluster, scenario));
      }
      if (scenario.has(Workload.CACHE)) {
        loops.add(new CacheClient(cluster, scenario));
      }
    }
    return loops;
  }

  private static RandomCalls.Surroundings around(
      Scenario scenario, VirtualCluster cluster, AtomicLong ticks, Consumer<Operation> observed) {
    World world = cluster.world();
    return new RandomCalls.Surroundings(
        new SlowScheduler(world.time(), scenario.slowdown()),
        ticks::incrementAndGet,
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

  private static List<RandomCalls> plain(
      Scenario scenario, VirtualCluster cluster, AtomicLong ticks, Consumer<Operation> observed) {
    World world = cluster.world();
    RandomCalls.Surroundings around = around(scenario, cluster, ticks, observed);
    List<Bytes> keys = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      keys.add(Bytes.utf8("key-" + i));
    }
    List<RandomCalls> all = new ArrayList<>();
    for (int i = 0; i < scenario.plainClients(); i++) {
      AsyncKeyspace keyspace = cluster.asyncKeyspace(Kv.DEFAULT_KEYSPACE);
      all.add(new RandomCalls("c" + i, keyspace, keys, world.random().split(), around));
    }
    return all;
  }

  /** Starts the transaction clients. */
  private static List<RandomTransactions> transacting(
      int transacting, VirtualCluster cluster, AtomicLong ticks, TransactionHistory history) {
    World world = cluster.world();
    RandomTransactions.Surroundings around =
        new RandomTransactions.Surroundings(
            ticks::incrementAndGet,
            cluster::run,
            done -> {
              world.trace().mix(31 * done.beganNanos() + done.name().hashCode());
              history.add(done);
            });
    List<RandomTransactions> all = new ArrayList<>();
    for (int i = 0; i < transacting; i++) {
      String name = "t" + i;
      RandomTransactions client =
          new RandomTransactions(name, cluster.client(), LISTS, world.random().split(), around);
      cluster.thread(name, client);
      all.add(client);
    }
    return all;
  }

  static boolean areReplicasEqual(VirtualCluster cluster, String keyspace) {
    ShardMap map = cluster.shardMap();
    ShardMap.KeyspaceRoute route = map.keyspaces().get(keyspace);
    if (route == null) {
      return false;
    }
    ShardMap.Pool pool = map.pools().get(route.pool());
    return pool != null
        && pool.shards().stream().allMatch(shard -> isEqual(cluster, shard, route.number()));
  }

  private static boolean isEqual(VirtualCluster cluster, ShardMap.Shard shard, int keyspace) {
    Set<Response> contents = new HashSet<>();
    for (String name : shard.replicas()) {
      Cluster node = cluster.node(name).cluster();
      if (node == null) {
        return false;
      }
      contents.add(read(cluster, node, shard.group(), keyspace));
    }
    return contents.size() == 1;
  }

  /** Reads a keyspace from one node's local replica. */
  private static Response read(VirtualCluster cluster, Cluster node, long group, int keyspace) {
    long deadline = cluster.world().time().nanos() + Duration.ofHours(1).toNanos();
    return cluster
        .await(
            node.shard(group)
                .read(new Query.ReadPage(keyspace, Scan.all()), Consistency.EVENTUAL, 0, deadline))
        .response();
  }
}
