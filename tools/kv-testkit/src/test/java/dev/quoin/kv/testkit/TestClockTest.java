package dev.quoin.kv.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.tck.Awaits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class TestClockTest {
  @Test
  void advancingRunsEachTimerThatIsDueOnceAndNoOther() throws Exception {
    Instant start = Instant.parse("2030-01-01T00:00:00Z");
    TestClock clock = new TestClock(start);
    Scheduler scheduler = clock.platform().scheduler();
    List<String> ran = new CopyOnWriteArrayList<>();
    scheduler.schedule(() -> ran.add("cancelled"), Duration.ofHours(1)).cancel();
    var _ = scheduler.schedule(() -> ran.add("day"), Duration.ofDays(1));
    var _ = scheduler.schedule(() -> ran.add("two days"), Duration.ofDays(2));

    clock.advance(Duration.ofDays(1));
    Awaits.until(() -> !ran.isEmpty());
    assertThat(ran).containsExactly("day");
    assertThat(Duration.between(start, clock.now()).toHours()).isEqualTo(24);

    clock.advance(Duration.ofDays(1).minusMillis(20));
    Awaits.until(() -> ran.size() > 1);
    assertThat(ran).containsExactly("day", "two days");
    assertThatIllegalArgumentException().isThrownBy(() -> clock.advance(Duration.ofNanos(-1)));
  }
}
