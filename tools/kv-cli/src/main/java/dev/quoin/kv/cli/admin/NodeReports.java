package dev.quoin.kv.cli.admin;

import dev.quoin.kv.KvException;
import dev.quoin.kv.client.ClusterAdmin;
import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.internal.status.ResourceUse;
import dev.quoin.kv.internal.status.StatusFacts;
import dev.quoin.kv.spi.message.ClusterStatus;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The status that the nodes of a cluster report in addition to the status of their replicas.
 *
 * @param states the state of each node that is joining or draining
 * @param moves the replica moves in progress, by group
 * @param notes each node's view of the eventual pools, and the status of backups and splits
 * @param advice sentences that inform or advise the operator
 * @param zones the zone of each node that has one
 * @param certificatesValidUntil the earliest expiry among the certificates of each node with TLS
 * @param factsByNode all that each node has reported
 */
record NodeReports(
    Map<String, String> states,
    Map<String, String> moves,
    Set<String> warnings,
    Map<String, String> notes,
    Set<String> advice,
    Map<String, String> zones,
    Map<String, String> certificatesValidUntil,
    Map<String, Map<String, String>> factsByNode) {
  static final String JOINING = "joining";

  /** Collects the reports of all nodes that were reachable according to {@code status}. */
  static NodeReports collect(ClusterAdmin admin, ClusterStatus status) {
    NodeReports reports =
        new NodeReports(
            new TreeMap<>(),
            new TreeMap<>(),
            new LinkedHashSet<>(),
            new LinkedHashMap<>(),
            new LinkedHashSet<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>());
    for (String node : status.map().nodes().keySet()) {
      if (!status.silent().contains(node)) {
        try {
          reports.add(node, admin.describe(node));
        } catch (KvException e) {
          reports.warnings.add(
              "cannot get details from node %s: %s".formatted(node, e.getMessage()));
        }
      }
    }
    return reports;
  }

  /** Adds the facts that a node has reported. */
  void add(String node, Map<String, String> facts) {
    StatusFacts parsed = new StatusFacts(facts);
    states.putAll(parsed.pairs(Facts.NODE_STATES));
    zones.putAll(parsed.pairs(Facts.ZONES));
    moves.putAll(parsed.withPrefix(Facts.MOVE));
    warnings.addAll(parsed.withPrefix(Facts.WARNING).values());
    advice.addAll(parsed.withPrefix(Facts.NOTE).values());
    facts.forEach((name, value) -> add(node, name, value));
    factsByNode.put(node, facts);
  }

  private void add(String node, String name, String value) {
    if (name.equals(Facts.CERTIFICATES_VALID_UNTIL)) {
      certificatesValidUntil.put(node, value);
    } else if (name.startsWith(Facts.SPLIT)) {
      notes.put("pool " + name.substring(Facts.SPLIT.length()), value);
    } else if (name.equals(Facts.COMPACTION)) {
      notes.put("compaction of " + node, value);
    } else if (name.startsWith(Facts.EVENTUAL)) {
      notes.put(
          "pool %s, as seen by %s".formatted(name.substring(Facts.EVENTUAL.length()), node), value);
    } else if (name.startsWith(Facts.BACKUP)) {
      notes.put("%s (%s)".formatted(name.replace('_', ' '), node), value);
    }
  }

  /** Returns whether all nodes that have reported support a higher level than the cluster has. */
  boolean awaitsFinishOfUpgrade() {
    List<StatusFacts.Levels> all =
        factsByNode.values().stream().map(facts -> new StatusFacts(facts).levels()).toList();
    int level = all.stream().mapToInt(StatusFacts.Levels::cluster).max().orElse(0);
    return level > 0 && all.stream().allMatch(each -> each.node() > level);
  }

  /** Returns a node's use of a resource, or null if it has not reported any. */
  @Nullable ResourceUse use(String node, String resource) {
    return ResourceUse.read(resource, factsByNode.getOrDefault(node, Map.of()));
  }

  ReplicaHealth health(String node, long group) {
    return ReplicaHealth.read(group, factsByNode.getOrDefault(node, Map.of()));
  }

  /** Returns {@code joining}, {@code draining} or {@code up}. */
  String state(String node) {
    return states.getOrDefault(node, "up");
  }
}
