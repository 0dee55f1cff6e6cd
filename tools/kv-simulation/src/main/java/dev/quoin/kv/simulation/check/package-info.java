/**
 * Models and invariants against which workloads and scenarios compare a simulated cluster.
 *
 * <p>Start at {@link dev.quoin.kv.simulation.check.Replicas}. Uses no other package of this module.
 */
@NullMarked
package dev.quoin.kv.simulation.check;

import org.jspecify.annotations.NullMarked;
