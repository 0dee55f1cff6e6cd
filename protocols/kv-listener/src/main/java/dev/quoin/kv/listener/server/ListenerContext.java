package dev.quoin.kv.listener.server;

import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.RequestHandler;

/**
 * The state that all connections of a listener share.
 *
 * @param clock the clock used for deadlines
 * @param defaultKeyspace the keyspace for requests that do not specify one
 */
public record ListenerContext(
    RequestHandler handler,
    ListenOptions options,
    Clock clock,
    String defaultKeyspace,
    MemoryBudget memory) {}
