/**
 * The client of a node or a cluster behind the same API as the embedded store.
 *
 * <p>Start at {@link dev.quoin.kv.client.KvClient}. A call travels through {@code Interceptor}s,
 * each of which does one thing and hands it on: counted and bounded ({@code Bulkhead}), numbered so
 * that a retry happens once ({@code Sessions}), repeated within its deadline ({@code Retry}), asked
 * a second time if it is slow ({@code Hedge}), sent to a node that is well ({@code Nodes}),
 * together with others ({@code Batcher}), on a pooled connection ({@code Pool}) if the node's
 * breaker lets it.
 *
 * <p>May depend on {@code kv-spi} and {@code kv-api}; Resilience4j stays behind {@code
 * NodeBreaker}, Micrometer in {@link dev.quoin.kv.client.KvClientMetrics}, Guice in {@link
 * dev.quoin.kv.client.KvClientModule}. It sees a transport only through its contract and never an
 * engine or the layers of a server. Nothing here blocks or owns a thread, except the blocking view
 * of a keyspace and closing.
 */
@NullMarked
package dev.quoin.kv.client;

import org.jspecify.annotations.NullMarked;
