/**
 * The server side of the native binary protocol for clients.
 *
 * <p>Start at {@link dev.quoin.kv.transport.netty.binary.NativeProtocol}. May depend on kv-spi,
 * kv-internal, kv-listener, Netty and {@code codec}.
 */
@NullMarked
package dev.quoin.kv.transport.netty.binary;

import org.jspecify.annotations.NullMarked;
