/**
 * HTTP/1.1: entries and keyspaces as resources, and what machines ask that look after a node.
 *
 * <p>Start at {@link dev.quoin.kv.http.Routes}, which says what there is, and {@link
 * dev.quoin.kv.http.HttpDialect}, by which bytes become calls. Connections, their limits and the
 * order of answers are those of kv-netty. May use Netty, Jackson's streaming core and kv-spi.
 */
@NullMarked
package dev.quoin.kv.http;

import org.jspecify.annotations.NullMarked;
