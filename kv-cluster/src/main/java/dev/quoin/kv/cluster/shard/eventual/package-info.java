/**
 * Leaderless, Dynamo-style shards: every replica accepts writes, and the last write of a key wins.
 * {@code docs/guides/consistency.md} describes the guarantees and costs, and {@code
 * docs/internals/eventual.md} the design.
 *
 * <p>Start at {@link dev.quoin.kv.cluster.shard.eventual.EventualReplica}, which stores the writes.
 * {@link dev.quoin.kv.cluster.shard.eventual.Coordinator} executes client requests, and {@link
 * dev.quoin.kv.cluster.shard.eventual.Repair} fetches the writes that a replica has missed. {@link
 * dev.quoin.kv.cluster.shard.eventual.Rebuild} replaces a damaged one, and {@code PurgeHorizon} and
 * {@code PeerWriteFilter} keep deleted keys from returning.
 */
@NullMarked
package dev.quoin.kv.cluster.shard.eventual;

import org.jspecify.annotations.NullMarked;
