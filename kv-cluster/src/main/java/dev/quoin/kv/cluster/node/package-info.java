/**
 * Assembles, starts and stops a cluster node.
 *
 * <p>Start at {@link dev.quoin.kv.cluster.node.ClusterNode}. May use everything in this module.
 */
@NullMarked
package dev.quoin.kv.cluster.node;

import org.jspecify.annotations.NullMarked;
