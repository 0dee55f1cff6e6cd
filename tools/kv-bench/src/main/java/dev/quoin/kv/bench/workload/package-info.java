/**
 * The data sets and workloads of the engine benchmark. Start at {@link
 * dev.quoin.kv.bench.workload.StoreRun}, or at {@link dev.quoin.kv.bench.workload.MixRun} for the
 * workloads that users describe.
 *
 * <p>May depend on the contender interface and on {@code run}, but not on reports.
 */
@NullMarked
package dev.quoin.kv.bench.workload;

import org.jspecify.annotations.NullMarked;
