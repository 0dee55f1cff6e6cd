/**
 * The data sets and workloads of the engine benchmark. Start at {@link
 * dev.quoin.kv.bench.workload.StoreRun}.
 *
 * <p>May depend on the contender interface, but not on child processes or reports.
 */
@NullMarked
package dev.quoin.kv.bench.workload;

import org.jspecify.annotations.NullMarked;
