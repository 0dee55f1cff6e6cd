package dev.quoin.kv.cluster;

import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.transport.Endpoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The options of a cluster node. Immutable. For example: {@code ClusterOptions.of("n1", directory,
 * founders, founders.get("n1")).heartbeat(Duration.ofMillis(50))}.
 *
 * @param node the node's name
 * @param directory the directory for all of the node's data
 * @param founders the peer endpoints of the cluster's initial nodes, by name; a node that is not a
 *     founder, or has lost its disk, joins through them
 * @param listen the endpoint on which this node accepts peer connections
 * @param reached the peer endpoint that this node advertises
 * @param wireId the cluster name sent in the peer handshake; nodes with another name are rejected
 * @param first the initial pool and keyspace; used only when the cluster is founded
 * @param heartbeat the Raft heartbeat interval, from 10 ms to 1 s and the same on every node; an
 *     election starts after five intervals without contact with the leader
 * @param logBytes the target size of the log that the node's replicas share
 * @param sessions the limits of client sessions in each shard
 * @param snapshotEvery the number of entries between two snapshots of a shard
 * @param maxClockSkew how far this node's clock may differ from the majority's before it is ignored
 * @param layout the node's zone, and the delays of self-repair and splits
 * @param heap the part of the heap from which the node derives its limits
 */
@Internal
public record ClusterOptions(
    String node,
    Path directory,
    Map<String, Endpoint> founders,
    Endpoint listen,
    Endpoint reached,
    String wireId,
    InitialLayout first,
    Duration heartbeat,
    long logBytes,
    SessionOptions sessions,
    int snapshotEvery,
    Duration maxClockSkew,
    LayoutOptions layout,
    HeapShare heap) {
  /** The default of {@link #maxClockSkew}. */
  public static final Duration DEFAULT_MAX_CLOCK_SKEW = Duration.ofSeconds(1);

  /** The default of {@link #snapshotEvery}. */
  public static final int DEFAULT_SNAPSHOT_EVERY = 10_000;

  private static final long DEFAULT_LOG_BYTES = 256L << 20;
  private static final Duration MIN_HEARTBEAT = Duration.ofMillis(10);
  private static final Duration MAX_HEARTBEAT = Duration.ofSeconds(1);

  /** The shard count of the initial pool, and the limits of the initial keyspace. */
  public record InitialLayout(int shards, SizeLimits limits) {
    /** The name of the pool and of the keyspace. */
    public static final String NAME = "default";
  }

  /** Validates the options and copies the founders into a sorted map. */
  public ClusterOptions {
    founders = Collections.unmodifiableSortedMap(new TreeMap<>(founders));
    if (founders.isEmpty()) {
      throw new IllegalArgumentException("at least one founder is required");
    }
    if (heartbeat.compareTo(MIN_HEARTBEAT) < 0 || heartbeat.compareTo(MAX_HEARTBEAT) > 0) {
      throw new IllegalArgumentException(
          "heartbeat: %s (expected: %s to %s)".formatted(heartbeat, MIN_HEARTBEAT, MAX_HEARTBEAT));
    }
  }

  /** Returns the default options for a node that listens on and advertises {@code endpoint}. */
  public static ClusterOptions of(
      String node, Path directory, Map<String, Endpoint> founders, Endpoint endpoint) {
    return new ClusterOptions(
        node,
        directory,
        founders,
        endpoint,
        endpoint,
        "quoin",
        new InitialLayout(3, SizeLimits.DEFAULT),
        Duration.ofMillis(100),
        DEFAULT_LOG_BYTES,
        SessionOptions.defaults(),
        DEFAULT_SNAPSHOT_EVERY,
        DEFAULT_MAX_CLOCK_SKEW,
        LayoutOptions.DEFAULTS,
        HeapShare.WHOLE);
  }

  public ClusterOptions first(InitialLayout other) {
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
        sessions,
        snapshotEvery,
        maxClockSkew,
        layout,
        heap);
  }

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
        sessions,
        snapshotEvery,
        maxClockSkew,
        layout,
        heap);
  }
}
