package dev.quoin.kv.internal.status;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** The bucket bounds of latency histograms. Existing bounds must stay, because queries use them. */
public final class LatencyBuckets {
  /** From 20 µs to 10 s, fine enough to estimate p50, p95 and p99. */
  private static final Duration[] LATENCIES = {
    Duration.ofNanos(20_000),
    Duration.ofNanos(50_000),
    Duration.ofNanos(100_000),
    Duration.ofNanos(200_000),
    Duration.ofNanos(500_000),
    Duration.ofMillis(1),
    Duration.ofMillis(2),
    Duration.ofMillis(5),
    Duration.ofMillis(10),
    Duration.ofMillis(20),
    Duration.ofMillis(50),
    Duration.ofMillis(100),
    Duration.ofMillis(200),
    Duration.ofMillis(500),
    Duration.ofSeconds(1),
    Duration.ofSeconds(2),
    Duration.ofSeconds(5),
    Duration.ofSeconds(10)
  };

  private LatencyBuckets() {}

  public static List<Long> latencyNanos() {
    return Arrays.stream(LATENCIES).map(Duration::toNanos).toList();
  }

  public static Duration[] latencies() {
    return LATENCIES.clone();
  }
}
