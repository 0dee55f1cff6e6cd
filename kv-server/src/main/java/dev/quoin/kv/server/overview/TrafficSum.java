package dev.quoin.kv.server.overview;

import dev.quoin.kv.server.overview.TrafficLog.Step;
import dev.quoin.kv.spi.message.Overview.Traffic;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Sums the traffic of several nodes, given the upper bounds of the latency buckets. */
record TrafficSum(List<Long> boundNanos) {
  /** The sum waits for a lagging node's steps unless it is more than this many behind. */
  private static final int MAX_LAG_STEPS = 3;

  private static final double NANOS_PER_SECOND = 1e9;

  /** Returns the sum of each step, oldest first, up to the last that all nodes have reported. */
  List<Traffic> of(Collection<List<Step>> nodes) {
    long newest = nodes.stream().mapToLong(TrafficSum::last).max().orElse(0);
    long end =
        nodes.stream()
            .mapToLong(TrafficSum::last)
            .filter(last -> newest - last <= MAX_LAG_STEPS)
            .min()
            .orElse(0);
    Map<Long, List<Step>> byNumber = new TreeMap<>();
    for (List<Step> steps : nodes) {
      for (Step step : steps) {
        if (step.number() <= end) {
          byNumber.computeIfAbsent(step.number(), number -> new ArrayList<>()).add(step);
        }
      }
    }
    return byNumber.values().stream().map(this::sum).toList();
  }

  private static long last(List<Step> steps) {
    return steps.isEmpty() ? 0 : steps.getLast().number();
  }

  private Traffic sum(List<Step> steps) {
    double reads = 0;
    double writes = 0;
    double failures = 0;
    long[] buckets = new long[boundNanos.size() + 1];
    for (Step step : steps) {
      double seconds = step.nanos() / NANOS_PER_SECOND;
      reads += step.requests().reads() / seconds;
      writes += step.requests().writes() / seconds;
      failures += step.requests().failures() / seconds;
      // A node of another release may have a different number of buckets.
      List<Long> stepBuckets = step.requests().buckets();
      for (int i = 0; i < Math.min(buckets.length, stepBuckets.size()); i++) {
        buckets[i] += stepBuckets.get(i);
      }
    }
    return new Traffic(
        steps.get(0).number() * TrafficLog.STEP_MILLIS,
        reads,
        writes,
        failures,
        quantile(buckets, 0.5),
        quantile(buckets, 0.99));
  }

  /** Like Prometheus's histogram_quantile: linear within a bucket, capped at the last bound. */
  private long quantile(long[] buckets, double share) {
    long all = Arrays.stream(buckets).sum();
    double rank = share * all;
    long below = 0;
    for (int i = 0; i < boundNanos.size(); i++) {
      if (buckets[i] > 0 && below + buckets[i] >= rank) {
        long from = i == 0 ? 0 : boundNanos.get(i - 1);
        return from + Math.round((boundNanos.get(i) - from) * (rank - below) / buckets[i]);
      }
      below += buckets[i];
    }
    return all == 0 ? 0 : boundNanos.getLast();
  }
}
