package dev.quoin.kv.consensus.replica;

import dev.quoin.kv.core.operation.Result;

/**
 * The outcome of an applied command.
 *
 * @param index a log index at which the command's effect is visible: that of its entry, or a later
 *     one if the result of an earlier attempt was returned
 * @param result the command's result
 */
public record Applied(long index, Result result) {}
