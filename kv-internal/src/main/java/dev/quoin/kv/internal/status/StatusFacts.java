package dev.quoin.kv.internal.status;

import dev.quoin.kv.spi.message.MemberStatus;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The typed form of the facts with which a node describes itself. A fact that the node does not
 * report reads as null, 0 or empty.
 *
 * @param all the facts by name, in display order; empty if the node did not respond
 */
public record StatusFacts(Map<String, String> all) {
  /** The facts of a node that did not respond. */
  public static final StatusFacts NONE = new StatusFacts(Map.of());

  /**
   * The feature levels that a node reports.
   *
   * @param node the highest level that the node supports
   * @param cluster the level at which its cluster runs
   * @param registered the level of each node, as recorded in the catalog
   */
  public record Levels(int node, int cluster, Map<String, Integer> registered) {}

  /** The state of a requested compaction. A node forgets it when it restarts. */
  public record Compaction(boolean isRunning, @Nullable String failure) {}

  /** Returns the node's name. */
  public String node() {
    return all.getOrDefault("node", "");
  }

  public @Nullable String version() {
    return all.get("version");
  }

  public Duration uptime() {
    return Duration.ofSeconds(Long.parseLong(all.getOrDefault("uptime_seconds", "0")));
  }

  /** Returns the epoch of the node's catalog, or -1 for a standalone node. */
  public long epoch() {
    return Long.parseLong(all.getOrDefault("epoch", "-1"));
  }

  public Levels levels() {
    Map<String, Integer> registered = new LinkedHashMap<>();
    pairs("node_feature_levels")
        .forEach((node, level) -> registered.put(node, Integer.valueOf(level)));
    return new Levels(
        Integer.parseInt(all.getOrDefault("feature_level", "0")),
        Integer.parseInt(all.getOrDefault("cluster_feature_level", "0")),
        registered);
  }

  /** Adds the facts that repeat a status as text, apart from the epoch. */
  public static void write(MemberStatus status, Map<String, String> facts) {
    facts.put("feature_level", Integer.toString(status.featureLevel()));
    facts.put("cluster_feature_level", Integer.toString(status.clusterFeatureLevel()));
    facts.put(
        "node_feature_levels",
        status.registeredLevels().entrySet().stream()
            .map(node -> node.getKey() + "=" + node.getValue())
            .collect(Collectors.joining(",")));
    List<String> obstacles = status.stopObstacles();
    facts.put(
        Facts.STOP_OBSTACLES, obstacles.isEmpty() ? Facts.SAFE : String.join("; ", obstacles));
    if (!status.stoppedNodes().isEmpty()) {
      facts.put(Facts.STOPPED_NODES, String.join(",", status.stoppedNodes()));
    }
    if (!status.unreachableNodes().isEmpty()) {
      facts.put(Facts.UNREACHABLE_NODES, String.join(",", status.unreachableNodes()));
    }
  }

  /** Returns whether a node is known to be stopped, as opposed to just not responding. */
  public boolean isStopped(String node) {
    return list(Facts.STOPPED_NODES).contains(node);
  }

  /** Returns whether a node does not respond, whether or not it is known to be stopped. */
  public boolean isUnreachable(String node) {
    return list(Facts.UNREACHABLE_NODES).contains(node);
  }

  public Compaction compaction() {
    String state = all.get(Facts.COMPACTION);
    boolean isRunning = "running".equals(state);
    return new Compaction(isRunning, isRunning ? null : state);
  }

  public boolean isEventual(String pool) {
    return all.containsKey(Facts.EVENTUAL + pool);
  }

  /** Returns whether a pool has a split that has not reached its cutover. */
  public boolean isSplitting(String pool) {
    return list(Facts.SPLITTING).contains(pool);
  }

  /** Returns the number of entries that the node has evicted from its bounded keyspaces. */
  public long evictions() {
    return withPrefix(Facts.EVICTIONS).values().stream().mapToLong(Long::parseLong).sum();
  }

  /** Returns the number in the fact of that name, or null. */
  public @Nullable Long number(String name) {
    String value = all.get(name);
    return value == null ? null : Long.valueOf(value);
  }

  /** Returns the facts whose names start with a prefix, by the rest of their names. */
  public Map<String, String> withPrefix(String prefix) {
    Map<String, String> found = new LinkedHashMap<>();
    all.forEach((name, value) -> {
      if (name.startsWith(prefix)) {
        found.put(name.substring(prefix.length()), value);
      }
    });
    return found;
  }

  /** Returns the pairs in a fact of the form {@code n1=a,n2=b}. */
  public Map<String, String> pairs(String name) {
    Map<String, String> pairs = new LinkedHashMap<>();
    for (String pair : list(name)) {
      int sign = pair.indexOf('=');
      if (sign > 0) {
        pairs.put(pair.substring(0, sign), pair.substring(sign + 1));
      }
    }
    return pairs;
  }

  private List<String> list(String name) {
    String text = all.get(name);
    return text == null ? List.of() : List.of(text.split(",", -1));
  }
}
