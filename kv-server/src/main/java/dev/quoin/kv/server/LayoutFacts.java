package dev.quoin.kv.server;

import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.ComparisonProgress;
import dev.quoin.kv.cluster.Verdict;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.placement.Move;
import dev.quoin.kv.cluster.recovery.RouteChanges;
import dev.quoin.kv.internal.status.ComparisonFacts;
import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The facts about replicas, moves, splits, zones and quotas that {@code kv status} and the console
 * show.
 */
final class LayoutFacts {
  /** Above this size, a shard takes minutes to move or to rebuild. */
  private static final long LARGE_SHARD_BYTES = 16L << 30;

  private final Cluster cluster;
  private final CatalogState catalog;
  private final Map<String, String> facts = new LinkedHashMap<>();

  private LayoutFacts(Cluster cluster) {
    this.cluster = cluster;
    this.catalog = cluster.catalog();
  }

  static Map<String, String> of(Cluster cluster) {
    LayoutFacts layout = new LayoutFacts(cluster);
    layout.addNodes();
    layout.addReplicas();
    layout.addComparison();
    layout.addMoves();
    layout.addPools();
    layout.addQuotas();
    return layout.facts;
  }

  private void addNodes() {
    list(
        Facts.NODE_STATES,
        catalog.nodes().values().stream()
            .filter(node ->
                node.state() == CatalogState.NodeState.JOINING
                    || node.state() == CatalogState.NodeState.DRAINING)
            .map(node -> node.name() + "=" + node.state().name().toLowerCase(Locale.ROOT)));
    list(
        Facts.ZONES,
        catalog.nodes().values().stream()
            .filter(node -> !node.traits().zone().isEmpty())
            .map(node -> node.name() + "=" + node.traits().zone()));
    for (CatalogState.Node node : catalog.nodes().values()) {
      if (node.state() == CatalogState.NodeState.DRAINING) {
        facts.put(Facts.UNDRAINED + node.name(), Integer.toString(catalog.involving(node).size()));
      }
      if (node.traits().isLost()) {
        warn(
            "lost_" + node.name(),
            "node %s stays down or stalled, so its replicas are rebuilt on the other nodes; start it again, or drain and remove it"
                .formatted(node.name()));
      }
      if (node.traits().isInMaintenance()) {
        note(
            "maintenance_" + node.name(),
            "node %1$s is in maintenance; let it lead again with: kv node maintenance %1$s --end"
                .formatted(node.name()));
      }
    }
    List<Long> crowded = catalog.crowdedGroups();
    if (!crowded.isEmpty()) {
      warn(
          "zones",
          "groups %s would lose their majority with one zone; they need nodes in three zones"
              .formatted(crowded));
    }
  }

  private void addReplicas() {
    Map<ReplicaHealth, List<Long>> groups = new EnumMap<>(ReplicaHealth.class);
    cluster
        .replicaHealth()
        .forEach((group, health) -> {
          health.write(group, facts);
          groups.computeIfAbsent(health, none -> new ArrayList<>()).add(group);
        });
    groups.forEach((health, numbers) -> {
      String advice =
          switch (health) {
            case HEALTHY, CATCHING_UP -> null;
            case STALLED -> "check the node's disk and its log";
            case DAMAGED ->
                "they are rebuilt if another replica is healthy; see entry 2 of docs/guides/operations.md";
            case FULL -> "free disk space on the node";
          };
      if (advice != null) {
        warn(
            "replicas_" + health.text(),
            "the replicas of groups %s on node %s are %s; %s"
                .formatted(numbers, cluster.node(), health.text(), advice));
      }
    });
  }

  private void addComparison() {
    cluster.findings().forEach((group, finding) -> warn("scrub_" + group, finding));
    cluster.comparison().ifPresent(this::addProgress);
  }

  private void addProgress(ComparisonProgress progress) {
    Map<Long, String> differing = new TreeMap<>();
    Map<Long, String> incomplete = new TreeMap<>();
    progress
        .verdicts()
        .forEach((group, verdict) -> {
          if (verdict.kind() != Verdict.Kind.EQUAL) {
            (verdict.kind() == Verdict.Kind.INCOMPLETE ? incomplete : differing)
                .put(group, verdict.detail());
          }
        });
    new ComparisonFacts(
            progress.verdicts().size(), progress.shards(), progress.bytes(), differing, incomplete)
        .write(facts);
  }

  private void addMoves() {
    cluster
        .copies()
        .forEach((group, progress) ->
            note(
                "copy_" + group,
                "node %s is copying group %s: %s done".formatted(cluster.node(), group, progress)));
    List<Long> stuck = cluster.health().withoutMajority();
    catalog
        .moves()
        .forEach((group, active) -> {
          Move move = active.move();
          String step =
              active.stage() == CatalogState.Stage.ADDING
                  ? "copying to " + move.add()
                  : "removing from " + move.remove();
          facts.put(
              Facts.MOVE + group,
              stuck.contains(group) ? step + ", stuck without a majority" : step);
        });
    if (!stuck.isEmpty()) {
      warn(
          "majority",
          "groups %s have no majority, so their replicas cannot be moved or repaired; see entry %s of docs/guides/operations.md"
              .formatted(stuck, stuck.contains(CatalogState.CATALOG_GROUP) ? 3 : 11));
    }
    for (ReplicaStatus replica : stuck.isEmpty() ? List.<ReplicaStatus>of() : cluster.replicas()) {
      if (stuck.contains(replica.group())
          && catalog.lineage().isUnfilled(replica.group(), replica.lastIndex())) {
        facts.put(
            Facts.UNFILLED + replica.group(),
            "the replica of group %s on node %s missed the split that created the group, so it also lacks entries from before the split"
                .formatted(replica.group(), cluster.node()));
      }
    }
    if (!catalog.pinned().isEmpty()) {
      warn(
          "pinned",
          "the replicas of groups %s are neither moved nor repaired, because a move was cancelled; undo that with: kv move resume"
              .formatted(catalog.pinned()));
    }
  }

  private void addPools() {
    List<CatalogState.Pool> pools =
        catalog.dataPools().stream().filter(pool -> pool.mode() == PoolMode.RAFT).toList();
    list(
        Facts.SPLITTING,
        pools.stream()
            .map(CatalogState.Pool::name)
            .filter(pool -> catalog.lineage().pending(pool) != null));
    cluster.splits().forEach((pool, progress) -> facts.put(Facts.SPLIT + pool, progress));
    List<ReplicaStatus> replicas = cluster.replicas();
    int nodes = catalog.usable().size();
    String confined = RouteChanges.advice(catalog.keyspaces().values());
    if (confined != null && nodes > 1) {
      note("confined", confined);
    }
    for (CatalogState.Pool pool : pools) {
      // A keyspace that is confined to one shard gains nothing from a split.
      boolean canGain =
          catalog.lineage().pending(pool.name()) == null
              && catalog.keyspaces().values().stream()
                  .anyMatch(keyspace ->
                      keyspace.pool().equals(pool.name())
                          && !(keyspace.rule() instanceof RouteRule.Single));
      if (canGain && nodes > pool.copies() && pool.groups().size() < nodes) {
        note(
            "split_" + pool.name(),
            "pool %1$s has %2$s shards for %3$s nodes; spread its load with: kv pool split %1$s"
                .formatted(pool.name(), pool.groups().size(), nodes));
      } else if (canGain
          && replicas.stream()
              .anyMatch(replica ->
                  replica.dataBytes() > LARGE_SHARD_BYTES
                      && pool.groups().contains(replica.group()))) {
        note(
            "split_" + pool.name(),
            "pool %1$s has shards above %2$s GiB, which are slow to move and repair; halve them with: kv pool split %1$s"
                .formatted(pool.name(), LARGE_SHARD_BYTES >> 30));
      }
    }
  }

  private void addQuotas() {
    Map<Integer, Long> sizes = cluster.keyspaceBytes();
    catalog
        .keyspaces()
        .forEach((name, keyspace) -> {
          CatalogState.Quota quota = catalog.quotas().get(keyspace.number());
          if (quota == null) {
            return;
          }
          facts.put(Facts.QUOTA + name, Long.toString(quota.bytes()));
          Long size = sizes.get(keyspace.number());
          if (size != null) {
            facts.put(Facts.SIZE + name, size.toString());
          }
          if (quota.isExceeded()) {
            warn(
                "quota_" + name,
                "keyspace %s has reached its quota and rejects writes; delete entries, or raise the quota"
                    .formatted(name));
          }
        });
  }

  private void list(String fact, Stream<String> items) {
    String joined = items.collect(Collectors.joining(","));
    if (!joined.isEmpty()) {
      facts.put(fact, joined);
    }
  }

  private void warn(String topic, String sentence) {
    facts.put(Facts.WARNING + topic, sentence);
  }

  private void note(String topic, String sentence) {
    facts.put(Facts.NOTE + topic, sentence);
  }
}
