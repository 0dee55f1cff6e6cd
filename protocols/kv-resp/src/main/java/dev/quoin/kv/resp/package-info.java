/**
 * The Redis protocol (RESP2 and RESP3), for the commands that have an equivalent in Quoin.
 *
 * <p>Start at {@link dev.quoin.kv.resp.RespProtocol}. The {@code codec} package parses commands,
 * and the {@code command} package turns them into requests. May depend on kv-spi, kv-listener and
 * Netty.
 */
@NullMarked
package dev.quoin.kv.resp;

import org.jspecify.annotations.NullMarked;
