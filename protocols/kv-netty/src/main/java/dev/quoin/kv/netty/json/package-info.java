/**
 * The JSON form of keys, values, transactions and cluster status, shared by JSON lines, HTTP and
 * the command line.
 *
 * <p>Start at {@link dev.quoin.kv.netty.json.JsonText}. May depend on kv-spi, kv-internal, Netty's
 * buffers and Jackson's streaming API.
 */
@NullMarked
package dev.quoin.kv.netty.json;

import org.jspecify.annotations.NullMarked;
