/**
 * The JSON form of keys, values, transactions and cluster status, shared by JSON lines, HTTP and
 * the command line.
 *
 * <p>Start at {@link dev.quoin.kv.listener.json.JsonText}. May depend on kv-spi, kv-internal,
 * Netty's buffers and Jackson's streaming API.
 */
@NullMarked
package dev.quoin.kv.listener.json;

import org.jspecify.annotations.NullMarked;
