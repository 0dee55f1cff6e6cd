package dev.quoin.kv.server.overview;

import dev.quoin.kv.server.overview.TrafficLog.Step;
import dev.quoin.kv.spi.message.Overview.Traffic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Adds up what several nodes were asked.
 *
 * @param boundNanos the bounds of the buckets
 */
record TrafficSum(List<Long> boundNanos) {
  /** By how many steps a node may be behind for the others to be shown only as far as it is. */
  private static final int TIMEOUT = 3;

  private static final double NANOS_PER_SECOND = 1e9;

  /** Returns the sum of each step that all nodes have, the oldest first. */
  List<Traffic> of(Collection<List<Step>> nodes) {
    long newest = nodes.stream().mapToLong(TrafficSum::last).max().orElse(0);
    long end =
        nodes.stream()
            .mapToLong(TrafficSum::last)
            .filter(last -> newest - last <= TIMEOUT)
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
    return steps.isEmpty() ? 0 : steps.get(steps.size() - 1).number();
  }

  private Traffic sum(List<Step> steps) {
    double reads = 0;
    double writes = 0;
    double failures = 0;
    long[] buckets = new long[boundNanos.size() + 1];
    for (Step step : steps) {
      double seconds = step.nanos() / NANOS_PER_SECOND;
      reads += step.asked().reads() / seconds;
      writes += step.asked().writes() / seconds;
      failures += step.asked().failures() / seconds;
      // A node of another release may have others.
      List<Long> its = step.asked().buckets();
      for (int i = 0; i < Math.min(buckets.length, its.size()); i++) {
        buckets[i] += its.get(i);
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

  /** As histogram_quantile of Prometheus: even within a bucket, and no more than the last bound. */
  private long quantile(long[] buckets, double share) {
    long all = 0;
    for (long count : buckets) {
      all += count;
    }
    double rank = share * all;
    long below = 0;
    for (int i = 0; i < boundNanos.size(); i++) {
      if (buckets[i] > 0 && below + buckets[i] >= rank) {
        long from = i == 0 ? 0 : boundNanos.get(i - 1);
        return from + Math.round((boundNanos.get(i) - from) * (rank - below) / buckets[i]);
      }
      below += buckets[i];
    }
    return all == 0 ? 0 : boundNanos.get(boundNanos.size() - 1);
  }
}
