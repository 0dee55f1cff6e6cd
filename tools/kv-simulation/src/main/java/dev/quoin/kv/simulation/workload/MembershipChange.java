package dev.quoin.kv.simulation.workload;

import dev.quoin.kv.cluster.LayoutOptions;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.catalog.CatalogCommand.AdmitNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.DrainNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.SetMaintenance;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/** The membership change in a run, which exposes groups with learners and 1, 2 or 4 voters. */
public enum MembershipChange {
  /** The membership does not change. */
  NONE,

  /** One node bootstraps the cluster, and the others join it. */
  FROM_ONE,

  /** A new node joins and receives the replicas of a node that is drained. */
  EXCHANGE,

  /** Like {@link #EXCHANGE}, while the other nodes enter and leave maintenance in turn. */
  EXCHANGE_WITH_MAINTENANCE,

  /** Two more nodes, in three zones. One stays down, so that the others rebuild its replicas. */
  REPAIR;

  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration REPAIR_DELAY = Duration.ofMillis(700);
  private static final int MAX_START_MILLIS = 2_000;
  private static final int MAX_MAINTENANCE_MILLIS = 600;
  private static final int MAINTENANCE_ROUNDS = 20;

  /** Returns the change for a seed. */
  static MembershipChange of(long seed) {
    return switch (Math.floorMod(seed, 4)) {
      case 1 -> FROM_ONE;
      case 3 -> Math.floorMod(seed, 8) == 3 ? EXCHANGE : EXCHANGE_WITH_MAINTENANCE;
      default -> Math.floorMod(seed, 8) == 2 ? REPAIR : NONE;
    };
  }

  public ClusterDriver start(SimulationOptions options, NodeLimits limits, long seed) {
    int nodes = options.nodes();
    return switch (this) {
      case NONE -> ClusterDriver.start(options, limits, nodes, seed);
      case FROM_ONE -> ClusterDriver.start(options, limits, 1, seed);
      case REPAIR ->
          ClusterDriver.start(
              options.nodes(nodes + 2), limits, MembershipChange::zoned, nodes + 2, seed);
      case EXCHANGE, EXCHANGE_WITH_MAINTENANCE ->
          ClusterDriver.start(options.nodes(nodes + 1), limits, nodes, seed);
    };
  }

  private static LayoutOptions zoned(String node) {
    return new LayoutOptions(
        "zone-" + Integer.parseInt(node.substring(1)) % 3,
        REPAIR_DELAY,
        ClusterDriver.QUICK_LAYOUT.parentRetention());
  }

  /** Schedules the change, which runs concurrently with the workload and the faults. */
  public void begin(ClusterDriver cluster) {
    SplittableRandom random = cluster.world().random().split();
    List<String> nodes = cluster.nodes();
    switch (this) {
      case NONE -> {}
      case REPAIR -> {
        String victim = nodes.get(random.nextInt(nodes.size()));
        cluster.after(
            random.nextInt(MAX_START_MILLIS),
            () -> {
              if (cluster.node(victim).isRunning()) {
                cluster.losePower(victim);
              }
            });
      }
      case FROM_ONE -> nodes.stream().skip(1).forEach(name -> join(cluster, name, random));
      case EXCHANGE, EXCHANGE_WITH_MAINTENANCE -> {
        String drained = nodes.get(random.nextInt(nodes.size() - 1));
        exchange(cluster, drained);
        if (this == EXCHANGE_WITH_MAINTENANCE) {
          List<String> others = nodes.stream().filter(name -> !name.equals(drained)).toList();
          rotateMaintenance(cluster, others, random, MAINTENANCE_ROUNDS);
        }
      }
    }
  }

  /** Lets the last node join and drains another, in either order. */
  static void exchange(ClusterDriver cluster, String drained) {
    SplittableRandom random = cluster.world().random().split();
    join(cluster, cluster.nodes().getLast(), random);
    cluster.after(
        random.nextInt(MAX_START_MILLIS), () -> change(cluster, new DrainNode(drained, false)));
  }

  /** Puts one node after another into maintenance, so that transfers overlap with the moves. */
  private static void rotateMaintenance(
      ClusterDriver cluster, List<String> nodes, SplittableRandom random, int rounds) {
    if (rounds == 0) {
      return;
    }
    String node = nodes.get(random.nextInt(nodes.size()));
    Runnable next = () -> rotateMaintenance(cluster, nodes, random, rounds - 1);
    Runnable leave = () -> change(cluster, new SetMaintenance(node, false), next);
    change(
        cluster,
        new SetMaintenance(node, true),
        () -> cluster.after(random.nextInt(MAX_MAINTENANCE_MILLIS), leave));
  }

  private static void join(ClusterDriver cluster, String name, SplittableRandom random) {
    cluster.after(
        random.nextInt(MAX_START_MILLIS),
        () -> {
          if (!cluster.node(name).isRunning()) {
            cluster.restart(name);
          }
          change(cluster, new AdmitNode(name));
        });
  }

  private static void change(ClusterDriver cluster, CatalogCommand command) {
    change(cluster, command, () -> {});
  }

  /** Retries a command on random nodes until it succeeds, since a new node may not be known yet. */
  private static void change(ClusterDriver cluster, CatalogCommand command, Runnable then) {
    List<SimulatedNode> running =
        cluster.nodes().stream().map(cluster::node).filter(SimulatedNode::isRunning).toList();
    if (running.isEmpty()) {
      cluster.after(PAUSE.toMillis(), () -> change(cluster, command, then));
      return;
    }
    SimulatedNode asked = running.get(cluster.world().random().nextInt(running.size()));
    boolean[] over = new boolean[1];
    Runnable again =
        () -> {
          if (!over[0]) {
            over[0] = true;
            cluster.after(PAUSE.toMillis(), () -> change(cluster, command, then));
          }
        };
    var _ =
        asked
            .change(command, TIMEOUT)
            .whenComplete((done, failure) -> {
              if (failure != null) {
                again.run();
              } else if (!over[0]) {
                over[0] = true;
                cluster.world().trace().say(command + " is done");
                cluster.after(0, then);
              }
            });
    // Also retry after a timeout, because a node that crashes never responds.
    cluster.after(2 * TIMEOUT.toMillis(), again);
  }
}
