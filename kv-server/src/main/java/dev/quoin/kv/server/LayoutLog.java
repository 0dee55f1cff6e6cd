package dev.quoin.kv.server;

import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.catalog.Split;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.internal.Units;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Logs the changes of members, and the moves and splits in the catalog. Not thread-safe. */
final class LayoutLog {
  private final Cluster cluster;
  private final Clock clock;

  /** When this node first saw each move, by group, and each split, by its first child. */
  private final Map<Long, Long> moveNanos = new HashMap<>();

  private final Map<Long, Long> splitNanos = new HashMap<>();
  private CatalogState last;

  LayoutLog(Cluster cluster, Clock clock) {
    this.cluster = cluster;
    this.clock = clock;
    this.last = cluster.catalog();
  }

  void update(CatalogState now) {
    if (last.isBootstrapped() && !now.equals(last)) {
      now.nodes().values().forEach(this::logNode);
      now.groups().values().forEach(group -> logMove(group, now.moves().get(group.number())));
      moveNanos.keySet().retainAll(now.moves().keySet());
      now.pools().values().forEach(pool -> logSplit(pool, now.lineage().pending(pool.name())));
      if (now.featureLevel() != last.featureLevel()) {
        log("the cluster now has feature level " + now.featureLevel());
      }
    }
    last = now;
  }

  private void logNode(CatalogState.Node node) {
    CatalogState.Node before = last.nodes().get(node.name());
    String subject = "node " + node.name();
    if (before == null || before.state() != node.state()) {
      log(
          subject
              + switch (node.state()) {
                case JOINING -> " asks to join; admit it with: kv node add " + node.name();
                case UP -> " is now a member";
                case DRAINING -> " is being drained";
                case REMOVED -> " was removed";
              });
    } else if (before.incarnation() != node.incarnation()) {
      log(subject + " has started with an empty directory, and gets new replicas");
    } else if (before.traits().isInMaintenance() != node.traits().isInMaintenance()) {
      log(
          subject
              + (node.traits().isInMaintenance() ? " is in maintenance" : " has left maintenance"));
    }
  }

  private void logMove(CatalogState.Group group, CatalogState.@Nullable ActiveMove active) {
    long number = group.number();
    CatalogState.Group before = last.groups().get(number);
    CatalogState.ActiveMove previous = last.moves().get(number);
    if (before == null
        || (active != null && previous != null && active.number() == previous.number())) {
      return;
    }
    // A short move begins and ends between two samples.
    if (previous != null || (active == null && !before.replicas().equals(group.replicas()))) {
      String added = previous == null ? null : previous.move().add();
      log(
          "the move of group %s%s %s%s; its replicas are on %s"
              .formatted(
                  number,
                  size(number),
                  added == null || group.replicas().contains(added) ? "finished" : "was abandoned",
                  duration(moveNanos.remove(number)),
                  group.replicas().stream()
                      .map(id -> new NodeId(id).name())
                      .sorted()
                      .collect(Collectors.joining(", "))));
    }
    if (active != null) {
      moveNanos.put(number, clock.nanos());
      log(
          "moving a replica of group %s%s%s%s"
              .formatted(
                  number,
                  size(number),
                  place(" from ", active.move().remove()),
                  place(" to ", active.move().add())));
    }
  }

  private String place(String preposition, @Nullable String id) {
    if (id == null) {
      return "";
    }
    String name = new NodeId(id).name();
    CatalogState.Node current = cluster.catalog().nodes().get(name);
    return preposition
        + (current == null || current.id().equals(id) ? "" : "the old disk of ")
        + name;
  }

  /** Returns the size of the local replica, if there is one with data. */
  private String size(long group) {
    return cluster.replicas().stream()
        .filter(
            replica -> replica.group() == group && !replica.catchingUp() && replica.dataBytes() > 0)
        .map(replica -> " (" + Units.size(replica.dataBytes()) + " on disk)")
        .findFirst()
        .orElse("");
  }

  private void logSplit(CatalogState.Pool pool, @Nullable Split pending) {
    CatalogState.Pool before = last.pools().get(pool.name());
    Split previous = last.lineage().pending(pool.name());
    if (before == null
        || (pending != null && previous != null && pending.firstChild() == previous.firstChild())) {
      return;
    }
    String duration = duration(previous == null ? null : splitNanos.remove(previous.firstChild()));
    if (before.groups().size() != pool.groups().size()) {
      log(
          "the split of pool %s finished%s; it now has %s shards"
              .formatted(pool.name(), duration, pool.groups().size()));
    } else if (previous != null) {
      log("the split of pool %s was cancelled%s".formatted(pool.name(), duration));
    }
    if (pending != null) {
      splitNanos.put(pending.firstChild(), clock.nanos());
      log(
          "splitting pool %s (%s) into %s shards"
              .formatted(pool.name(), Units.size(pending.bytes()), pending.children().size()));
    }
  }

  private String duration(@Nullable Long beganNanos) {
    return beganNanos == null ? "" : " after " + Units.seconds(clock.nanos() - beganNanos);
  }

  private static void log(String message) {
    ClusterLog.LOG.log(System.Logger.Level.INFO, message);
  }
}
