/**
 * Background work that leaders do for the cluster: bootstrapping the catalog, moving replicas,
 * balancing leadership and purging dropped keyspaces.
 *
 * <p>Start at {@link dev.quoin.kv.cluster.controller.ClusterController}. May use {@code
 * cluster.membership}, {@code cluster.hosting} and {@code cluster.routing}.
 */
@NullMarked
package dev.quoin.kv.cluster.controller;

import org.jspecify.annotations.NullMarked;
