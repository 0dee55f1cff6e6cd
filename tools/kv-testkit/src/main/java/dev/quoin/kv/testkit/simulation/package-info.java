/**
 * Deterministic cluster simulation. It runs the production node and client code on one thread, with
 * simulated time, network and disks, so that a seed reproduces a run exactly.
 *
 * <p>Start at {@link dev.quoin.kv.testkit.simulation.VirtualCluster}. May depend on {@code
 * kv-server}, {@code kv-client}, {@code kv-tck} and their dependencies. Only tests and tools may
 * depend on it.
 */
@NullMarked
package dev.quoin.kv.testkit.simulation;

import org.jspecify.annotations.NullMarked;
