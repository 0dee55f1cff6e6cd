package dev.quoin.kv.consensus.cluster;

import org.jspecify.annotations.Nullable;

/**
 * Is told what happens in a node's part of a cluster: what metrics hang on. Called on the thread
 * that did it, so an implementation is fast, never blocks and never throws. All methods do nothing
 * unless overridden.
 */
public interface ClusterListener {
  /** Listens to nothing. */
  ClusterListener NONE = new ClusterListener() {};

  /** The log that all replicas share was synced, which took this long. */
  default void logSynced(long nanos) {}

  /**
   * A group of which this node has a replica has another leader, or the same one for another term.
   *
   * @param leader the name of its node, or null while none is known
   */
  default void ledBy(long group, @Nullable String leader, int term) {}

  /** Commands became one entry of so many bytes, which was proposed by this node. */
  default void proposed(int commands, int bytes) {}

  /** Committed entries were applied to a replica together, which took this long. */
  default void applied(int entries, long nanos) {}

  /**
   * This node compared an eventual shard with another one, and fetched the writes it lacked, if
   * any.
   *
   * @param node the name of the other one
   * @param bytes what was sent for it, in both directions
   */
  default void repaired(long group, String node, int entries, long bytes) {}

  /** A quorum round that so many linearizable reads shared has ended. */
  default void readRound(int reads, long nanos) {}
}
