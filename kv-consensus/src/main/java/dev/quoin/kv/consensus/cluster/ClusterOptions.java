package dev.quoin.kv.consensus.cluster;

import dev.quoin.kv.consensus.raft.loop.GroupOptions;
import dev.quoin.kv.consensus.replica.ReplicaOptions;
import dev.quoin.kv.spi.transport.Endpoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * How a node takes part in a cluster. Immutable; read as {@code ClusterOptions.of("n1", directory,
 * founders, founders.get("n1")).heartbeat(Duration.ofMillis(50))}.
 *
 * @param node the node's name
 * @param directory what it keeps, all of it
 * @param founders the nodes that the cluster begins with, by name, and where the others reach each;
 *     a node that is not among them, or has lost its disk, asks these to be let in
 * @param listen where this node listens to the others
 * @param reached where the others reach it
 * @param wireId what nodes of the cluster name when they connect, so that those of another one are
 *     refused
 * @param first what the cluster begins with; read when it is founded
 * @param heartbeat how often a leader says that it is there: 10 ms to 1 s, the same on every node;
 *     when five times as long nothing was heard of it, another one is elected
 * @param logBytes about how long the log may become that all replicas of the node share
 * @param replica the bounds of each replica
 * @param groups how Raft groups are run; the same on every node
 * @param maxClockSkew how far this node's clock may differ from the majority's before it is ignored
 */
public record ClusterOptions(
    String node,
    Path directory,
    Map<String, Endpoint> founders,
    Endpoint listen,
    Endpoint reached,
    String wireId,
    First first,
    Duration heartbeat,
    long logBytes,
    ReplicaOptions replica,
    GroupOptions groups,
    Duration maxClockSkew) {
  /** The default of {@link #maxClockSkew}. */
  public static final Duration DEFAULT_MAX_CLOCK_SKEW = Duration.ofSeconds(1);

  private static final long DEFAULT_LOG_BYTES = 256L << 20;
  private static final Duration SHORTEST_HEARTBEAT = Duration.ofMillis(10);
  private static final Duration LONGEST_HEARTBEAT = Duration.ofSeconds(1);

  /**
   * The first pool and the first keyspace, both called {@code default}.
   *
   * @param shards how many shards the pool has
   * @param valueLimitBytes the longest value of the keyspace
   */
  public record First(int shards, int valueLimitBytes) {
    /** The name of the pool and of the keyspace. */
    public static final String NAME = "default";
  }

  /** Keeps an ordered copy; refuses what makes no sense with an IllegalArgumentException. */
  public ClusterOptions {
    founders = Collections.unmodifiableSortedMap(new TreeMap<>(founders));
    if (founders.isEmpty()) {
      throw new IllegalArgumentException("founders: none (expected: >= 1)");
    }
    if (heartbeat.compareTo(SHORTEST_HEARTBEAT) < 0 || heartbeat.compareTo(LONGEST_HEARTBEAT) > 0) {
      throw new IllegalArgumentException(
          "heartbeat: %s (expected: %s to %s)"
              .formatted(heartbeat, SHORTEST_HEARTBEAT, LONGEST_HEARTBEAT));
    }
  }

  /**
   * Returns the options of a node of which nothing special is known.
   *
   * @param endpoint where it listens, and is reached
   */
  public static ClusterOptions of(
      String node, Path directory, Map<String, Endpoint> founders, Endpoint endpoint) {
    return new ClusterOptions(
        node,
        directory,
        founders,
        endpoint,
        endpoint,
        "quoin",
        new First(12, 1 << 20),
        Duration.ofMillis(100),
        DEFAULT_LOG_BYTES,
        ReplicaOptions.defaults(),
        GroupOptions.usual(),
        DEFAULT_MAX_CLOCK_SKEW);
  }

  /** Returns the same options with another beginning of the cluster. */
  public ClusterOptions first(First other) {
    return new ClusterOptions(
        node,
        directory,
        founders,
        listen,
        reached,
        wireId,
        other,
        heartbeat,
        logBytes,
        replica,
        groups,
        maxClockSkew);
  }

  /** Returns the same options with another heartbeat. */
  public ClusterOptions heartbeat(Duration other) {
    return new ClusterOptions(
        node,
        directory,
        founders,
        listen,
        reached,
        wireId,
        first,
        other,
        logBytes,
        replica,
        groups,
        maxClockSkew);
  }
}
