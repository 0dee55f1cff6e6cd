/**
 * The encoding of the native binary protocol: the handshake, frames, and the {@code spi.message}
 * records inside them. {@code docs/reference/native.md} specifies the protocol.
 *
 * <p>Start at {@link dev.quoin.kv.transport.netty.codec.Frame} for the frame layout; {@link
 * dev.quoin.kv.transport.netty.codec.RequestCodec} and {@link
 * dev.quoin.kv.transport.netty.codec.ResponseCodec} encode the bodies. Every received length is
 * checked against its frame before memory is allocated. May depend on kv-spi, kv-internal,
 * kv-listener and Netty.
 */
@NullMarked
package dev.quoin.kv.transport.netty.codec;

import org.jspecify.annotations.NullMarked;
