package dev.quoin.kv.testkit.simulation;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.tck.history.History;
import dev.quoin.kv.tck.history.Operation;
import dev.quoin.kv.tck.history.TransactionHistory;
import dev.quoin.kv.testkit.RandomCalls;
import dev.quoin.kv.testkit.RandomTransactions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A deterministic fault-injection test of a cluster. Clients make random calls while nodes, disks
 * and links fail at random. Depending on the seed, nodes join, leave, enter maintenance or are
 * replaced, and a pool is split while backups are taken. The simulation then reverts all faults,
 * and checks that the clients' results are consistent and that all replicas are equal. Some seeds
 * also check, on a second cluster, that the loss of one shard fails no call to another, that one
 * sick replica fails no call, or that a cluster fills up without failing.
 */
public final class Simulation {
  private static final int CLIENTS = 5;
  private static final int TRANSACTING = 2;
  private static final int KEYS = 8;
  private static final String LISTS = "list-";
  private static final int LOCKING = 2;

  /** A run lasts until each transaction client has made more successful calls than this. */
  private static final int MIN_CALLS = 26;

  private final SimulationOptions options;
  private final Duration length;
  private final int clients;
  private final int transacting;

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
   * Creates a simulation with five plain clients and two transaction clients.
   *
   * @param length how long faults are injected, in simulated time
   */
  public Simulation(SimulationOptions options, Duration length) {
    this(options, length, CLIENTS, TRANSACTING);
  }

  private Simulation(SimulationOptions options, Duration length, int clients, int transacting) {
    this.options = options;
    this.length = length;
    this.clients = clients;
    this.transacting = transacting;
  }

  /**
   * Returns a copy with these numbers of clients.
   *
   * @param plain the number of clients that make single-key calls
   * @param ofTransactions the number of clients that run transactions
   */
  public Simulation clients(int plain, int ofTransactions) {
    return new Simulation(options, length, plain, ofTransactions);
  }

  /**
   * Runs the simulation for one seed.
   *
   * @throws AssertionError if the run finds a violation; the message includes the timeline
   */
  public Outcome run(long seed) {
    MembershipChange membership = MembershipChange.of(seed);
    VirtualCluster cluster = membership.start(options, LogLimits.of(seed), seed);
    Outcome outcome = explained(cluster, seed, () -> run(cluster, membership, seed));
    // The last two checks depend on the sizes and the file format of the mmap engine.
    boolean knowsEngine = clients > 0 && options.engine() instanceof MmapEngineFactory;
    if (clients > 0 && ShardOutage.runsIn(seed)) {
      VirtualCluster wide = ShardOutage.start(options, seed);
      return plus(outcome, wide, () -> new ShardOutage(wide, UnaryOperator.identity()).run());
    } else if (knowsEngine && Overfill.runsIn(seed)) {
      VirtualCluster small = Overfill.start(seed);
      return plus(outcome, small, () -> new Overfill(small).run());
    } else if (knowsEngine && SickReplica.runsIn(seed)) {
      VirtualCluster sick = SickReplica.start(seed);
      return plus(outcome, sick, () -> SickReplica.of(sick).run());
    }
    return outcome;
  }

  /** Runs a check on a second cluster, and adds its calls to the outcome. */
  private static Outcome plus(Outcome outcome, VirtualCluster second, Supplier<Integer> check) {
    int calls = explained(second, outcome.seed(), check);
    return new Outcome(
        outcome.seed(),
        outcome.calls() + calls,
        outcome.faults() + 1,
        31 * outcome.digest() + second.digest());
  }

  /** Runs a check and closes its cluster. A failure gets the seed and the timeline. */
  private static <T> T explained(VirtualCluster cluster, long seed, Supplier<T> check) {
    try {
      return check.get();
    } catch (RuntimeException | Error e) {
      throw new AssertionError(
          "seed %s: %s%n%s".formatted(seed, e.getMessage(), cluster.timeline()), e);
    } finally {
      cluster.close();
    }
  }

  private Outcome run(VirtualCluster cluster, MembershipChange membership, long seed) {
    // A run of transactions alone must find their defects without this workload.
    RangeDeleter deleter =
        clients == 0 && transacting > 0 ? null : new RangeDeleter(cluster, clients == 0);
    AtomicLong ticks = new AtomicLong();
    History history = new History();
    List<Operation> observed = new ArrayList<>();
    Watcher watcher = watcher(cluster, ticks);
    List<RandomCalls> plain =
        plain(
            cluster,
            ticks,
            operation -> {
              history.add(operation);
              observed.add(operation);
            });
    TransactionHistory transactions = new TransactionHistory();
    List<RandomTransactions> others = transacting(cluster, ticks, transactions);
    List<LockHolder> holders = holders(cluster);
    EventualPool eventual =
        clients == 0 ? null : new EventualPool(cluster, seen -> around(cluster, ticks, seen));
    if (eventual != null) {
      eventual.begin();
    }
    Replayer replayer = clients > 0 && Splitter.runsIn(seed) ? new Replayer(cluster) : null;
    if (replayer != null) {
      replayer.next();
    }
    BackupTaker backups = replayer == null ? null : new BackupTaker(cluster);
    if (backups != null) {
      cluster.thread("backups", backups);
    }
    plain.forEach(RandomCalls::next);
    RandomFaults faults = new RandomFaults(cluster);
    Splitter splitter = Splitter.runsIn(seed) ? new Splitter(cluster, faults) : null;
    if (splitter != null) {
      splitter.begin();
    }
    if (membership == MembershipChange.FROM_ONE) {
      faults.assumeNoRedundancy();
    }
    if (deleter != null) {
      deleter.begin(length);
    }
    faults.next();
    membership.begin(cluster);
    cluster.run(length);
    faults.end();
    cluster.until("every shard to have a leader again", cluster::isServing);
    cluster.until("the splits to finish", () -> splitter == null || splitter.hasEnded());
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
    holders.forEach(LockHolder::end);
    watcher.end();
    cluster.until("the clients to stop", () -> plain.stream().allMatch(RandomCalls::hasEnded));
    if (backups != null) { // The last write of the replayer ends within its timeout.
      cluster.run(Duration.ofSeconds(1));
      backups.end();
    }
    cluster.join();
    history.check();
    if (!others.isEmpty()) {
      transactions.check(RandomTransactions.read(cluster.client(), LISTS));
    }
    Map<Bytes, Bytes> contents = contents(cluster);
    watcher.check(observed, contents);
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

      for (String keyspace : List.of(EventualPool.FAST, EventualPool.STRONG)) {
        cluster.until(
            "replicas of " + keyspace + " to be equal", () -> areReplicasEqual(cluster, keyspace));
      }
      eventual.check(faults.hasLostDisk());
    }
    if (deleter != null) {
      deleter.deleteRest(contents);
    }
    cluster.until("all replicas to be equal", () -> areReplicasEqual(cluster, Kv.DEFAULT_KEYSPACE));
    return new Outcome(
        seed,
        plain.stream().mapToInt(RandomCalls::calls).sum()
            + transactions.size()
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

  private static List<LockHolder> holders(VirtualCluster cluster) {
    LockHolder.Register register = new LockHolder.Register();
    List<LockHolder> all = new ArrayList<>();
    for (int i = 0; i < LOCKING; i++) {
      LockHolder holder =
          new LockHolder(cluster, register, cluster.world().random().split(), Integer.MAX_VALUE);
      cluster.thread("l" + i, holder);
      all.add(holder);
    }
    return all;
  }

  private static Map<Bytes, Bytes> contents(VirtualCluster cluster) {
    Map<Bytes, Bytes> contents = new HashMap<>();
    new ScanIterator(cluster.client().keyspace(Kv.DEFAULT_KEYSPACE), Scan.all())
        .forEachRemaining(entry -> contents.put(entry.key(), entry.value()));
    return contents;
  }

  private static RandomCalls.Surroundings around(
      VirtualCluster cluster, AtomicLong ticks, Consumer<Operation> observed) {
    World world = cluster.world();
    return new RandomCalls.Surroundings(
        world.time(),
        ticks::incrementAndGet,
        operation -> {
          world.trace().mix(31 * operation.beganNanos() + operation.key().hashCode());
          observed.accept(operation);
        },
        world::defect);
  }

  private List<RandomCalls> plain(
      VirtualCluster cluster, AtomicLong ticks, Consumer<Operation> observed) {
    World world = cluster.world();
    RandomCalls.Surroundings around = around(cluster, ticks, observed);
    List<Bytes> keys = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      keys.add(Bytes.utf8("key-" + i));
    }
    List<RandomCalls> all = new ArrayList<>();
    for (int i = 0; i < clients; i++) {
      AsyncKeyspace keyspace = cluster.connect().keyspace(Kv.DEFAULT_KEYSPACE).async();
      all.add(new RandomCalls("c" + i, keyspace, keys, world.random().split(), around));
    }
    return all;
  }

  /** Starts the transaction clients. */
  private List<RandomTransactions> transacting(
      VirtualCluster cluster, AtomicLong ticks, TransactionHistory history) {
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
