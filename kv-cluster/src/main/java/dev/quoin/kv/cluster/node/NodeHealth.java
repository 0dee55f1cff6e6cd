package dev.quoin.kv.cluster.node;

import dev.quoin.kv.cluster.ClusterHealth;
import dev.quoin.kv.cluster.Redundancy;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.membership.CatalogView;
import dev.quoin.kv.cluster.membership.ClusterClock;
import dev.quoin.kv.cluster.membership.NodeAddresses;
import dev.quoin.kv.cluster.membership.NodeHeartbeat;
import dev.quoin.kv.cluster.membership.PeerNodes;
import dev.quoin.kv.cluster.shard.space.Fullness;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Derives the cluster's health and the operator's warnings from what one node sees. Thread-safe.
 */
record NodeHealth(
    String self,
    Supplier<NodeHeartbeat> heartbeat,
    CatalogView view,
    PeerNodes peerNodes,
    ClusterClock clock) {
  private static final Duration LEAD_WARNING = Duration.ofMinutes(1);

  ClusterHealth health() {
    Set<String> rejected = new HashSet<>(peerNodes.problems().keySet());
    rejected.addAll(peerNodes.conflicts().current().keySet());
    CatalogState state = view.state();
    return ClusterHealth.of(state, redundancy(state), rejected.size());
  }

  Redundancy redundancy(CatalogState state) {
    Map<String, Redundancy.Report> reports = new HashMap<>();
    for (NodeHeartbeat node : running().values()) {
      Map<Long, ReplicaHealth> health = new HashMap<>(node.health());
      // A learner is reported only here.
      node.catchingUp()
          .keySet()
          .forEach(group -> health.putIfAbsent(group, ReplicaHealth.CATCHING_UP));
      if (node.identity().isMember()) {
        reports.put(
            node.identity().id().text(),
            new Redundancy.Report(node.epoch(), node.leads().keySet(), health));
      }
    }
    return new Redundancy(state, reports);
  }

  /** Returns the heartbeats of this node and of those that respond, by name. */
  Map<String, NodeHeartbeat> running() {
    Map<String, NodeHeartbeat> all = peerNodes.present();
    all.put(self, heartbeat.get());
    return all;
  }

  /** Implements {@link ClusterNode#remainder}. */
  @Nullable String remainder(long group) {
    Map<String, NodeHeartbeat> nodes = new TreeMap<>(running());
    for (Long each = group; each != null; each = view.state().lineage().recoveries().get(each)) {
      for (NodeHeartbeat node : nodes.values()) {
        // The target of a move reports 0 until it has data.
        if (node.catchingUp().getOrDefault(each, -1L) >= (each == group ? 1 : 0)) {
          return node.node();
        }
      }
    }
    return null;
  }

  Set<String> stoppedNodes() {
    Set<String> stopped = new TreeSet<>();
    for (CatalogState.Node node : view.state().nodes().values()) {
      Endpoint registered = node.endpoints().get(NodeAddresses.PEER);
      if (registered != null && peerNodes.refuses(registered)) {
        stopped.add(node.name());
      }
    }
    stopped.removeAll(peerNodes.present().keySet());
    return stopped;
  }

  Map<String, String> warnings(@Nullable Joined joined) {
    Map<String, String> warnings = new TreeMap<>();
    if (joined != null) {
      Fullness own = joined.replication().admission().own();
      if (own != null) {
        warnings.compute("memory", (topic, none) -> own.memoryWarning(self));
        warnings.compute("disk", (topic, none) -> own.diskWarning(self));
      }
      warnings.compute("move", (topic, none) -> joined.controller().moveWarning());
    }
    String skew = clock.problem();
    if (skew != null) {
      warnings.put("clock", skew);
    }
    if (clock.leadMillis() > LEAD_WARNING.toMillis()) {
      warnings.put(
          "time",
          "the cluster's time is %s min ahead because a clock was wrong; it will correct itself gradually"
              .formatted(TimeUnit.MILLISECONDS.toMinutes(clock.leadMillis())));
    }
    for (String node : peerNodes.relayed().keySet()) {
      warnings.put(
          "link_" + node,
          "node %s reaches %s only through another node; check the network between them"
              .formatted(self, node));
    }
    peerNodes
        .problems()
        .forEach((node, why) ->
            warnings.put(
                "link_" + node, "node %s cannot connect to %s: %s".formatted(self, node, why)));
    peerNodes.conflicts().current().forEach((node, why) -> warnings.put("member_" + node, why));
    return warnings;
  }
}
