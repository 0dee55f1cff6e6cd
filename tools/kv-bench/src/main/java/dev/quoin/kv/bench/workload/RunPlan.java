package dev.quoin.kv.bench.workload;

import dev.quoin.kv.spi.storage.Durability;
import java.io.Serializable;
import java.util.List;

/**
 * How to run the selected workloads.
 *
 * @param workloads a subset of the keys of {@link Row#workloads}
 * @param warmupKeys the number of keys in the unmeasured warm-up run
 * @param capSeconds the time limit per workload; if loading reaches it, the remaining keys are
 *     written in batches
 * @param durableSeconds the duration of each durable put workload
 * @param seed the seed for the key order
 */
public record RunPlan(
    Durability durability,
    List<String> workloads,
    long warmupKeys,
    double capSeconds,
    double durableSeconds,
    long seed)
    implements Serializable {
  /** Returns the plan for the warm-up run, which has shorter time limits. */
  RunPlan warmUp() {
    return new RunPlan(
        durability,
        workloads,
        0,
        Math.min(capSeconds / 5, 0.06),
        Math.min(durableSeconds / 5, 0.06),
        seed + 1);
  }

  public boolean has(Row row) {
    return row.isIn(workloads);
  }

  long capNanos() {
    return (long) (capSeconds * 1e9);
  }
}
