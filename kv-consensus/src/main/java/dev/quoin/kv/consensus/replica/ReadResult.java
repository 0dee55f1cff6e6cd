package dev.quoin.kv.consensus.replica;

import dev.quoin.kv.spi.message.Response;

/**
 * What a read of a replica has found.
 *
 * @param index how far into the group's log it has seen
 * @param response what {@link dev.quoin.kv.core.command.Query} says
 */
public record ReadResult(long index, Response response) {}
