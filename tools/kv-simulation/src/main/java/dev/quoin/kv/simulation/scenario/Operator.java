package dev.quoin.kv.simulation.scenario;

import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.Verdict;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Request.Action;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/** Follows the runbook for a cluster whose default pool has one shard. */
record Operator(ClusterDriver cluster) {
  private static final Duration MAX_WAIT = Duration.ofMinutes(3);
  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Returns the number of the default keyspace. */
  int keyspace() {
    return cluster.shardMap().keyspace(Kv.DEFAULT_KEYSPACE).number();
  }

  long group() {
    return cluster.catalog().dataPools().get(0).groups().get(0);
  }

  /** Returns the nodes of the shard. */
  List<String> holders() {
    return holders(group());
  }

  /** Returns the nodes that hold a group on their current disks. */
  List<String> holders(long group) {
    CatalogState catalog = cluster.catalog();
    List<String> ids = Objects.requireNonNull(catalog.groups().get(group)).replicas();
    return catalog.nodes().values().stream()
        .filter(node -> ids.contains(node.id()))
        .map(CatalogState.Node::name)
        .toList();
  }

  private List<Cluster> responding() {
    return cluster.nodes().stream()
        .map(cluster::node)
        .filter(node -> node.isRunning() && !node.isPaused())
        .map(node -> Objects.requireNonNull(node.cluster()))
        .toList();
  }

  /** Waits until all nodes are ready, all replicas are healthy, and none has to move. */
  void awaitHealth() {
    await(
        "all replicas to be healthy",
        () ->
            cluster.nodes().stream().allMatch(node -> cluster.node(node).isReady())
                && cluster.isSettled()
                && responding().stream().allMatch(node -> node.replicaHealth().isEmpty()));
  }

  /** Starts and resumes all nodes, frees their disks, and ends their maintenance. */
  void endFaults() {
    for (String name : cluster.nodes()) {
      SimulatedNode node = cluster.node(name);
      node.resizeDisk(Long.MAX_VALUE / 2);
      node.engines().setCheckpointsFit(true);
      if (!node.isRunning()) {
        node.start();
      } else if (node.isPaused()) {
        cluster.resume(name);
      }
    }
    endMaintenance();
  }

  /** Asks once for the maintenance of a node, which the cluster may refuse. */
  boolean beginMaintenance(String node) {
    return isAccepted(new Request.Administer(Action.BEGIN_MAINTENANCE, node, 0));
  }

  private void endMaintenance() {
    for (String node : cluster.nodes()) {
      if (cluster.catalog().isInMaintenance(node)) {
        Request end = new Request.Administer(Action.END_MAINTENANCE, node, 0);
        await("the end of the maintenance of " + node, () -> isAccepted(end));
      }
    }
  }

  /** Puts all other nodes into maintenance, and waits until this one leads the shard. */
  void makeLeader(String leader) {
    endMaintenance();
    for (String node : cluster.nodes()) {
      if (!node.equals(leader)) {
        await("the maintenance of " + node, () -> beginMaintenance(node));
      }
    }
    Cluster own = Objects.requireNonNull(cluster.node(leader).cluster());
    await(leader + " to lead", () -> leader.equals(own.shard(group()).leader()));
  }

  /** Runs {@code kv shard compare}. */
  Verdict.Kind compare() {
    Cluster node = responding().get(0);
    node.compareReplicas();
    await(
        "the comparison to end",
        () -> node.comparison().filter(run -> run.verdicts().size() == run.shards()).isPresent());
    Verdict verdict = node.comparison().orElseThrow().verdicts().values().iterator().next();
    cluster.world().trace().say("the comparison finds " + verdict);
    return verdict.kind();
  }

  /** Compares until the replicas are equal. That also finds any damage that is still unknown. */
  void awaitEqualReplicas() {
    await(
        "the replicas to be equal",
        () -> {
          awaitHealth();
          return compare() == Verdict.Kind.EQUAL;
        });
  }

  /** Entry 16: has one node lead, and restarts the shard's other nodes empty, one at a time. */
  void rebuildAllFrom(String right) {
    makeLeader(right);
    for (int wiped = 0;
        wiped < cluster.nodes().size() && compare() == Verdict.Kind.UNDECIDED;
        wiped++) {
      String node = cluster.nodes().get(wiped);
      if (!node.equals(right) && holders().contains(node)) {
        cluster.kill(node);
        cluster.node(node).replaceDisk();
        cluster.restart(node);
        awaitHealth();
      }
    }
  }

  /** Entries 11 and 15: continues the shard from its survivor, or recreates it if there is none. */
  void recoverShard() {
    long lost = group();
    await(
        "the recovery to be accepted",
        () -> {
          String survivor =
              holders().stream()
                  .filter(node -> cluster.node(node).isRunning())
                  .findFirst()
                  .orElse(Request.Administer.NO_SURVIVOR);
          return group() != lost
              || isAccepted(new Request.Administer(Action.RECOVER_GROUP, survivor, lost));
        });
  }

  private boolean isAccepted(Request request) {
    List<Cluster> nodes = responding();
    String asked = nodes.get(cluster.world().random().nextInt(nodes.size())).node();
    try {
      cluster.await(cluster.node(asked).call(request, TIMEOUT, UnaryOperator.identity()));
      cluster.world().trace().say(request + " is accepted");
      return true;
    } catch (KvException refused) {
      return false;
    }
  }

  private void await(String what, BooleanSupplier condition) {
    long end = cluster.world().time().nanos() + MAX_WAIT.toNanos();
    while (!condition.getAsBoolean()) {
      if (cluster.world().time().nanos() > end) {
        throw new AssertionError(
            "timed out waiting for %s; the nodes report %s"
                .formatted(
                    what,
                    responding().stream()
                        .map(node -> node.node() + node.replicaHealth())
                        .toList()));
      }
      cluster.run(POLL);
    }
  }
}
