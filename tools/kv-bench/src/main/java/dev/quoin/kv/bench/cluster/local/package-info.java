/**
 * Starts and controls a cluster of node processes on this machine. Start at {@code LocalCluster}.
 */
@NullMarked
package dev.quoin.kv.bench.cluster.local;

import org.jspecify.annotations.NullMarked;
