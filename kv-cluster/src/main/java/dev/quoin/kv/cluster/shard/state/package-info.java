/**
 * The state of a replica in a storage engine. {@link
 * dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine} applies the log of a Raft group, and
 * {@link dev.quoin.kv.cluster.shard.state.LastWriteWinsStore} merges the writes of an eventual
 * pool.
 *
 * <p>Depends on the subpackages of {@code core}, and on no other part of a replica.
 */
@NullMarked
package dev.quoin.kv.cluster.shard.state;

import org.jspecify.annotations.NullMarked;
