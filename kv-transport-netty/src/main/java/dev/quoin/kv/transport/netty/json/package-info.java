/**
 * The JSON-lines protocol: one request per line, usable with {@code nc} or from any language.
 *
 * <p>Start at {@link dev.quoin.kv.transport.netty.json.JsonProtocol}. May depend on kv-spi,
 * kv-listener, Netty and Jackson's streaming API.
 */
@NullMarked
package dev.quoin.kv.transport.netty.json;

import org.jspecify.annotations.NullMarked;
