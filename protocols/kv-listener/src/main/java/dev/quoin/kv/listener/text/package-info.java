/**
 * The connection handler that RESP, JSON lines and HTTP share. It executes commands one after
 * another and sends their replies in the same order.
 *
 * <p>Start at {@link dev.quoin.kv.listener.text.TextConnection}. A protocol supplies a {@link
 * dev.quoin.kv.listener.text.Dialect}, which parses bytes into {@link
 * dev.quoin.kv.listener.text.Step}s. May depend on kv-spi, kv-internal, Netty and {@code
 * netty.server}.
 */
@NullMarked
package dev.quoin.kv.listener.text;

import org.jspecify.annotations.NullMarked;
