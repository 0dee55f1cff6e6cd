package dev.quoin.kv.simulation.scenario;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.simulation.workload.DirectClients;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Request.Action;
import dev.quoin.kv.spi.message.Request.NodeChange;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Restarts, wipes, adds and drains nodes, each at the instant when the product calls it safe. No
 * call through a running node may fail meanwhile, and no entry may be lost.
 */
final class ImpatientOperator {
  /** What the operator waits for before stopping a node. */
  enum Signal {
    /** All nodes are ready. */
    READINESS,

    /** No node reports an obstacle to the upgrade check. */
    UPGRADE_CHECK,

    /** The cluster accepts the node's maintenance. */
    MAINTENANCE
  }

  private enum Step {
    RESTART,
    WIPE,
    ADD,
    DRAIN
  }

  private static final int FOUNDERS = 3;
  private static final int SPARES = 2;
  private static final int STEPS = 6;
  private static final int MAX_DOWN_MILLIS = 1_500;
  private static final int MAX_SYNC_NANOS = 30_000_000;
  private static final Duration MAX_WAIT = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(5);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final ClusterDriver cluster;
  private final SplittableRandom random;
  private final Signal signal;
  private final Predicate<SimulatedNode> isReady;
  private final List<SimulatedNode> members = new ArrayList<>();
  private final Deque<SimulatedNode> spares = new ArrayDeque<>();

  static ClusterDriver start(SimulationOptions options, long seed) {
    int shards = new SplittableRandom(~seed).nextInt(1, 4);
    return ClusterDriver.start(
        options.nodes(FOUNDERS + SPARES).shards(shards), NodeLimits.TIGHT, FOUNDERS, seed);
  }

  /** Creates an operator who waits for a random signal. */
  static ImpatientOperator of(ClusterDriver cluster) {
    Signal signal = Signal.values()[cluster.world().random().nextInt(Signal.values().length)];
    return new ImpatientOperator(cluster, signal, SimulatedNode::isReady);
  }

  ImpatientOperator(ClusterDriver cluster, Signal signal, Predicate<SimulatedNode> isReady) {
    this.cluster = cluster;
    this.random = cluster.world().random().split();
    this.signal = signal;
    this.isReady = isReady;
    cluster.nodes().stream()
        .map(cluster::node)
        .forEach(node -> (node.isRunning() ? members : spares).add(node));
  }

  /** Returns the number of calls made, or throws an {@link AssertionError} for a violation. */
  int run() {
    await("the cluster to be ready", () -> members.stream().allMatch(isReady));
    if (random.nextBoolean()) {
      command(new Request.CreatePool("eventual", PoolMode.EVENTUAL, 1, ""));
    }
    DirectClients clients = new DirectClients(cluster);
    clients.begin();
    cluster.world().trace().say("the operator waits for " + signal);
    for (int i = 0; i < STEPS; i++) {
      execute(Step.values()[random.nextInt(Step.values().length)]);
    }
    await("the last node to be ready", () -> members.stream().allMatch(isReady));
    int calls = clients.end();
    Map<Bytes, Bytes> contents = cluster.contents(Kv.DEFAULT_KEYSPACE);
    clients.check(contents);
    return calls;
  }

  private void execute(Step step) {
    SimulatedNode node = members.get(random.nextInt(members.size()));
    if (step == Step.ADD && !spares.isEmpty()) {
      add(spares.remove());
    } else if (step == Step.DRAIN && members.size() > FOUNDERS) {
      drain(node);
    } else {
      restart(node, step != Step.RESTART);
    }
  }

  private void restart(SimulatedNode node, boolean wipes) {
    await(signal + " to allow a stop of " + node.name, () -> mayStop(node));
    if (random.nextBoolean()) {
      cluster.kill(node.name);
    } else {
      cluster.losePower(node.name);
    }
    if (wipes) {
      node.replaceDisk();
    }
    cluster.run(Duration.ofMillis(random.nextInt(100, MAX_DOWN_MILLIS)));
    startSlowly(node);
    if (signal == Signal.MAINTENANCE) {
      command(new Request.Administer(Action.END_MAINTENANCE, node.name, 0));
    }
  }

  private boolean mayStop(SimulatedNode node) {
    return switch (signal) {
      case READINESS -> members.stream().allMatch(isReady);
      case UPGRADE_CHECK -> members.stream().allMatch(each -> each.stopObstacles().isEmpty());
      case MAINTENANCE ->
          isAccepted(new Request.Administer(Action.BEGIN_MAINTENANCE, node.name, 0));
    };
  }

  private void add(SimulatedNode node) {
    startSlowly(node);
    command(new Request.ChangeNode(node.name, NodeChange.ADD, false));
    members.add(node);
  }

  private void drain(SimulatedNode node) {
    command(new Request.ChangeNode(node.name, NodeChange.DRAIN, false));
    await(node.name + " to be drained", () -> !cluster.holdsReplicas(node.name));
    members.remove(node);
    cluster.kill(node.name);
    command(new Request.ChangeNode(node.name, NodeChange.REMOVE, false));
  }

  /** A slow disk stands in for large shards, which take a while to copy. */
  private void startSlowly(SimulatedNode node) {
    node.slowSyncs(random.nextInt(MAX_SYNC_NANOS));
    node.start();
  }

  private void command(Request request) {
    await(request + " to be accepted", () -> isAccepted(request));
    cluster.world().trace().say(request + " is accepted");
  }

  private boolean isAccepted(Request request) {
    SimulatedNode asked = members.get(random.nextInt(members.size()));
    try {
      cluster.await(asked.call(request, TIMEOUT, UnaryOperator.identity()));
      return true;
    } catch (KvException refused) {
      return false;
    }
  }

  private void await(String what, BooleanSupplier condition) {
    long end = cluster.world().time().nanos() + MAX_WAIT.toNanos();
    while (!condition.getAsBoolean()) {
      if (cluster.world().time().nanos() > end) {
        throw new AssertionError("timed out waiting for " + what);
      }
      cluster.run(POLL);
    }
  }
}
