/**
 * Executes requests on a cluster node by routing each to the shards that hold its keys.
 *
 * <p>Start at {@link dev.quoin.kv.consensus.cluster.requests.ClusterRequests}. May use {@code
 * consensus.cluster}, {@code consensus.cluster.catalog}, {@code consensus.cluster.transaction} and
 * {@code kv-core}.
 */
@NullMarked
package dev.quoin.kv.consensus.cluster.requests;

import org.jspecify.annotations.NullMarked;
