/**
 * Executes requests on a cluster node by routing each to the shards that hold its keys.
 *
 * <p>Start at {@link dev.quoin.kv.cluster.requests.ClusterRequests}. May use {@code cluster},
 * {@code cluster.catalog}, {@code cluster.transaction} and {@code kv-core}.
 */
@NullMarked
package dev.quoin.kv.cluster.requests;

import org.jspecify.annotations.NullMarked;
