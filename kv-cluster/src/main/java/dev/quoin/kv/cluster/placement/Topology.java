package dev.quoin.kv.cluster.placement;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * The nodes that can hold replicas, and how many replicas each pool wants. Immutable.
 *
 * @param zones the zone of each node, by node id. A node with an empty zone shares it with no other
 * @param copies returns the number of replicas that the groups of a pool should have
 */
public record Topology(Map<String, String> zones, ToIntFunction<String> copies) {
  public Topology {
    zones = Collections.unmodifiableSortedMap(new TreeMap<>(zones));
  }

  /** Returns a topology without zones, in which every pool wants {@code copies} replicas. */
  public static Topology of(Collection<String> nodes, int copies) {
    return new Topology(
        nodes.stream().distinct().collect(Collectors.toMap(node -> node, node -> "")),
        pool -> copies);
  }

  public Set<String> nodes() {
    return zones.keySet();
  }

  /** Returns a name that exactly the nodes of one zone share. */
  String zoneOf(String node) {
    String zone = zones.getOrDefault(node, "");
    return zone.isEmpty() ? "#" + node : zone;
  }

  /** Returns the number of replicas that a pool's groups can have on these nodes. */
  int wanted(String pool) {
    return Math.min(copies.applyAsInt(pool), zones.size());
  }

  /**
   * Returns the lowest limit on a group's replicas in one zone that leaves room for all of them.
   */
  int maxPerZone(String pool) {
    Collection<Long> sizes =
        nodes().stream()
            .collect(Collectors.groupingBy(this::zoneOf, Collectors.counting()))
            .values();
    for (int limit = 1; ; limit++) {
      long each = limit;
      if (sizes.stream().mapToLong(size -> Math.min(size, each)).sum() >= wanted(pool)) {
        return limit;
      }
    }
  }

  /** Returns whether one zone holds half of the replicas or more although there are other zones. */
  public boolean isCrowded(Collection<String> replicas) {
    int most = mostInOneZone(replicas);
    return most > 1 && 2 * most >= replicas.size() && mostInOneZone(nodes()) < zones.size();
  }

  /** Returns the largest number of the given nodes that are in one zone. */
  int mostInOneZone(Collection<String> nodes) {
    return nodes.stream().mapToInt(node -> inZoneOf(node, nodes)).max().orElse(0);
  }

  /** Returns how many of {@code nodes} are in the zone of {@code node}. */
  int inZoneOf(String node, Collection<String> nodes) {
    String zone = zones.getOrDefault(node, "");
    int count = 0;
    for (String other : nodes) {
      count += other.equals(node) || (!zone.isEmpty() && zone.equals(zones.get(other))) ? 1 : 0;
    }
    return count;
  }
}
