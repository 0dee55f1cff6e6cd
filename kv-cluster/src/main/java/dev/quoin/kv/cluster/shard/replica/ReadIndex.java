package dev.quoin.kv.cluster.shard.replica;

import java.util.concurrent.CompletableFuture;

/** Obtains the index that a replica must apply before it serves a linearizable read. */
@FunctionalInterface
public interface ReadIndex {
  /**
   * Starts a round in which a majority confirms the leader. The caller runs one round at a time.
   * Called on the Raft loop; must not block or throw.
   *
   * @return an index at least as high as the last one passed to {@link Replica#committed} on the
   *     leader when the round started. Completes in bounded time. Fails with a KvException, which
   *     is UNAVAILABLE if there is no leader
   */
  CompletableFuture<Long> acquire();
}
