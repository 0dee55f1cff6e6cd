package dev.quoin.kv.netty.server;

import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.RequestHandler;

/**
 * What all connections of a listener have in common.
 *
 * @param handler who answers requests
 * @param options the limits
 * @param clock the clock of deadlines
 * @param defaultKeyspace the keyspace of a request that names none
 * @param memory what they may hold together
 */
public record Service(
    RequestHandler handler,
    ListenOptions options,
    Clock clock,
    String defaultKeyspace,
    Memory memory) {}
