package dev.quoin.kv.consensus.replica;

import dev.quoin.kv.spi.message.Response;

/**
 * The result of a read from a replica.
 *
 * @param index the highest log index that the read may have observed
 * @param response the response to the {@link dev.quoin.kv.core.operation.Query}
 */
public record ReadResult(long index, Response response) {}
