package dev.quoin.kv.testkit.simulation;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.ClusterOptions;
import dev.quoin.kv.consensus.cluster.LayoutOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Request.Action;
import dev.quoin.kv.spi.message.Request.NodeChange;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;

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
    LARGE_VALUES
  }

  private static final String POOL = ClusterOptions.InitialLayout.NAME;
  private static final int MAX_SHARDS = 4;
  private static final int MAX_DOWN_MILLIS = 3_000;
  private static final LayoutOptions LAYOUT =
      new LayoutOptions("", Duration.ofSeconds(8), Duration.ofSeconds(2));

  private final VirtualCluster cluster;
  private final WebShop shop;
  private final BulkJobs jobs;
  private final CallFailures failures;
  private final SplittableRandom random;
  private final List<String> members = new ArrayList<>();
  private final Deque<String> spares = new ArrayDeque<>();

  /** Starts three or four nodes, and keeps one more for a replacement. */
  static VirtualCluster start(SimulationOptions options, long seed) {
    SplittableRandom random = new SplittableRandom(~seed);
    int founders = random.nextInt(3, 5);
    int shards = random.nextInt(1, 3);
    // With the default interval between snapshots, only its size limits the log.
    NodeLimits limits =
        random.nextBoolean() ? NodeLimits.TIGHT : new NodeLimits(NodeLimits.TIGHT.bytes(), 10_000);
    return VirtualCluster.start(
        options.nodes(founders + 1).shards(shards),
        limits.withShortGrace().withClockSkew(Duration.ofMillis(200)),
        node -> LAYOUT,
        founders,
        seed);
  }

  RoutineEvents(VirtualCluster cluster, WebShop shop, BulkJobs jobs, CallFailures failures) {
    this.cluster = cluster;
    this.shop = shop;
    this.jobs = jobs;
    this.failures = failures;
    this.random = cluster.world().random().split();
    cluster.nodes().forEach(name -> (cluster.node(name).isRunning() ? members : spares).add(name));
    awaitHealth();
  }

  void execute(Event event) {
    String node = members.get(random.nextInt(members.size()));
    cluster.world().trace().say("the event is " + event);
    switch (event) {
      case RESTART -> disturb(() -> restart(node));
      case CRASH -> disturb(() -> crash(node, shortOutage()));
      case LONG_ABSENCE -> disturb(() -> crash(node, WebShop.GRACE.multipliedBy(2)));
      case REPLACEMENT -> disturb(() -> replace(node));
      case SPLIT -> disturb(this::split);
      case BACKUP -> backUp();
      case FULL_DISK -> jobs.inNewKeyspaces(keyspaces -> disturb(() -> fillDisk(node, keyspaces)));
      case LARGE_DROP -> jobs.inNewKeyspaces(jobs::loadManyKeys);
      case LARGE_VALUES ->
          jobs.inNewKeyspaces(keyspaces -> jobs.overwriteLargeValues(keyspaces, members));
    }
  }

  private void disturb(Runnable event) {
    failures.whileDisturbed(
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
    EventualDrill.poll(cluster, node + " to be drained", () -> !cluster.holdsReplicas(node));
    command(new Request.ChangeNode(node, NodeChange.REMOVE, false));
  }

  private void split() {
    CatalogState.Pool pool = Objects.requireNonNull(cluster.catalog().pools().get(POOL));
    if (pool.groups().size() < MAX_SHARDS) {
      command(new Request.Administer(Action.SPLIT_POOL, POOL, pool.groups().size()));
    }
  }

  private void backUp() {
    try (Backups backups = BackupTaker.newLocation(cluster.world())) {
      Set<Bytes> keys = new HashSet<>();
      cluster.runOnThread(
          "backup",
          () ->
              backups
                  .at(Backup.of(cluster.client()).to(backups).moment())
                  .replay(
                      row -> {
                        if (row.stored() == null) {
                          keys.remove(row.key());
                        } else {
                          keys.add(row.key());
                        }
                      }));
      shop.checkProducts("the backup", keys.stream());
    }
  }

  private void awaitHealth() {
    cluster.run(Duration.ofSeconds(1));
    EventualDrill.poll(
        cluster,
        "all nodes to be ready, with their replicas in place",
        () -> cluster.isSettled() && members.stream().allMatch(this::isHealthy));
  }

  private boolean isHealthy(String member) {
    return cluster.node(member).isReady()
        && EventualDrill.node(cluster, member).replicaHealth().isEmpty();
  }

  /** Repeats a command until it is accepted, as a node that has just started may not be known. */
  private void command(Request request) {
    EventualDrill.poll(cluster, request + " to be accepted", () -> isAccepted(request));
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
