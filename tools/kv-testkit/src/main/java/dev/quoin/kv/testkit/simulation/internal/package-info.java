/**
 * The simulated time, network, disks and nodes behind {@link
 * dev.quoin.kv.testkit.simulation.VirtualCluster}. Only Quoin's own searches use them directly.
 *
 * <p>Start at {@link dev.quoin.kv.testkit.simulation.internal.ClusterDriver}.
 */
@NullMarked
package dev.quoin.kv.testkit.simulation.internal;

import org.jspecify.annotations.NullMarked;
