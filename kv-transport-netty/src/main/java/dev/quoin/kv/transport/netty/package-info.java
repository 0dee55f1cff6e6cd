/**
 * The Netty transport. One client port serves the native binary protocol, JSON lines and RESP;
 * traffic between nodes uses a separate listener.
 *
 * <p>Start at {@link dev.quoin.kv.transport.netty.NettyTransport}. May depend on kv-spi,
 * kv-internal, kv-listener, kv-resp and Netty, but not on an engine, another transport or a higher
 * layer. The public API exposes no Netty types.
 */
@NullMarked
package dev.quoin.kv.transport.netty;

import org.jspecify.annotations.NullMarked;
