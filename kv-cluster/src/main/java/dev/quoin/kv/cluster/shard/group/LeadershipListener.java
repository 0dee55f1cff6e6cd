package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.spi.consensus.NodeId;
import org.jspecify.annotations.Nullable;

/** Receives a group's leader changes. Called on the group's loop, so it must not block. */
@FunctionalInterface
public interface LeadershipListener {
  /** Called when the leader or the term changes. {@code leader} is null if none is known. */
  void changed(@Nullable NodeId leader, int term);
}
