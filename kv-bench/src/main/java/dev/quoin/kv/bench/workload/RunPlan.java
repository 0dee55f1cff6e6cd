package dev.quoin.kv.bench.workload;

import dev.quoin.kv.spi.storage.Durability;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The work of one child process: one round of the selected workloads on one contender.
 *
 * @param repeat the round, starting at 1
 * @param threads the number of threads in the mixed workload
 * @param workloads a subset of the keys of {@link Rows#WORKLOADS}
 * @param warmupKeys the number of keys in the unmeasured warm-up run
 * @param capSeconds the time limit per workload; if loading reaches it, the remaining keys are
 *     written in batches
 * @param durableSeconds the duration of each durable put workload
 * @param seed the seed for the key order and the values
 */
public record RunPlan(
    String contender,
    int repeat,
    long keys,
    int keyBytes,
    int valueBytes,
    Durability durability,
    int threads,
    Set<String> workloads,
    long warmupKeys,
    double capSeconds,
    double durableSeconds,
    long seed) {
  public RunPlan {
    workloads = new TreeSet<>(workloads);
  }

  /** Returns the plan for the warm-up run, which has fewer keys and shorter time limits. */
  RunPlan warmUp() {
    return new RunPlan(
        contender,
        repeat,
        warmupKeys,
        keyBytes,
        valueBytes,
        durability,
        threads,
        workloads,
        0,
        Math.min(capSeconds, 3),
        Math.min(durableSeconds, 0.1),
        seed + 1);
  }

  boolean has(String workload) {
    return workloads.contains(workload);
  }

  long capNanos() {
    return (long) (capSeconds * 1e9);
  }

  /** Encodes the plan as command-line arguments. */
  public List<String> arguments() {
    return List.of(
        "contender=" + contender,
        "repeat=" + repeat,
        "keys=" + keys,
        "keyBytes=" + keyBytes,
        "valueBytes=" + valueBytes,
        "durability=" + durability,
        "threads=" + threads,
        "workloads=" + String.join(",", workloads),
        "warmupKeys=" + warmupKeys,
        "capSeconds=" + capSeconds,
        "durableSeconds=" + durableSeconds,
        "seed=" + seed);
  }

  /** Decodes the result of {@link #arguments}. */
  public static RunPlan of(List<String> arguments) {
    Map<String, String> values = new HashMap<>();
    for (String argument : arguments) {
      int equals = argument.indexOf('=');
      values.put(argument.substring(0, equals), argument.substring(equals + 1));
    }
    return new RunPlan(
        text(values, "contender"),
        Integer.parseInt(text(values, "repeat")),
        Long.parseLong(text(values, "keys")),
        Integer.parseInt(text(values, "keyBytes")),
        Integer.parseInt(text(values, "valueBytes")),
        Durability.valueOf(text(values, "durability")),
        Integer.parseInt(text(values, "threads")),
        Set.of(text(values, "workloads").split(",")),
        Long.parseLong(text(values, "warmupKeys")),
        Double.parseDouble(text(values, "capSeconds")),
        Double.parseDouble(text(values, "durableSeconds")),
        Long.parseLong(text(values, "seed")));
  }

  private static String text(Map<String, String> values, String name) {
    String value = values.get(name);
    if (value == null) {
      throw new IllegalArgumentException("missing argument: " + name);
    }
    return value;
  }
}
