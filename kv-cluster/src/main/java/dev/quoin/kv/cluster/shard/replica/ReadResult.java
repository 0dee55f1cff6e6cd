package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.spi.message.Response;

/** The response to a query, and the highest log index that the read may have observed. */
public record ReadResult(long index, Response response) {}
