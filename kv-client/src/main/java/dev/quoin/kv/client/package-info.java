/**
 * The client for a Quoin server or cluster, with the same API as the embedded store. Start at
 * {@link dev.quoin.kv.client.KvClient}.
 *
 * <p>The subpackages are internal. {@link dev.quoin.kv.client.KvClientBuilder} assembles them into
 * a chain of interceptors, which a call passes in this order:
 *
 * <ol>
 *   <li>{@code keyspace} turns an operation into a request;
 *   <li>{@code call} traces and times it, and limits the number of concurrent calls;
 *   <li>{@code batching} combines the gets, puts and deletes that wait for one shard;
 *   <li>{@code session} gives a write a sequence number, so that it is applied only once;
 *   <li>{@code retry} retries failed calls and hedges slow reads;
 *   <li>{@code routing} chooses a node from the shard map;
 *   <li>{@code pool} checks the node's circuit breaker and picks a connection.
 * </ol>
 *
 * <p>The module depends only on {@code kv-spi} and {@code kv-api}, never on an engine, a server or
 * a specific transport. Resilience4j is confined to {@code NodeBreaker}, Micrometer to {@link
 * dev.quoin.kv.client.KvClientMetrics} and Guice to {@link dev.quoin.kv.client.KvClientModule}. The
 * client owns no threads, and only its synchronous API blocks.
 */
@NullMarked
package dev.quoin.kv.client;

import org.jspecify.annotations.NullMarked;
