/**
 * Persists Raft state in the node's shared log.
 *
 * <p>Start at {@link dev.quoin.kv.consensus.raft.store.GroupStore}. May use {@code
 * consensus.cluster.shard.log}, {@code consensus.raft.codec} and MicroRaft.
 */
@NullMarked
package dev.quoin.kv.consensus.raft.store;

import org.jspecify.annotations.NullMarked;
