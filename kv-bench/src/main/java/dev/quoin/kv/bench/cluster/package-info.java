/**
 * {@code kv bench cluster}, which measures a cluster and compares it with etcd. Start at {@code
 * ClusterComparison}. Both systems get the same workloads, keys and values through their regular
 * client libraries.
 *
 * <p>The subpackages {@code backup}, {@code eventual}, {@code failures}, {@code transactions} and
 * {@code watch} hold one further command each. {@code local}, {@code store} and {@code scenario}
 * hold the code that the commands share.
 */
@NullMarked
package dev.quoin.kv.bench.cluster;

import org.jspecify.annotations.NullMarked;
