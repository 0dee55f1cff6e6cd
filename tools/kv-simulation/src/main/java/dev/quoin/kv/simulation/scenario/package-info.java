/**
 * Complete runs of a simulated cluster, each of which searches for one kind of violation.
 *
 * <p>Start at {@link dev.quoin.kv.simulation.scenario.Simulation}. May use {@code workload} and
 * {@code check}.
 */
@NullMarked
package dev.quoin.kv.simulation.scenario;

import org.jspecify.annotations.NullMarked;
