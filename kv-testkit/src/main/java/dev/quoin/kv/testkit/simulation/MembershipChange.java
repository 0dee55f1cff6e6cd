package dev.quoin.kv.testkit.simulation;

import dev.quoin.kv.consensus.catalog.CatalogCommand;
import dev.quoin.kv.consensus.catalog.CatalogCommand.AdmitNode;
import dev.quoin.kv.consensus.catalog.CatalogCommand.DrainNode;
import dev.quoin.kv.consensus.cluster.Upkeep;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/** The membership change in a run, which exposes groups with learners and 1, 2 or 4 voters. */
enum MembershipChange {
  /** The membership does not change. */
  NONE,

  /** One node bootstraps the cluster, and the others join it. */
  FROM_ONE,

  /** A new node joins and receives the replicas of a node that is drained. */
  EXCHANGE,
  /** Two more nodes, in three zones. One stays down, so that the others rebuild its replicas. */
  REPAIR;

  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration REPAIR_DELAY = Duration.ofMillis(700);
  private static final int MAX_START_MILLIS = 2_000;

  /** Returns the change for a seed. */
  static MembershipChange of(long seed) {
    return switch (Math.floorMod(seed, 4)) {
      case 1 -> FROM_ONE;
      case 3 -> EXCHANGE;
      default -> Math.floorMod(seed, 8) == 2 ? REPAIR : NONE;
    };
  }

  VirtualCluster start(SimulationOptions options, long seed) {
    return switch (this) {
      case NONE -> VirtualCluster.start(options, seed);
      case FROM_ONE -> VirtualCluster.start(options, 1, seed);
      case REPAIR ->
          VirtualCluster.start(
              options.nodes(options.nodes() + 2),
              LogLimits.TIGHT,
              MembershipChange::zoned,
              options.nodes() + 2,
              seed);
      case EXCHANGE ->
          VirtualCluster.start(options.nodes(options.nodes() + 1), options.nodes(), seed);
    };
  }

  private static Upkeep zoned(String node) {
    return new Upkeep(
        "zone-" + Integer.parseInt(node.substring(1)) % 3,
        REPAIR_DELAY,
        VirtualCluster.QUICK_UPKEEP.parentRetention());
  }

  /** Schedules the change, which runs concurrently with the workload and the faults. */
  void begin(VirtualCluster cluster) {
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
      case EXCHANGE -> {
        join(cluster, nodes.get(nodes.size() - 1), random);
        DrainNode drain = new DrainNode(nodes.get(random.nextInt(nodes.size() - 1)), false);
        cluster.after(random.nextInt(MAX_START_MILLIS), () -> change(cluster, drain));
      }
    }
  }

  private static void join(VirtualCluster cluster, String name, SplittableRandom random) {
    cluster.after(
        random.nextInt(MAX_START_MILLIS),
        () -> {
          if (!cluster.node(name).isRunning()) {
            cluster.restart(name);
          }
          change(cluster, new AdmitNode(name));
        });
  }

  /** Retries a command on random nodes until it succeeds, since a new node may not be known yet. */
  private static void change(VirtualCluster cluster, CatalogCommand command) {
    List<SimulatedNode> running =
        cluster.nodes().stream().map(cluster::node).filter(SimulatedNode::isRunning).toList();
    if (running.isEmpty()) {
      cluster.after(PAUSE.toMillis(), () -> change(cluster, command));
      return;
    }
    SimulatedNode asked = running.get(cluster.world().random().nextInt(running.size()));
    boolean[] over = new boolean[1];
    Runnable again =
        () -> {
          if (!over[0]) {
            over[0] = true;
            cluster.after(PAUSE.toMillis(), () -> change(cluster, command));
          }
        };
    var unused =
        asked
            .change(command, TIMEOUT)
            .whenComplete(
                (done, failure) -> {
                  if (failure == null) {
                    over[0] = true;
                    cluster.world().trace().say(command + " is done");
                  } else {
                    again.run();
                  }
                });
    // Also retry after a timeout, because a node that crashes never responds.
    cluster.after(2 * TIMEOUT.toMillis(), again);
  }
}
