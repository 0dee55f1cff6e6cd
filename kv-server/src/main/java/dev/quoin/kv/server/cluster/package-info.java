/**
 * Executes requests on a cluster node by routing each to the shards that hold its keys.
 *
 * <p>Start at {@link dev.quoin.kv.server.cluster.ClusterRequests}. May use {@code
 * consensus.cluster}, {@code consensus.catalog}, {@code kv-core} and {@code server.dispatch}.
 */
@NullMarked
package dev.quoin.kv.server.cluster;

import org.jspecify.annotations.NullMarked;
