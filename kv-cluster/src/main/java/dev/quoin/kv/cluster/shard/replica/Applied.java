package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.core.operation.Result;

/**
 * The result of an applied command, and a log index at which its effect is visible: that of its
 * entry, or a later one if the result of an earlier attempt was returned.
 */
public record Applied(long index, Result result) {}
