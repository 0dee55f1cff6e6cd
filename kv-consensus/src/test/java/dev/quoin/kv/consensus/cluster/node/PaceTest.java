package dev.quoin.kv.consensus.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.internal.FakeClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PaceTest {
  private final FakeClock clock = new FakeClock();
  private final Pace pace = new Pace(clock);
  private int wakes;

  private void advance(int seconds, boolean hasPendingWork) {
    clock.advance(Duration.ofSeconds(seconds));
    pace.update(hasPendingWork);
  }

  @Test
  void idleNodeRunsItsWakeUpCallbackOnlyOnceWhenActivityResumes() {
    pace.onWake(() -> wakes++);
    pace.recordActivity();
    advance(2, false);
    advance(1, false);
    assertThat(pace.isIdle()).isFalse();
    advance(1, false);
    assertThat(pace.isIdle()).isTrue();
    assertThat(wakes).isZero();

    pace.recordActivity();
    pace.recordActivity();
    assertThat(pace.isIdle()).isFalse();
    assertThat(wakes).isEqualTo(1);
  }

  @Test
  void nodeIsNotIdleWhileWorkIsPending() {
    advance(60, true);
    assertThat(pace.isIdle()).isFalse();
  }
}
