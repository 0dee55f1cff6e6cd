package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.internal.status.ReplicaHealth;
import org.jspecify.annotations.Nullable;

/** The liveness of the cluster's nodes, by node id, as eventual replicas need it. Thread-safe. */
public interface PeerDirectory {
  /** Returns the id of this node. */
  String self();

  /** Returns a node's name, or null unless {@code id} is its latest known incarnation. */
  @Nullable String name(String id);

  /** Returns whether a node has responded recently and is connected; always true for this node. */
  boolean isLive(String id);

  /** Returns whether a node may be missing writes of a group, or is unreachable or leaving. */
  boolean isBehind(String id, long group);

  /** Returns the state of a node's replica, or null if the node is unreachable. */
  @Nullable ReplicaHealth health(String id, long group);

  /**
   * Returns whether some node may have a replica that has left a group and has not handed over its
   * writes yet. That is possible for every unreachable node that was not seen without a replica.
   */
  boolean mayAwaitHandoff(long group);
}
