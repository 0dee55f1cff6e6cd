/**
 * The code shared by scenarios, which are benchmarks that run several loads on three local nodes.
 * Start at {@code ScenarioCommand}.
 */
@NullMarked
package dev.quoin.kv.bench.cluster.scenario;

import org.jspecify.annotations.NullMarked;
