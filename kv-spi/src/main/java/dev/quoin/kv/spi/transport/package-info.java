/**
 * The SPI for network transports, both between clients and nodes and among nodes.
 *
 * <p>Start with {@link dev.quoin.kv.spi.transport.ClientTransport} and {@link
 * dev.quoin.kv.spi.transport.ServerTransport}, or with {@link
 * dev.quoin.kv.spi.transport.PeerTransport} for traffic among nodes. {@code TransportTck} in kv-tck
 * tests an implementation. May depend on {@code dev.quoin.kv}, {@code spi.message}, {@code
 * spi.runtime} and {@code spi.tls}.
 */
@NullMarked
package dev.quoin.kv.spi.transport;

import org.jspecify.annotations.NullMarked;
