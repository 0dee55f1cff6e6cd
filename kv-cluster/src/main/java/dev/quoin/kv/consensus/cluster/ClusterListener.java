package dev.quoin.kv.consensus.cluster;

import org.jspecify.annotations.Nullable;

/**
 * Receives events from a cluster node, for example to record metrics. Methods are called on the
 * thread that caused the event, so they must be fast and must not block or throw. All methods do
 * nothing by default.
 */
public interface ClusterListener {
  ClusterListener NONE = new ClusterListener() {};

  /** Called after a sync of the shared log, with its duration. */
  default void logSynced(long nanos) {}

  /**
   * Called when the leader or the term changes in a group that has a replica on this node.
   *
   * @param leader the name of the leader's node, or null if no leader is known
   */
  default void ledBy(long group, @Nullable String leader, int term) {}

  /** Called when this node proposes a log entry, with its number of commands and its size. */
  default void proposed(int commands, int bytes) {}

  /** Called after a replica has applied a batch of committed entries, with the duration. */
  default void applied(int entries, long nanos) {}

  /**
   * Called after an anti-entropy session of an eventual shard that transferred any data.
   *
   * @param node the name of the peer
   * @param entries the number of missing writes that were fetched, possibly 0
   * @param bytes the bytes transferred in both directions
   */
  default void repaired(long group, String node, int entries, long bytes) {}

  /** Called when a comparison that this node runs finds that the replicas of a shard differ. */
  default void replicasDiffer(long group) {}

  /** Called after a quorum round, with the number of linearizable reads that shared it. */
  default void readRound(int reads, long nanos) {}
}
