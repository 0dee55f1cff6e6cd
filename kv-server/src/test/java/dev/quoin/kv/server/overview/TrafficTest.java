package dev.quoin.kv.server.overview;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.server.overview.TrafficLog.Step;
import dev.quoin.kv.spi.message.Overview.Traffic;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.reference.ManualScheduler;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Traffic rates are differences between samples of the counters, summed over nodes. */
final class TrafficTest {
  private static final Duration STEP = Duration.ofMillis(TrafficLog.STEP_MILLIS);
  private static final TrafficSum SUM = new TrafficSum(List.of(1_000L, 2_000L));

  private final FakeClock clock = new FakeClock();
  private final ManualScheduler scheduler = new ManualScheduler();
  private final Platform platform = Platform.system().withClock(clock).withScheduler(scheduler);
  private @Nullable RequestTotals totals;

  private static RequestTotals totals(long reads, long writes, Long... buckets) {
    return new RequestTotals(reads, writes, 0, List.of(buckets));
  }

  private void advance(Duration time) {
    clock.advance(time);
    scheduler.runAll();
  }

  @Test
  void trafficHistoryComputesRequestRatesFromConsecutiveCounterSamples() {
    try (TrafficLog log = new TrafficLog(platform, () -> totals)) {
      log.sample();
      advance(STEP);
      totals = totals(10, 0, 10L, 0L, 0L);
      advance(STEP);
      assertThat(log.steps()).isEmpty();
      totals = totals(14, 2, 10L, 4L, 2L);
      advance(STEP);
      // A sample that is two steps late gives all three steps the same rates.
      totals = totals(20, 2, 16L, 4L, 2L);
      advance(STEP.multipliedBy(3));
      List<Traffic> traffic = SUM.of(List.of(log.steps()));
      assertThat(traffic).extracting(Traffic::reads).containsExactly(2.0, 1.0, 1.0, 1.0);
      assertThat(traffic).extracting(Traffic::writes).containsExactly(1.0, 0.0, 0.0, 0.0);
      assertThat(traffic.get(1).atMillis() - traffic.get(0).atMillis()).isEqualTo(STEP.toMillis());
    }
    assertThat(scheduler.size()).isZero();
  }

  @Test
  void trafficHistoryKeepsABoundedNumberOfSamples() {
    totals = totals(0, 0, 0L, 0L, 0L);
    try (TrafficLog log = new TrafficLog(platform, () -> totals)) {
      log.sample();
      advance(Duration.ofDays(1));
      assertThat(log.steps()).hasSize(TrafficLog.MAX_STEPS);
      advance(STEP);
      assertThat(log.steps()).hasSize(TrafficLog.MAX_STEPS);
    }
  }

  private static Step step(long number, long reads, Long... buckets) {
    return new Step(number, 1_000_000_000, totals(reads, 0, buckets));
  }

  @Test
  void clusterTrafficIsSummedOnlyForIntervalsThatAllLiveNodesReported() {
    List<Step> first =
        List.of(step(7, 1, 1L, 0L, 0L), step(8, 1, 1L, 0L, 0L), step(9, 1, 1L, 0L, 0L));
    List<Step> second = List.of(step(7, 5, 5L, 0L, 0L), step(8, 5, 5L, 0L, 0L));
    List<Step> stale = List.of(step(2, 9, 9L, 0L, 0L));
    assertThat(SUM.of(List.of(first, second))).extracting(Traffic::reads).containsExactly(6.0, 6.0);
    assertThat(SUM.of(List.of(first, stale)))
        .extracting(Traffic::reads)
        .containsExactly(9.0, 1.0, 1.0, 1.0);
    assertThat(SUM.of(List.of())).isEmpty();
  }

  @Test
  void latencyPercentilesAreComputedOverTheRequestsOfAllNodes() {
    Traffic quick = SUM.of(List.of(List.of(step(1, 100, 100L, 0L, 0L)))).get(0);
    assertThat(quick.medianNanos()).isEqualTo(500);
    assertThat(quick.p99Nanos()).isEqualTo(990);
    Traffic mixed =
        SUM.of(List.of(List.of(step(1, 50, 50L, 0L, 0L)), List.of(step(1, 50, 0L, 40L, 10L))))
            .get(0);
    assertThat(mixed.medianNanos()).isEqualTo(1_000);
    assertThat(mixed.p99Nanos()).isEqualTo(2_000);
    assertThat(SUM.of(List.of(List.of(step(1, 0, 0L, 0L, 0L)))).get(0).p99Nanos()).isZero();
  }
}
