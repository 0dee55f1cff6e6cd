/**
 * {@code kv bench cluster}, which measures a cluster and compares it with etcd. Start at {@code
 * ClusterComparison}. Both systems get the same workloads, keys and values through their regular
 * client libraries.
 *
 * <p>The subpackages {@code local}, {@code store} and {@code scenario} hold shared code. Each of
 * the others holds one further command.
 */
@NullMarked
package dev.quoin.kv.bench.cluster;

import org.jspecify.annotations.NullMarked;
