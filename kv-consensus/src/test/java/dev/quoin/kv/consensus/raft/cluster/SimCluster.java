package dev.quoin.kv.consensus.raft.cluster;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import dev.quoin.kv.consensus.raft.loop.GroupOptions;
import dev.quoin.kv.consensus.raft.transport.MessageRouter;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import dev.quoin.kv.tck.reference.ManualScheduler;
import io.microraft.Ordered;
import io.microraft.RaftEndpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Nodes with several Raft groups, run on the test's thread in simulated time. Loops, syncs and the
 * network take turns, and time advances only when all of them are idle.
 */
public final class SimCluster {
  private static final String CLUSTER = "sim";

  /** The timeout of a wait, in simulated time. */
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  final FakeClock clock = new FakeClock();
  private final ManualScheduler scheduler = new ManualScheduler();
  private final LoopbackTransport network =
      LoopbackTransport.in(Platform.system().withClock(clock).withScheduler(scheduler));
  private final SplittableRandom random;
  private final int groups;
  private final GroupOptions options;
  private final List<RaftEndpoint> members = new ArrayList<>();
  private final Map<String, MemoryLog> logs = new TreeMap<>();
  final Map<String, SimNode> nodes = new TreeMap<>();
  private final Set<Set<String>> cuts = new HashSet<>();

  /** Creates and starts a cluster. */
  SimCluster(int size, int groups, GroupOptions options, long seed) {
    this.groups = groups;
    this.options = options;
    this.random = new SplittableRandom(seed);
    for (int i = 0; i < size; i++) {
      String name = String.valueOf((char) ('a' + i));
      members.add(new RaftId(name));
      logs.put(name, new MemoryLog());
    }
    logs.keySet().forEach(this::start);
  }

  /** Starts a node that belongs to no group yet. */
  SimNode join(String name) {
    logs.put(name, new MemoryLog());
    return start(name);
  }

  /** Starts a node from its log. */
  SimNode start(String name) {
    SimNode node = new SimNode(new NodeId(name), logs.get(name), network.peer(), clock);
    node.listener =
        node.peers.listen(
            ListenOptions.at(new Endpoint("localhost", 0)).clusterId(CLUSTER), node.router);
    nodes.put(name, node);
    nodes.values().forEach(other -> connect(node, other));
    nodes.values().forEach(other -> connect(other, node));
    node.startGroups(groups, members, options, random);
    return node;
  }

  private void connect(SimNode from, SimNode to) {
    if (from != to && !cuts.contains(Set.of(from.id.text(), to.id.text()))) {
      Endpoint there = to.listener.endpoint();
      from.router.connect(
          to.id,
          new MessageRouter.Links(
              from.peers.link(there, CLUSTER, from.id.text()),
              from.peers.link(there, CLUSTER, from.id.text())));
    }
  }

  /** Simulates a power loss, which loses the node's unsynced writes. */
  void crash(String name) {
    SimNode node = nodes.remove(name);
    node.peers.close();
    nodes.values().forEach(other -> other.router.disconnect(node.id));
    logs.get(name).losePower();
  }

  /** Disconnects two nodes from each other. */
  void cut(String one, String other) {
    cuts.add(Set.of(one, other));
    nodes.get(one).router.disconnect(new NodeId(other));
    nodes.get(other).router.disconnect(new NodeId(one));
  }

  /** Restores all links. */
  void heal() {
    cuts.clear();
    for (SimNode from : nodes.values()) {
      nodes.values().forEach(to -> connect(from, to));
    }
  }

  /** Runs one turn of every node and the network, and advances the time if all were idle. */
  void step() {
    boolean worked = false;
    for (SimNode node : nodes.values()) {
      worked |= node.step();
    }
    worked |= scheduler.size() > 0;
    scheduler.runAll();
    if (!worked) {
      long wait =
          nodes.values().stream().mapToLong(n -> n.loop.nanosUntilWork()).min().orElseThrow();
      clock.advance(Duration.ofNanos(Math.max(1, Math.min(wait, Duration.ofMillis(10).toNanos()))));
    }
  }

  void until(String what, BooleanSupplier condition) {
    long end = clock.nanos() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (clock.nanos() > end) {
        throw new AssertionError(
            "waiting for \"%s\" timed out after %s: %s".formatted(what, TIMEOUT, describe()));
      }
      step();
    }
  }

  private String describe() {
    StringBuilder text = new StringBuilder();
    for (SimNode node : nodes.values()) {
      node.groups.forEach(
          (number, group) -> {
            var report = group.node().getReport();
            node.step();
            text.append("\n%s/%d: ".formatted(node.id, number));
            text.append(report.isDone() ? report.join().getResult() : node.loop.haltedBy());
          });
    }
    return text.toString();
  }

  void run(Duration time) {
    long end = clock.nanos() + time.toNanos();
    while (clock.nanos() < end) {
      step();
    }
  }

  Optional<SimNode> leader(long group) {
    return nodes.values().stream()
        .filter(node -> node.leads(group))
        .max((a, b) -> Integer.compare(term(a, group), term(b, group)));
  }

  static int term(SimNode node, long group) {
    return node.groups.get(group).node().getTerm().getTerm();
  }

  SimNode awaitLeader(long group) {
    until("a leader of group " + group, () -> leader(group).isPresent());
    return leader(group).orElseThrow();
  }

  static CompletableFuture<Ordered<Object>> propose(SimNode node, long group, String word) {
    return node.groups.get(group).node().replicate(Operation.of(Bytes.utf8(word)));
  }

  /** Proposes a word at the current leader until it is committed. */
  void commit(long group, String word) {
    List<CompletableFuture<Ordered<Object>>> tries = new ArrayList<>();
    until(
        word + " is committed",
        () -> {
          if (tries.isEmpty() || tries.get(0).isCompletedExceptionally()) {
            tries.clear();
            leader(group).ifPresent(node -> tries.add(propose(node, group, word)));
          }
          return !tries.isEmpty() && tries.get(0).isDone() && !failed(tries.get(0));
        });
  }

  private static boolean failed(CompletableFuture<?> future) {
    return future.isCompletedExceptionally();
  }

  List<String> words(String node, long group) {
    return nodes.get(node).machines.get(group).words();
  }
}
