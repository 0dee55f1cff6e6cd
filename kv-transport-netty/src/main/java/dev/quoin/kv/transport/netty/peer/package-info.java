/**
 * Traffic between nodes: outgoing links that reconnect automatically, and the listener that
 * receives their messages.
 *
 * <p>Start at {@link dev.quoin.kv.transport.netty.peer.NettyPeers}. May depend on kv-spi,
 * kv-internal, kv-listener, Netty, {@code client} and {@code codec}.
 */
@NullMarked
package dev.quoin.kv.transport.netty.peer;

import org.jspecify.annotations.NullMarked;
