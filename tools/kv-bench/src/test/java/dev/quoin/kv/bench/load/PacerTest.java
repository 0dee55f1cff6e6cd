package dev.quoin.kv.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.internal.FakeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PacerTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  private final FakeClock clock = new FakeClock();
  private final long start = clock.nanos();
  private final List<Long> due = new ArrayList<>();
  private final List<Long> late = new ArrayList<>();
  private final List<Long> missed = new ArrayList<>();

  /** Advances the clock on each request, by a separate amount on the tenth. */
  private final class SlowTarget implements Pacer.Target {
    private final long nanos;
    private final long tenthNanos;

    SlowTarget(long nanos, long tenthNanos) {
      this.nanos = nanos;
      this.tenthNanos = tenthNanos;
    }

    @Override
    public void due(long dueNanos, long nowNanos) {
      assertThat(nowNanos).isEqualTo(clock.nanos()).isGreaterThanOrEqualTo(dueNanos);
      due.add(dueNanos - start);
      late.add(nowNanos - dueNanos);
      advance(due.size() == 10 ? tenthNanos : nanos);
    }

    @Override
    public void missed(long dueNanos) {
      assertThat(clock.nanos() - dueNanos).isGreaterThan(Pacer.MAX_DELAY_NANOS);
      missed.add(dueNanos - start);
    }
  }

  private void advance(long nanos) {
    clock.advance(Duration.ofNanos(nanos));
  }

  private void run(double perSecond, long nanos, Pacer.Target target) {
    new Pacer(clock, this::advance, Pacer.MAX_DELAY_NANOS)
        .run(new Arrivals(perSecond, 3), start, start + nanos, target);
  }

  private static List<Long> schedule(double perSecond, long nanos) {
    Arrivals arrivals = new Arrivals(perSecond, 3);
    List<Long> all = new ArrayList<>();
    for (long at = arrivals.next(); at < nanos; at = arrivals.next()) {
      all.add(at);
    }
    return all;
  }

  @Test
  void loadGeneratorSendsEachRequestAtItsScheduledTime() {
    run(1_000, SECOND, new SlowTarget(0, 0));
    assertThat(due).isEqualTo(schedule(1_000, SECOND));
    assertThat(late).containsOnly(0L);
    assertThat(missed).isEmpty();
  }

  @Test
  void loadGeneratorSendsOverdueRequestsAfterAStallWithoutShiftingItsSchedule() {
    run(1_000, SECOND, new SlowTarget(0, 50 * MILLI));
    assertThat(due).isEqualTo(schedule(1_000, SECOND));
    assertThat(late.get(10)).isBetween(45 * MILLI, 50 * MILLI);
    assertThat(late.stream().filter(nanos -> nanos > 0).count()).isBetween(30L, 70L);
    assertThat(missed).isEmpty();
  }

  @Test
  void loadGeneratorReportsRequestsAsMissedOnceTheyExceedTheMaximumDelay() {
    run(1_000, SECOND, new SlowTarget(0, 300 * MILLI));
    assertThat(missed).hasSizeBetween(150, 250);
    assertThat(late).allMatch(nanos -> nanos <= Pacer.MAX_DELAY_NANOS);
    due.addAll(missed);
    assertThat(due).containsExactlyInAnyOrderElementsOf(schedule(1_000, SECOND));
  }

  @Test
  void loadGeneratorWithoutAMaximumDelaySendsEveryOverdueRequest() {
    new Pacer(clock, this::advance, Long.MAX_VALUE)
        .run(new Arrivals(1_000, 3), start, start + SECOND, new SlowTarget(0, 300 * MILLI));
    assertThat(due).isEqualTo(schedule(1_000, SECOND));
    assertThat(late.get(10)).isGreaterThan(Pacer.MAX_DELAY_NANOS);
  }

  @Test
  void loadGeneratorFinishesOnTimeWhenTheSystemUnderTestCannotKeepUp() {
    run(10_000, SECOND, new SlowTarget(MILLI, MILLI));
    assertThat(due).hasSizeBetween(1_000, 1_200);
    assertThat(due.size() + missed.size()).isEqualTo(schedule(10_000, SECOND).size());
    assertThat(clock.nanos() - start).isBetween(SECOND, SECOND + Pacer.MAX_DELAY_NANOS + MILLI);
  }
}
