/**
 * Maps a key to its route, the route to a shard, and the shard to the nodes that hold it.
 *
 * <p>Start with {@link dev.quoin.kv.spi.routing.ShardMap}, which performs the whole lookup, and
 * {@link dev.quoin.kv.spi.routing.RouteRule}, which embedded stores share with clusters. May depend
 * on {@code dev.quoin.kv}, {@code spi.codec} and {@code spi.transport}.
 *
 * <h2>From key to shard</h2>
 *
 * <pre>
 *   key ──rule──▶ route ──XXH64──▶ 64-bit hash ──⌊hash · shards / 2⁶⁴⌋──▶ shard ──map──▶ group, replicas
 *   "{cart7}:3"   "cart7"
 * </pre>
 *
 * A shard is a contiguous range of hashes, so that it could be split without affecting the others.
 * Clients must <em>not</em> compute the shard as the hash modulo the number of shards.
 */
@NullMarked
package dev.quoin.kv.spi.routing;

import org.jspecify.annotations.NullMarked;
