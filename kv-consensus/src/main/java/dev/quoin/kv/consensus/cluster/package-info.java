/**
 * The interface of a cluster node: {@link dev.quoin.kv.consensus.cluster.Cluster}, its shards, its
 * options and its status.
 *
 * <p>The subpackages implement it, and each may use only those listed before it: {@code
 * membership}, {@code hosting}, {@code routing}, {@code controller}, {@code recovery} and {@code
 * node}. This package uses none of them. The subpackage {@code requests} executes requests on
 * shards, through {@code Cluster}.
 */
@NullMarked
package dev.quoin.kv.consensus.cluster;

import org.jspecify.annotations.NullMarked;
