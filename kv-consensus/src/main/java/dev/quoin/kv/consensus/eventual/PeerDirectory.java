package dev.quoin.kv.consensus.eventual;

import org.jspecify.annotations.Nullable;

/** The nodes of the cluster, as replicas need to know them. Nodes go by their ids. Thread-safe. */
public interface PeerDirectory {
  /** Returns the id of this node. */
  String self();

  /** Returns the name under which a node is reached, or null if somebody else has it now. */
  @Nullable String name(String id);

  /** Returns whether a node was heard just now, and can be reached; this one always is. */
  boolean isThere(String id);

  /** Returns whether a node says of itself that it lacks writes of a group. */
  boolean isBehind(String id, long group);
}
