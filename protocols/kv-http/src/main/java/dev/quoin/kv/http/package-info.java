/**
 * The HTTP/1.1 transport: a REST API for entries and keyspaces, the web console, health checks and
 * metrics.
 *
 * <p>Start at {@link dev.quoin.kv.http.Routes}, which lists the endpoints, and {@link
 * dev.quoin.kv.http.HttpDialect}, which parses requests. kv-listener handles connections, limits
 * and response order. May depend on kv-spi, kv-internal, kv-listener, Netty and Jackson's streaming
 * API.
 */
@NullMarked
package dev.quoin.kv.http;

import org.jspecify.annotations.NullMarked;
