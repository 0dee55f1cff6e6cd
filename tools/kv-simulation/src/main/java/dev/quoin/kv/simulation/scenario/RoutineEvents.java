package dev.quoin.kv.simulation.scenario;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.backup.BackupInfo;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.cluster.LayoutOptions;
import dev.quoin.kv.simulation.scenario.Testbed.Limit;
import dev.quoin.kv.simulation.workload.BackupTaker;
import dev.quoin.kv.simulation.workload.BulkJobs;
import dev.quoin.kv.simulation.workload.Mix;
import dev.quoin.kv.simulation.workload.WebShop;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Request.Action;
import dev.quoin.kv.spi.message.Request.NodeChange;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.CallFailures;
import dev.quoin.kv.testkit.simulation.internal.CallFailures.Cause;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What happens to every cluster sooner or later. Each event ends with a healthy cluster. */
final class RoutineEvents {
  enum Event {
    /** A restart in maintenance. The node is killed, because a clean stop needs real threads. */
    RESTART,
    CRASH,

    /** A node is down beyond the tombstone grace period, and its replicas move to another node. */
    LONG_ABSENCE,

    /** A node dies, and the operator gives it an empty disk or adds a new node. */
    REPLACEMENT,
    SPLIT,
    BACKUP,

    /** Another program fills the disk of one node for a while, and a job writes large values. */
    FULL_DISK,
    LARGE_DROP,
    LARGE_VALUES,
    NEW_POOL,

    /** The tenant's keyspace is dropped while it is in use, and its next write creates it again. */
    DROP,

    /** The tenant only reads while its keyspace is absent, and meanwhile the shards change. */
    ABSENT_KEYSPACE,

    /** The tenant's keyspace is dropped, and created with another route or in another pool. */
    REFILL,

    /** It is refilled in another shard with the same leader, so no redirect corrects an old map. */
    SHARED_LEADER,

    /** It is refilled in an eventual pool, which supports few of the calls, and then as before. */
    EVENTUAL_REFILL,
    DISK_LIMIT,
    MEMORY_LIMIT,
    QUOTA,
    BUSY_KEY;

    // The order of the constants decides which searches meet an event.

    /** The events that keep the live data and the pools as they are, and need no tenant. */
    static final List<Event> STEADY = List.copyOf(EnumSet.range(RESTART, LARGE_VALUES));

    /** The events that any workload can meet, because they leave its keyspaces and limits alone. */
    static final List<Event> OF_THE_CLUSTER = List.copyOf(EnumSet.range(RESTART, NEW_POOL));
  }

  private static final String POOL = ClusterOptions.InitialLayout.NAME;
  private static final int MAX_SHARDS = 4;
  private static final int MAX_REFILLS = 12;
  private static final int MAX_DOWN_MILLIS = 3_000;
  private static final Duration WORK_TIMEOUT = Duration.ofMinutes(2);

  /** The time of a backup that does not depend on its size, such as that of its seals. */
  private static final Duration BACKUP_OVERHEAD = Duration.ofSeconds(3);

  private static final LayoutOptions LAYOUT =
      new LayoutOptions("", Duration.ofSeconds(8), Duration.ofSeconds(2));

  private final ClusterDriver cluster;
  private final WebShop shop;
  private final BulkJobs jobs;
  private final CallFailures failures;
  private final SplittableRandom random;
  private final @Nullable OrdinaryTenant tenant;
  private final List<String> pools = new ArrayList<>(List.of(POOL));
  private final List<String> members = new ArrayList<>();
  private final Deque<String> spares = new ArrayDeque<>();

  /** Starts three or four nodes, and keeps one more for a replacement. */
  static ClusterDriver start(SimulationOptions options, long seed) {
    SplittableRandom random = new SplittableRandom(~seed);
    int founders = random.nextInt(3, 5);
    return start(options, seed, founders, random.nextInt(1, 3), LAYOUT, random);
  }

  /** Keeps the parents of a split for longer than a tenant's watch may pause. */
  static ClusterDriver startForTenant(long seed) {
    LayoutOptions layout = new LayoutOptions("", LAYOUT.repairDelay(), Duration.ofSeconds(6));
    return start(SimulationOptions.defaults(), seed, 3, 1, layout, new SplittableRandom(~seed));
  }

  private static ClusterDriver start(
      SimulationOptions options,
      long seed,
      int founders,
      int shards,
      LayoutOptions layout,
      SplittableRandom random) {
    // With the default interval between snapshots, only its size limits the log.
    NodeLimits limits =
        random.nextBoolean() ? NodeLimits.TIGHT : new NodeLimits(NodeLimits.TIGHT.bytes(), 10_000);
    return ClusterDriver.start(
        options.nodes(founders + 1).shards(shards),
        limits.withShortGrace().withClockSkew(Duration.ofMillis(200)),
        node -> layout,
        founders,
        seed);
  }

  /** Returns the events for a cluster of {@link #startForTenant}, with a client of their own. */
  static RoutineEvents of(
      ClusterDriver cluster, CallFailures failures, @Nullable OrdinaryTenant tenant) {
    Kv client = cluster.connect();
    Mix mix = Mix.ordinary(cluster.world().random().split(), List.of(client));
    return new RoutineEvents(
        cluster, new WebShop(cluster, mix), new BulkJobs(cluster, client), failures, tenant);
  }

  RoutineEvents(
      ClusterDriver cluster,
      WebShop shop,
      BulkJobs jobs,
      CallFailures failures,
      @Nullable OrdinaryTenant tenant) {
    this.tenant = tenant;
    this.cluster = cluster;
    this.shop = shop;
    this.jobs = jobs;
    this.failures = failures;
    this.random = cluster.world().random().split();
    cluster.nodes().forEach(name -> (cluster.node(name).isRunning() ? members : spares).add(name));
    awaitHealth();
  }

  void executeOneOf(List<Event> events) {
    execute(events.get(random.nextInt(events.size())));
  }

  void execute(Event event) {
    String node = members.get(random.nextInt(members.size()));
    cluster.world().trace().say("the event is " + event);
    switch (event) {
      case RESTART -> meet(() -> disturb(() -> restart(node)));
      case CRASH -> meet(() -> disturb(() -> crash(node, shortOutage())));
      case LONG_ABSENCE -> meet(() -> disturb(() -> crash(node, WebShop.GRACE.multipliedBy(2))));
      case REPLACEMENT -> meet(() -> disturb(() -> replace(node)));
      case SPLIT -> meet(() -> disturb(this::split));
      case BACKUP -> meet(tenant == null ? this::backUp : this::backUpBesideAppends);
      case FULL_DISK ->
          withoutCrowds(() ->
              jobs.inNewKeyspaces(
                  keyspaces -> meet(() -> disturb(() -> fillDisk(node, keyspaces)))));
      case LARGE_DROP -> meet(() -> jobs.inNewKeyspaces(jobs::loadManyKeys));
      case LARGE_VALUES -> meet(this::writeLargeValues);
      case NEW_POOL -> {
        createPool();
        meetResult();
      }
      case DROP -> meet(this::drop);
      case ABSENT_KEYSPACE -> whileAbsent(() -> meet(this::changeShards));
      case REFILL -> {
        whileAbsent(() -> create(pools.get(random.nextInt(pools.size())), randomRule()));
        meetResult();
      }
      case SHARED_LEADER -> refillUnderSharedLeaders();
      case EVENTUAL_REFILL -> whileAbsent(this::refillInEventualPool);
      case DISK_LIMIT -> whileFull(Limit.DISK, node);
      case MEMORY_LIMIT -> disturb(() -> whileFull(Limit.MEMORY, node));
      case QUOTA -> whileFull(Limit.QUOTA, node);
      case BUSY_KEY -> tenant().contend();
    }
  }

  /** Runs the part of an event during which its condition holds. */
  private void meet(Runnable condition) {
    if (tenant == null) {
      condition.run();
    } else {
      tenant.meet(condition);
    }
  }

  /** Lets each caller make a round under a condition that outlasts its event. */
  private void meetResult() {
    if (tenant != null) {
      tenant.meet(tenant::awaitProgress);
    }
  }

  private OrdinaryTenant tenant() {
    return Objects.requireNonNull(tenant, "this event needs a tenant");
  }

  /** Runs a step that bounds the logs by its own writes, which a crowd of writers would exceed. */
  private void withoutCrowds(Runnable step) {
    if (tenant == null) {
      step.run();
    } else {
      tenant.withoutCrowds(step);
    }
  }

  /** The bound on the logs holds only for the job's own values. */
  private void writeLargeValues() {
    if (tenant == null) {
      jobs.inNewKeyspaces(keyspaces -> jobs.overwriteLargeValues(keyspaces, members));
    } else {
      tenant.writeLargeValues();
    }
  }

  /** Its name sorts before or after that of the first pool. */
  private void createPool() {
    String name = (random.nextBoolean() ? "a" : "z") + pools.size();
    command(new Request.CreatePool(name, PoolMode.RAFT, random.nextInt(1, 3), ""));
    pools.add(name);
    awaitHealth();
  }

  private void drop() {
    failures.during(
        Cause.DROPPED_KEYSPACE,
        () -> {
          cluster.setUp(new Request.DropKeyspace(OrdinaryTenant.KEYSPACE));
          cluster.run(Duration.ofMillis(100));
        });
  }

  private void whileAbsent(Runnable step) {
    tenant()
        .whileOnlyReading(() -> {
          drop();
          cluster.run(Duration.ofSeconds(2));
          if (cluster.catalog().keyspaces().containsKey(OrdinaryTenant.KEYSPACE)) {
            throw new AssertionError("a read has created the dropped keyspace again");
          }
          step.run();
        });
  }

  /** An absent keyspace belongs to no pool, so its callers may depend on the shards of any. */
  private void changeShards() {
    // A watch that the drop has ended starts again only with its caller's next read.
    cluster.run(Duration.ofMillis(2L * OrdinaryTenant.MAX_PAUSE_MILLIS));
    pools.forEach(pool -> disturb(() -> split(pool)));
    if (random.nextBoolean()) {
      createPool();
      create(pools.getLast(), randomRule());
    }
  }

  private RouteRule randomRule() {
    return List.of(RouteRule.single(), RouteRule.tag(), RouteRule.whole()).get(random.nextInt(3));
  }

  private void create(String pool, RouteRule rule) {
    cluster.createKeyspace(OrdinaryTenant.KEYSPACE, pool, rule);
  }

  private void refillInEventualPool() {
    failures.during(
        Cause.EVENTUAL_POOL,
        () -> {
          create(WebShop.POOL, randomRule());
          meet(tenant()::useEventualPool);
          drop();
        });
  }

  private void refillUnderSharedLeaders() {
    while (shards(POOL) <= members.size()) {
      disturb(() -> split(POOL));
    }
    refillUntil(shard -> !neighbors(shard).isEmpty());
    tenant().awaitProgress();
    for (int i = 0; i < 2; i++) {
      Set<Long> neighbors = neighbors(shardOfTenant());
      refillUntil(shard -> neighbors.contains(shard.group()));
      if (!neighbors.contains(shardOfTenant().group())) {
        return;
      }
      meetResult();
    }
  }

  /**
   * A keyspace's number decides its shard. Leaders may move meanwhile, so the tries are limited.
   */
  private void refillUntil(Predicate<ShardMap.Shard> isWanted) {
    whileAbsent(() -> {
      create(POOL, RouteRule.single());
      for (int i = 0; i < MAX_REFILLS && !isWanted.test(shardOfTenant()); i++) {
        drop();
        create(POOL, RouteRule.single());
      }
    });
  }

  private ShardMap.Shard shardOfTenant() {
    ShardMap map = cluster.shardMap();
    return map.shard(map.keyspace(OrdinaryTenant.KEYSPACE), Bytes.EMPTY);
  }

  /** Returns the other groups of the pool that have the same leader. */
  private Set<Long> neighbors(ShardMap.Shard shard) {
    return Objects.requireNonNull(cluster.shardMap().pools().get(POOL)).shards().stream()
        .filter(it -> it.group() != shard.group() && Objects.equals(it.leader(), shard.leader()))
        .map(ShardMap.Shard::group)
        .collect(Collectors.toSet());
  }

  private void whileFull(Limit limit, String node) {
    Testbed limits = new Testbed(cluster);
    failures.during(
        Cause.FULL_STORE,
        () -> {
          limits.reach(limit, OrdinaryTenant.KEYSPACE, node);
          tenant().meetFullStore();
          limits.relieve(limit, OrdinaryTenant.KEYSPACE, node);
        });
  }

  private void disturb(Runnable event) {
    failures.during(
        Cause.DISTURBANCE,
        () -> {
          event.run();
          awaitHealth();
        });
  }

  private void fillDisk(String node, List<AsyncKeyspace> keyspaces) {
    List<String> others = members.stream().filter(member -> !member.equals(node)).toList();
    cluster.node(node).whileDiskIsFull(() -> jobs.overwriteLargeValues(keyspaces, others));
  }

  private Duration shortOutage() {
    return Duration.ofMillis(random.nextInt(100, MAX_DOWN_MILLIS));
  }

  private void restart(String node) {
    command(new Request.Administer(Action.BEGIN_MAINTENANCE, node, 0));
    cluster.run(Duration.ofSeconds(1));
    crash(node, shortOutage());
    command(new Request.Administer(Action.END_MAINTENANCE, node, 0));
  }

  private void crash(String node, Duration outage) {
    if (random.nextBoolean()) {
      cluster.kill(node);
    } else {
      cluster.losePower(node);
    }
    cluster.run(outage);
    cluster.restart(node);
  }

  private void replace(String node) {
    shop.whileDiskIsLost(() -> cluster.kill(node));
    cluster.run(shortOutage());
    if (spares.isEmpty() || random.nextBoolean()) {
      cluster.node(node).replaceDisk();
      cluster.restart(node);
      return;
    }
    String successor = spares.remove();
    cluster.restart(successor);
    command(new Request.ChangeNode(successor, NodeChange.ADD, false));
    members.set(members.indexOf(node), successor);
    command(new Request.ChangeNode(node, NodeChange.DRAIN, false));
    cluster.poll(node + " to be drained", () -> !cluster.holdsReplicas(node));
    command(new Request.ChangeNode(node, NodeChange.REMOVE, false));
  }

  private int shards(String pool) {
    return Objects.requireNonNull(cluster.catalog().pools().get(pool)).groups().size();
  }

  /** Splits the tenant's pool, which meets this event only once, or else the first pool. */
  private void split() {
    if (tenant != null) {
      split(cluster.shardMap().keyspace(OrdinaryTenant.KEYSPACE).pool());
    } else if (shards(POOL) < MAX_SHARDS) {
      split(POOL);
    }
  }

  private void split(String pool) {
    command(new Request.Administer(Action.SPLIT_POOL, pool, shards(pool)));
  }

  /** The time of a backup must follow from the size of the store at its start. */
  private void backUpBesideAppends() {
    tenant()
        .whileOutrunningBackups(() -> {
          long bytes = backUp(Backup.DEFAULT_RATE, WORK_TIMEOUT).bytes();
          backUp(Backup.MIN_RATE, BACKUP_OVERHEAD.plusMillis(2_000 * bytes / Backup.MIN_RATE));
        });
  }

  private void backUp() {
    backUp(Backup.DEFAULT_RATE, WORK_TIMEOUT);
  }

  private BackupInfo backUp(long rate, Duration limit) {
    try (Backups backups = BackupTaker.newLocation(cluster.world())) {
      Set<Bytes> keys = new HashSet<>();
      Supplier<BackupInfo> backUpAndReplay =
          () -> {
            BackupInfo info = Backup.of(cluster.client()).rate(rate).to(backups);
            backups
                .at(info.moment())
                .replay(row -> {
                  if (row.stored() == null) {
                    keys.remove(row.key());
                  } else {
                    keys.add(row.key());
                  }
                });
            return info;
          };
      CompletableFuture<BackupInfo> done =
          CompletableFuture.supplyAsync(backUpAndReplay, task -> cluster.thread("backup", task));
      BackupInfo info = cluster.await(cluster.world().deadlines().track("a backup", limit, done));
      shop.checkProducts("the backup", keys.stream());
      return info;
    }
  }

  private void awaitHealth() {
    cluster.run(Duration.ofSeconds(1));
    cluster.poll(
        "all nodes to be ready, with their replicas in place",
        () -> cluster.isSettled() && members.stream().allMatch(this::isHealthy));
  }

  private boolean isHealthy(String member) {
    return cluster.node(member).isReady() && cluster.running(member).replicaHealth().isEmpty();
  }

  /** Repeats a command until it is accepted, as a node that has just started may not be known. */
  private void command(Request request) {
    cluster.poll(request + " to be accepted", () -> isAccepted(request));
  }

  private boolean isAccepted(Request request) {
    try {
      cluster.await(cluster.call(request, UnaryOperator.identity()));
      cluster.world().trace().say(request + " is accepted");
      return true;
    } catch (KvException refused) {
      cluster.world().trace().say(request + " is refused: " + refused.getMessage());
      return false;
    }
  }
}
