package dev.quoin.kv.consensus.group;

import dev.quoin.kv.consensus.raft.codec.NodeId;
import org.jspecify.annotations.Nullable;

/** Receives a group's leader changes. Called on the group's loop, so it must not block. */
@FunctionalInterface
public interface LeadershipListener {
  /**
   * Called when the leader or the term changes.
   *
   * @param leader the leader, or null if none is known
   * @param term the current term
   */
  void changed(@Nullable NodeId leader, int term);
}
