package dev.quoin.kv.simulation.scenario;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.cluster.EventualPoolStatus;
import dev.quoin.kv.cluster.LayoutOptions;
import dev.quoin.kv.cluster.shard.space.Fullness;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.simulation.check.EventualModel;
import dev.quoin.kv.simulation.check.Replicas;
import dev.quoin.kv.simulation.workload.EventualClient;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import dev.quoin.kv.testkit.simulation.internal.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Takes an eventual pool through faults that outlast its tombstones, whose grace period is scaled
 * down to seconds. Clients write the same keys before and during each fault, on both of its sides.
 * Afterwards, the replicas must converge on values that the {@link EventualModel} allows.
 */
final class EventualDrill {
  /** The faults, of which a run has two. */
  enum Episode {
    /** A node is cut off or down for longer than tombstones last. A spare node replaces it. */
    LONG_ABSENCE,
    EMPTY_DISK,
    DAMAGE,
    UNREADABLE_BLOCK,
    FULL_DISK,
    FULL_MEMORY,

    /** A node that is cut off accepts a write while its clock is hours ahead. */
    WRONG_CLOCK
  }

  static final String POOL = "carts";
  private static final String LOAD = "load";

  private static final Duration BURST = Duration.ofMillis(1_500);

  /** More than two clocks differ, so that the writes before and after it are ordered. */
  private static final Duration GAP = Duration.ofMillis(1_500);

  /** More than the grace period and two rounds of anti-entropy. */
  private static final Duration LONG = Duration.ofSeconds(22);

  private static final long FULL_DISK_FREE_BYTES = 55L << 20;
  private static final long SPARE_MEMORY_BYTES = 300 << 10;
  private static final int BATCH_ENTRIES = 100;
  private static final int MAX_BATCHES = 2_000;

  private final ClusterDriver cluster;
  private final SplittableRandom random;
  private final EventualModel model = new EventualModel();
  private final List<EventualClient> clients = new ArrayList<>();

  /** Starts three nodes, or four of which one can replace another, with the pool. */
  static ClusterDriver start(SimulationOptions options, long seed) {
    SplittableRandom random = new SplittableRandom(~seed);
    return start(options.nodes(random.nextInt(4) == 0 ? 3 : 4), 1 + random.nextInt(2), seed);
  }

  static ClusterDriver start(SimulationOptions options, int shards, long seed) {
    LayoutOptions layout = new LayoutOptions("", Duration.ofSeconds(4), Duration.ofSeconds(2));
    NodeLimits limits = NodeLimits.TIGHT.withShortGrace().withClockSkew(Duration.ofMillis(200));
    ClusterDriver cluster =
        ClusterDriver.start(options.shards(1), limits, node -> layout, options.nodes(), seed);
    cluster.until("placement to settle", cluster::isSettled);
    cluster.setUp(new Request.CreatePool(POOL, PoolMode.EVENTUAL, shards, ""));
    cluster.setUp(new Request.CreateKeyspace(POOL, POOL, RouteRule.tag()));
    cluster.setUp(new Request.CreateKeyspace(LOAD, POOL, RouteRule.tag()));
    awaitHealth(cluster);
    return cluster;
  }

  /** Runs until no replica moves, and all are healthy. */
  static void awaitHealth(ClusterDriver cluster) {
    cluster.run(Duration.ofSeconds(1));
    cluster.poll(
        "all replicas to be in place and healthy",
        () ->
            cluster.isSettled()
                && cluster.nodes().stream()
                    .allMatch(name -> cluster.running(name).replicaHealth().isEmpty()));
  }

  /** Returns the first shard of the pool. */
  static long group(ClusterDriver cluster) {
    return Objects.requireNonNull(cluster.catalog().pools().get(POOL)).groups().get(0);
  }

  /** Returns the names of the nodes that hold the first shard. */
  static List<String> holders(ClusterDriver cluster) {
    return Objects.requireNonNull(cluster.catalog().groups().get(group(cluster)))
        .replicas()
        .stream()
        .map(id -> new NodeId(id).name())
        .toList();
  }

  /** Returns the pool's keyspace for a client that can reach only one node. */
  static Keyspace through(ClusterDriver cluster, String node) {
    return cluster.connect(Set.of(node)).keyspace(POOL);
  }

  EventualDrill(ClusterDriver cluster) {
    this.cluster = cluster;
    this.random = cluster.world().random().split();
  }

  /** Returns the number of calls, or throws an {@link AssertionError} for a violation. */
  int run() {
    Episode[] all = Episode.values();
    // A wrong clock comes last, because stamps stay ahead and no tombstone is old for hours.
    Episode first =
        random.nextBoolean() ? Episode.LONG_ABSENCE : all[random.nextInt(all.length - 1)];
    return run(List.of(first, all[random.nextInt(all.length)]));
  }

  int run(List<Episode> episodes) {
    World world = cluster.world();
    clients.add(new EventualClient("fast", cluster.asyncKeyspace(POOL), false, world, model));
    clients.add(new EventualClient("strong", cluster.asyncKeyspace(POOL), true, world, model));
    for (Episode episode : episodes) {
      List<String> holders = holders(cluster);
      String victim = holders.get(random.nextInt(holders.size()));
      world.trace().say("the drill turns to " + episode + " on " + victim);
      AsyncKeyspace local = cluster.connect(Set.of(victim)).keyspace(POOL).async();
      EventualClient near = new EventualClient("near" + clients.size(), local, false, world, model);
      clients.add(near);
      write(clients);
      switch (episode) {
        case LONG_ABSENCE -> stayAway(victim);
        case EMPTY_DISK -> replaceDisk(victim);
        case DAMAGE -> damage(victim);
        case UNREADABLE_BLOCK -> breakBlock(victim);
        case FULL_DISK -> fillDisk(victim);
        case FULL_MEMORY -> fillMemory();
        case WRONG_CLOCK -> setClockAhead(victim);
      }
      converge();
      model.check(cluster.contents(POOL));
    }
    if (!episodes.contains(Episode.WRONG_CLOCK)) {
      long before = Replicas.total(cluster, EventualPoolStatus::purgedTombstones);
      cluster.client().keyspace(POOL).delete(utf8("last"));
      cluster.poll(
          "tombstones to be purged",
          () -> Replicas.total(cluster, EventualPoolStatus::purgedTombstones) > before);
      model.check(cluster.contents(POOL));
    }
    return clients.stream().mapToInt(EventualClient::calls).sum();
  }

  private void write(List<EventualClient> writers) {
    writers.forEach(client -> client.writeFor(BURST));
    cluster.run(BURST);
  }

  private void awaitClients() {
    cluster.until("the clients to stop", () -> clients.stream().allMatch(EventualClient::isIdle));
  }

  private void converge() {
    awaitClients();
    awaitHealth(cluster);
    // Also lets a returning node hand over its writes, and entries expire.
    cluster.run(EventualClient.MAX_EXPIRY.plus(GAP));
    cluster.poll("the replicas to be equal", () -> Replicas.areEqual(cluster, POOL));
  }

  private void restart(String node) {
    if (random.nextBoolean()) {
      cluster.kill(node);
    } else {
      cluster.losePower(node);
    }
    cluster.restart(node);
  }

  /** Lets both sides of a partition write. */
  private void isolate(String victim) {
    cluster.cut(victim);
    write(clients);
  }

  private void stayAway(String victim) {
    if (random.nextInt(4) > 0) {
      isolate(victim);
    }
    boolean isDown = random.nextInt(3) > 0;
    if (isDown) {
      cluster.losePower(victim);
    }
    cluster.run(GAP.multipliedBy(random.nextInt(1, 6)));
    write(isDown ? clients.subList(0, 2) : clients);
    cluster.run(LONG);
    if (random.nextBoolean()) {
      cluster.nodes().stream().filter(name -> !name.equals(victim)).forEach(this::restart);
    }
    cluster.heal();
    if (isDown) {
      cluster.restart(victim);
    }
    if (random.nextBoolean()) {
      write(clients.subList(0, 2));
    }
  }

  private void replaceDisk(String victim) {
    // A fast write may be lost with the only disk that has it.
    converge();
    cluster.kill(victim);
    cluster.node(victim).replaceDisk();
    write(clients.subList(0, 2));
    cluster.restart(victim);
    write(clients);
  }

  /** Damages an engine so that it does not open, while it has writes that no other one has. */
  private void damage(String victim) {
    String doomed = "doomed-" + clients.size();
    cluster
        .client()
        .keyspace(POOL)
        .put(
            inFirstShard("doomed"),
            utf8(doomed),
            PutOptions.ALWAYS.acknowledged(Acknowledgement.STRONG));
    converge();
    isolate(victim);
    awaitClients();
    cluster.run(GAP);
    cluster.kill(victim);
    check(cluster.node(victim).changeStored(doomed) > 0, "the entry to damage is in no file");
    cluster.restart(victim);
    write(clients.subList(0, 2));
    cluster.heal();
    if (random.nextBoolean()) {
      cluster.run(Duration.ofMillis(random.nextInt(2_000)));
      restart(victim);
    }
    write(clients);
  }

  private void breakBlock(String victim) {
    converge();
    KeyRange keys = KeyRange.of(utf8("05"), utf8("09"));
    ErrorCode code = random.nextBoolean() ? ErrorCode.DAMAGED : ErrorCode.IO_ERROR;
    cluster
        .node(victim)
        .engines()
        .breakBlock(cluster.shardMap().keyspace(POOL).number(), keys, code);
    write(clients);
    // A restart makes every replica read all its entries.
    if (random.nextBoolean()) {
      cluster.nodes().forEach(this::restart);
    } else {
      restart(victim);
    }
    write(clients);
  }

  private void fillDisk(String victim) {
    cluster.node(victim).resizeDisk(FULL_DISK_FREE_BYTES);
    cluster.run(GAP);
    isolate(victim);
    cluster.heal();
    awaitClients();
    restart(victim);
    cluster.poll("the full node to be ready", cluster.node(victim)::isReady);
    ReplicaHealth health = cluster.running(victim).replicaHealth().get(group(cluster));
    check(
        health == ReplicaHealth.FULL || !holders(cluster).contains(victim),
        "the replica on the full disk is " + health);
    cluster.run(random.nextBoolean() ? LONG : LONG.dividedBy(3));

    // While it is cut off, the node reads its own replicas.
    cluster.cut(victim);
    cluster.run(GAP);
    Keyspace local = through(cluster, victim);
    for (Bytes key : model.deleted()) {
      boolean isHere =
          cluster.running(victim).replicaHealth().get(groupOf(key)) == ReplicaHealth.FULL;
      check(!isHere || local.get(key).isEmpty(), "the full node still serves the deleted " + key);
    }
    cluster.heal();
    cluster.node(victim).resizeDisk(1L << 30);
  }

  private Fullness.Use memory(String node) {
    return Objects.requireNonNull(cluster.running(node).fullness().get(node)).memory();
  }

  private void fillMemory() {
    converge();
    for (String name : cluster.nodes()) {
      long used = memory(name).usedBytes();
      cluster
          .node(name)
          .setMemoryAtStart(2 * used + random.nextLong(SPARE_MEMORY_BYTES, 2 * SPARE_MEMORY_BYTES));
      restart(name);
      awaitHealth(cluster);
    }
    Keyspace load = cluster.client().keyspace(LOAD);
    int batches = 0;
    while (load(load, batches++)) {
      check(batches < MAX_BATCHES, "the pool accepts more than its nodes can hold");
    }
    write(clients);
    if (random.nextBoolean()) {
      load.deleteRange(KeyRange.all());
    } else {
      for (int number = 0; number < batches; number++) {
        Batch.Builder batch = Batch.builder();
        keys(number).forEach(batch::delete);
        load.batch(batch.build());
      }
    }
    cluster.poll(
        "the deletes to free the memory",
        () -> cluster.nodes().stream().noneMatch(name -> memory(name).isLow()));
    awaitHealth(cluster);
    cluster.poll("the deletes to reach all replicas", () -> Replicas.areEqual(cluster, LOAD));
    check(load.count(KeyRange.all()) == 0, "deleted entries remain in the pool that was full");
    cluster.nodes().forEach(name -> cluster.node(name).setMemoryAtStart(1L << 30));
    cluster.nodes().forEach(this::restart);
  }

  private static List<Bytes> keys(int batch) {
    List<Bytes> keys = new ArrayList<>();
    for (int i = 0; i < BATCH_ENTRIES; i++) {
      keys.add(utf8("{" + batch + "}" + i));
    }
    return keys;
  }

  /** Writes a batch of new keys, and returns whether any replica had room for it. */
  private boolean load(Keyspace keyspace, int number) {
    Batch.Builder batch = Batch.builder();
    keys(number).forEach(key -> batch.put(key, Bytes.EMPTY));
    cluster.run(Duration.ofMillis(20));
    try {
      keyspace.batch(batch.build());
      return true;
    } catch (KvException e) {
      if (e.code() != ErrorCode.NO_SPACE) {
        throw e;
      }
      return false;
    }
  }

  private void setClockAhead(String victim) {
    converge();
    SimulatedNode node = cluster.node(victim);
    cluster.cut(victim);
    node.setClockAtStart(Duration.ofMinutes(random.nextInt(10, 600)));
    restart(victim);
    cluster.run(Duration.ofMillis(3_300));
    through(cluster, victim).put(inFirstShard("early"), Bytes.EMPTY);
    node.setClockAtStart(Duration.ZERO);
    node.setClock(Duration.ZERO);
    cluster.heal();
    converge();

    Keyspace keyspace = cluster.client().keyspace(POOL);
    for (Acknowledgement level : Acknowledgement.values()) {
      Bytes key = inFirstShard(level.name());
      keyspace.put(key, key, PutOptions.ALWAYS.acknowledged(level).expiresAfter(GAP));
      cluster.run(GAP.multipliedBy(2));
      check(keyspace.get(key).isEmpty(), "the entry " + key + " has outlived its expiry");
    }
  }

  private long groupOf(Bytes key) {
    ShardMap map = cluster.shardMap();
    return map.shard(map.keyspace(POOL), key).group();
  }

  private Bytes inFirstShard(String name) {
    return IntStream.range(0, 1_000)
        .mapToObj(tag -> utf8(name + "{" + tag + "}"))
        .filter(key -> groupOf(key) == group(cluster))
        .findFirst()
        .orElseThrow();
  }

  private static void check(boolean holds, String violation) {
    if (!holds) {
      throw new AssertionError(violation);
    }
  }
}
