package dev.quoin.kv.tck.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class FakeClockTest {
  private final FakeClock clock = new FakeClock();

  @Test
  void advancingTheFakeClockMovesBothMonotonicAndWallTime() {
    clock.advance(Duration.ofMillis(5));
    assertThat(clock.nanos()).isEqualTo(5_001_000);
    assertThat(clock.wallMillis()).isEqualTo(1_000_005);
  }

  @Test
  void changingWallTimeLeavesMonotonicTimeUnchanged() {
    clock.setWallMillis(70);
    clock.shiftWallTime(Duration.ofMillis(-20));
    assertThat(clock.wallMillis()).isEqualTo(50);
    assertThat(clock.nanos()).isEqualTo(1_000);
  }

  @Test
  void fakeClockSetToAutoAdvanceMovesForwardOnEveryRead() {
    clock.advanceOnEachRead(Duration.ofNanos(7));
    assertThat(clock.nanos()).isEqualTo(1_007);
    assertThat(clock.nanos()).isEqualTo(1_014);
  }

  @Test
  void fakeClockDerivedFromAnotherClockFollowsItWithItsOwnOffset() {
    FakeClock ahead = new FakeClock(clock);
    ahead.advance(Duration.ofMillis(2));
    clock.advance(Duration.ofMillis(3));
    assertThat(ahead.nanos()).isEqualTo(clock.nanos() + 2_000_000);
    assertThat(ahead.wallMillis()).isEqualTo(1_000_005);
  }
}
