/**
 * The client for a Quoin server or cluster, with the same API as the embedded store. Start at
 * {@link dev.quoin.kv.client.KvClient}.
 *
 * <p>The subpackages are internal. {@code RemoteStore} takes the request of each call, and {@code
 * Calls} starts it on a chain of interceptors, most of which {@link
 * dev.quoin.kv.client.KvClientBuilder} assembles. A call passes these stages in order, except those
 * that its kind or the client's options do not need:
 *
 * <ol>
 *   <li>{@code CallTracer} records its span;
 *   <li>{@code ReservingWrite} holds back a write until there is room for the values it returns;
 *   <li>{@code ObservedCalls} reports its result to the near caches;
 *   <li>{@code SharedWatches} lets watches of the same range share a poll;
 *   <li>{@code FirstUse} creates a registered keyspace before its first call;
 *   <li>{@code CallTimer} reports its result and duration to the listener. Most asynchronous calls
 *       skip this stage, because their {@code CallFuture} reports them;
 *   <li>{@code FailFast} fails it at once during a known outage;
 *   <li>{@code Bulkhead} limits the number of calls in flight;
 *   <li>{@code EventualCalls} sends a call in an eventual pool to any replica, without a batch or a
 *       session;
 *   <li>{@code Batcher} combines the gets, puts and deletes that wait for one shard;
 *   <li>{@code Sessions} gives a write a sequence number, so that it is applied only once;
 *   <li>{@code Retry} repeats a failed call;
 *   <li>{@code Hedge} sends a slow read a second time;
 *   <li>{@code Router} chooses a node from the shard map;
 *   <li>{@code Node} checks that node's circuit breaker, and its {@code Pool} picks a connection.
 * </ol>
 *
 * <p>The module depends only on {@code kv-spi}, {@code kv-internal} and {@code kv-api}, never on an
 * engine, a server or a specific transport. Resilience4j is confined to {@code NodeBreaker},
 * Micrometer to {@link dev.quoin.kv.client.KvClientMetrics} and Guice to {@link
 * dev.quoin.kv.client.KvClientModule}. The client owns no threads, and only its synchronous API
 * blocks.
 */
@NullMarked
package dev.quoin.kv.client;

import org.jspecify.annotations.NullMarked;
