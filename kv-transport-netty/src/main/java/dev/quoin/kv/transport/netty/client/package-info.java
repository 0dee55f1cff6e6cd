/**
 * The client side of the native binary protocol.
 *
 * <p>Start at {@link dev.quoin.kv.transport.netty.client.NettyClient}. May depend on kv-spi,
 * kv-internal, kv-listener, Netty and {@code codec}.
 */
@NullMarked
package dev.quoin.kv.transport.netty.client;

import org.jspecify.annotations.NullMarked;
