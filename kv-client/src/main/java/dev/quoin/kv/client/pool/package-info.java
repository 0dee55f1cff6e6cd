/**
 * The nodes known to the client, each with a connection pool and a circuit breaker. Start at {@link
 * dev.quoin.kv.client.pool.Nodes}.
 *
 * <p>Internal to kv-client. May depend on {@code call}, {@code session} and {@code naming}.
 */
@NullMarked
package dev.quoin.kv.client.pool;

import org.jspecify.annotations.NullMarked;
