/**
 * The clients, operators and faults that a scenario runs in the background. A client checks its own
 * results.
 *
 * <p>Start at {@link dev.quoin.kv.simulation.workload.Workload}. May use {@code check}.
 */
@NullMarked
package dev.quoin.kv.simulation.workload;

import org.jspecify.annotations.NullMarked;
