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

  /** Advances the clock on each request, by a separate amount on the tenth. */
  private final class SlowTarget implements Pacer.Target {
    private final long nanos;
    private final long tenthNanos;

    SlowTarget(long nanos, long tenthNanos) {
      this.nanos = nanos;
      this.tenthNanos = tenthNanos;
    }

    @Override
    public void due(long dueNanos) {
      long nowNanos = clock.nanos();
      assertThat(nowNanos).isGreaterThanOrEqualTo(dueNanos);
      due.add(dueNanos - start);
      late.add(nowNanos - dueNanos);
      advance(due.size() == 10 ? tenthNanos : nanos);
    }
  }

  private void advance(long nanos) {
    clock.advance(Duration.ofNanos(nanos));
  }

  private void run(double perSecond, long nanos, Pacer.Target target) {
    new Pacer(clock, this::advance).run(new Arrivals(perSecond, 3), start, start + nanos, target);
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
  }

  @Test
  void loadGeneratorSendsOverdueRequestsAfterAStallWithoutShiftingItsSchedule() {
    run(1_000, SECOND, new SlowTarget(0, 50 * MILLI));
    assertThat(due).isEqualTo(schedule(1_000, SECOND));
    assertThat(late.get(10)).isBetween(45 * MILLI, 50 * MILLI);
    assertThat(late.stream().filter(nanos -> nanos > 0).count()).isBetween(30L, 70L);
  }
}
