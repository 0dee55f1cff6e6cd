/**
 * The parts of one replica of a shard. Start at {@code group}, which assembles a Raft replica.
 *
 * <p>The other subpackages are {@code log} (the log that a node's replicas share), {@code state}
 * (what a replica keeps in its engine), {@code replica} (batching and applying), {@code snapshot}
 * (the transfer of a state), {@code space} (admission by memory and disk), {@code peer} (calls
 * between nodes) and {@code eventual} (leaderless shards and anti-entropy).
 */
@NullMarked
package dev.quoin.kv.cluster.shard;

import org.jspecify.annotations.NullMarked;
