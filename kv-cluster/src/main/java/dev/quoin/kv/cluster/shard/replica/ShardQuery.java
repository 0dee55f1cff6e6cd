package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.core.operation.Query;

/**
 * One shard's part of a read that spans several shards.
 *
 * @param seen the minimum log index that a SEQUENTIAL read must reflect
 */
public record ShardQuery(long group, Query query, long seen) {}
