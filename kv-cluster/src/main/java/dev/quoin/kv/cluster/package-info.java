/**
 * A node of a cluster. This package is its interface: {@link dev.quoin.kv.cluster.Cluster}, its
 * shards, its options and its status.
 *
 * <p>The packages under {@code shard} are the parts of one replica. {@code catalog} is the
 * cluster's own replicated state, {@code placement} decides where replicas belong, and {@code
 * transaction} commits across shards.
 *
 * <p>The other subpackages implement the node, and each may use only those listed before it: {@code
 * membership}, {@code hosting}, {@code routing}, {@code controller}, {@code recovery} and {@code
 * node}. This package uses none of them. {@code requests} executes requests on shards, through
 * {@code Cluster}.
 *
 * <p>The module depends on {@code kv-core}, and uses engines, logs, transports and consensus only
 * through their interfaces in {@code kv-spi}.
 */
@NullMarked
package dev.quoin.kv.cluster;

import org.jspecify.annotations.NullMarked;
