/**
 * Request-response calls between nodes over lossy links, and the shard services used by nodes that
 * are not a shard's leader or have no replica of it.
 *
 * <p>Start at {@link dev.quoin.kv.cluster.shard.peer.PeerCalls}. May use {@code replica} and its
 * subpackage, {@code kv-core} and {@code spi.transport}. Raft messages are in {@code
 * raft.transport}.
 */
@NullMarked
package dev.quoin.kv.cluster.shard.peer;

import org.jspecify.annotations.NullMarked;
