package dev.quoin.kv.cluster.node;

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
    pace.update(hasPendingWork, false);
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

  @Test
  void activeNodeRelaxesUntilItsWorkIsUrgent() {
    advance(60, false);
    assertThat(afterASecondOfWrites(false)).as("relaxed just after waking").isFalse();
    assertThat(afterASecondOfWrites(false)).isFalse();
    assertThat(afterASecondOfWrites(false)).isTrue();
    assertThat(pace.isIdle()).isFalse();

    assertThat(afterASecondOfWrites(true)).isFalse();
    assertThat(afterASecondOfWrites(false)).isFalse();
    assertThat(afterASecondOfWrites(false)).isTrue();
  }

  /** Returns whether the node is relaxed. */
  private boolean afterASecondOfWrites(boolean isUrgent) {
    pace.recordActivity();
    clock.advance(Duration.ofSeconds(1));
    pace.update(false, isUrgent);
    return pace.isRelaxed();
  }
}
