/**
 * The listener: accepts connections, detects the protocol of each from its first bytes, and
 * enforces time and memory limits for all protocols.
 *
 * <p>Start at {@link dev.quoin.kv.listener.server.WireProtocol}, which a protocol implements, and
 * {@link dev.quoin.kv.listener.server.ConnectionContext}, which the protocol receives for each
 * connection. May depend on kv-spi, kv-internal and Netty, but not on a particular protocol.
 */
@NullMarked
package dev.quoin.kv.listener.server;

import org.jspecify.annotations.NullMarked;
