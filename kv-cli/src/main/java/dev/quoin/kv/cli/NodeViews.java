package dev.quoin.kv.cli;

import dev.quoin.kv.KvException;
import dev.quoin.kv.client.ClusterAdmin;
import dev.quoin.kv.server.backup.NodeBackups;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.routing.PoolMode;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What the nodes of a cluster report beyond their replicas.
 *
 * @param states the nodes that are joining or draining
 * @param moves the moves in progress, by group
 * @param notes how each node sees the eventual pools, and the state of backups
 */
record NodeViews(
    Map<String, String> states,
    Map<String, String> moves,
    Set<String> warnings,
    Map<String, String> notes) {
  static final String JOINING = "joining";

  /** Asks every node that has answered before. */
  static NodeViews ask(ClusterAdmin admin, ClusterStatus status) {
    NodeViews views =
        new NodeViews(
            new TreeMap<>(), new TreeMap<>(), new LinkedHashSet<>(), new LinkedHashMap<>());
    for (String node : status.map().nodes().keySet()) {
      if (!status.silent().contains(node)) {
        try {
          admin.describe(node).forEach((name, fact) -> views.add(node, name, fact));
        } catch (KvException e) {
          views.warnings.add("node %s did not describe itself: %s".formatted(node, e.getMessage()));
        }
      }
    }
    return views;
  }

  private void add(String node, String name, String fact) {
    if (name.equals(ClusterStatus.NODE_STATES_FACT)) {
      for (String pair : fact.split(",", -1)) {
        states.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
      }
    } else if (name.startsWith(ClusterStatus.MOVE_FACT)) {
      moves.put(name.substring(ClusterStatus.MOVE_FACT.length()), fact);
    } else if (name.startsWith(ClusterStatus.WARNING_FACT)) {
      warnings.add(fact);
    } else if (name.startsWith(PoolMode.FACT)) {
      notes.put(
          "pool %s, as %s sees it".formatted(name.substring(PoolMode.FACT.length()), node), fact);
    } else if (name.startsWith(NodeBackups.FACT)) {
      notes.put("%s (%s)".formatted(name.replace('_', ' '), node), fact);
    }
  }

  /** Returns {@code joining}, {@code draining} or {@code up}. */
  String state(String node) {
    return states.getOrDefault(node, "up");
  }
}
