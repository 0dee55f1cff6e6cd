package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.load.LoadMetrics;
import dev.quoin.kv.bench.load.OpenLoad;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of one open-loop run. Latencies are in microseconds from a request's scheduled time.
 *
 * @param scheduled requests scheduled per second
 * @param offered requests sent per second
 * @param accepted successful requests per second
 * @param refused requests rejected with {@code OVERLOADED} per second
 * @param failed the number of requests that failed with another error
 * @param dropped the number of requests not sent because too many were in flight
 * @param missed the number of requests not sent because the load generator fell behind
 * @param p50 the median latency of successful requests
 * @param refusedP99 the p99 latency of rejected requests
 * @param lateP99 the p99 delay between the scheduled and the actual send time
 * @param serverCores the server's CPU seconds per second
 * @param clientCores the load generator's CPU seconds per second
 * @param heapBytes the server's peak heap usage after a garbage collection
 * @param anonymousBytes the server's resident anonymous memory at the end, including the whole heap
 * @param problem the first error, or null
 */
record OpenStep(
    double scheduled,
    double offered,
    double accepted,
    double refused,
    long failed,
    long dropped,
    long missed,
    double p50,
    double p99,
    double max,
    double refusedP50,
    double refusedP99,
    double lateP99,
    double serverCores,
    double clientCores,
    double heapBytes,
    double anonymousBytes,
    @Nullable String problem) {
  /** The server's resource usage during the run. */
  record Server(double cores, long heapBytes, long anonymousBytes) {}

  /** Computes the metrics of a load that ran for {@code seconds}. */
  static OpenStep of(OpenLoad load, double seconds, Server server, double clientCores) {
    long sent = load.lateness().getTotalCount();
    return new OpenStep(
        (sent + load.dropped() + load.missed()) / seconds,
        sent / seconds,
        load.accepted().getTotalCount() / seconds,
        load.refused().getTotalCount() / seconds,
        load.failed(),
        load.dropped(),
        load.missed(),
        micros(load.accepted(), 50),
        micros(load.accepted(), 99),
        micros(load.accepted(), 100),
        micros(load.refused(), 50),
        micros(load.refused(), 99),
        micros(load.lateness(), 99),
        server.cores(),
        clientCores,
        server.heapBytes(),
        server.anonymousBytes(),
        load.firstProblem());
  }

  private static double micros(Histogram latencies, double percentile) {
    return latencies.getTotalCount() == 0
        ? Double.NaN
        : latencies.getValueAtPercentile(percentile) / 1e3;
  }

  /** Combines rounds by taking the sum of each count and the median of every other metric. */
  static OpenStep median(List<OpenStep> rounds) {
    return new OpenStep(
        LoadMetrics.median(rounds, OpenStep::scheduled),
        LoadMetrics.median(rounds, OpenStep::offered),
        LoadMetrics.median(rounds, OpenStep::accepted),
        LoadMetrics.median(rounds, OpenStep::refused),
        rounds.stream().mapToLong(OpenStep::failed).sum(),
        rounds.stream().mapToLong(OpenStep::dropped).sum(),
        rounds.stream().mapToLong(OpenStep::missed).sum(),
        LoadMetrics.median(rounds, OpenStep::p50),
        LoadMetrics.median(rounds, OpenStep::p99),
        LoadMetrics.median(rounds, OpenStep::max),
        LoadMetrics.median(rounds, OpenStep::refusedP50),
        LoadMetrics.median(rounds, OpenStep::refusedP99),
        LoadMetrics.median(rounds, OpenStep::lateP99),
        LoadMetrics.median(rounds, OpenStep::serverCores),
        LoadMetrics.median(rounds, OpenStep::clientCores),
        LoadMetrics.median(rounds, OpenStep::heapBytes),
        LoadMetrics.median(rounds, OpenStep::anonymousBytes),
        rounds.stream()
            .map(OpenStep::problem)
            .filter(text -> text != null)
            .findFirst()
            .orElse(null));
  }
}
