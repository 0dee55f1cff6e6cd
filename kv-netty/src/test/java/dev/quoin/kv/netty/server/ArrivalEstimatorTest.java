package dev.quoin.kv.netty.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.runtime.Clock;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class ArrivalEstimatorTest {
  private long now = 1_000;
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final ArrivalEstimator turn =
      new ArrivalEstimator(
          tasks::add,
          new Clock() {
            @Override
            public long nanos() {
              return now;
            }

            @Override
            public long wallMillis() {
              return now;
            }
          });

  /** A turn that begins now, reads for so long, and ends. Returns how long the last had waited. */
  private long turn(long nanos) {
    turn.arrivedNanos();
    now += nanos;
    long waited = now - turn.arrivedNanos();
    assertThat(tasks).hasSize(1);
    tasks.remove().run();
    return waited;
  }

  @Test
  void whatIsReadLaterInATurnHasWaitedForWhatWasReadBefore() {
    now += 500;
    assertThat(turn(30)).isEqualTo(30);
  }

  @Test
  void whatIsReadMayHaveComeWhenTheTurnBeforeHadJustBegun() {
    turn(30);
    assertThat(turn(20)).isEqualTo(50);
    assertThat(turn(0)).isEqualTo(20);
    assertThat(turn(0)).isZero();
  }

  @Test
  void nothingWasThereWhenTheLoopBeganToRest() {
    turn(30);
    now += 10;
    assertThat(turn(5)).isEqualTo(25);
    now += 5;
    assertThat(turn(1)).isEqualTo(1);
  }

  @Test
  void whatWasHeldBackHasATurnOfItsOwn() {
    turn(30);
    now += 100;
    assertThat(now - turn.arrivedNanos()).isZero();
    now += 7;
    assertThat(now - turn.arrivedNanos()).isEqualTo(7);
    tasks.remove().run();
    assertThat(turn(0)).isEqualTo(7);
  }
}
