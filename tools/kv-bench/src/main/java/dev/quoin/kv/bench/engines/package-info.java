/**
 * {@code kv bench engines} and its reports. Start at {@code EngineComparison}. The stores are in
 * {@code contender}, and the code that runs in the child processes is in {@code workload}.
 */
@NullMarked
package dev.quoin.kv.bench.engines;

import org.jspecify.annotations.NullMarked;
