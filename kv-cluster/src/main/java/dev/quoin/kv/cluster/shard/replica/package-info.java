/**
 * One group's replica: batches commands into log entries and applies committed entries to an
 * engine. Independent of the consensus algorithm.
 *
 * <p>Start at {@link dev.quoin.kv.cluster.shard.replica.Replica}. May use {@code kv-core}, {@code
 * kv-spi} and {@code kv-internal}. Starts no threads: work runs on the Raft loop (see {@link
 * dev.quoin.kv.cluster.shard.replica.Proposals}) or on the supplied scheduler.
 */
@NullMarked
package dev.quoin.kv.cluster.shard.replica;

import org.jspecify.annotations.NullMarked;
