package dev.quoin.kv.listener.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.internal.FakeClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class ArrivalEstimatorTest {
  private final FakeClock clock = new FakeClock();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final ArrivalEstimator estimator = new ArrivalEstimator(tasks::add, clock);

  /**
   * Runs one loop iteration that reads for {@code nanos}; returns the last read's estimated wait.
   */
  private long iterate(long nanos) {
    estimator.arrivedNanos();
    clock.advance(Duration.ofNanos(nanos));
    long waited = clock.nanos() - estimator.arrivedNanos();
    assertThat(tasks).hasSize(1);
    tasks.remove().run();
    return waited;
  }

  @Test
  void estimatedRequestQueueTimeIncludesEarlierReadsInTheSameEventLoopIteration() {
    clock.advance(Duration.ofNanos(500));
    assertThat(iterate(30)).isEqualTo(30);
  }

  @Test
  void estimatedRequestQueueTimeIncludesThePreviousEventLoopIteration() {
    iterate(30);
    assertThat(iterate(20)).isEqualTo(50);
    assertThat(iterate(0)).isEqualTo(20);
    assertThat(iterate(0)).isZero();
  }

  @Test
  void eventLoopIdleTimeReducesTheEstimatedRequestQueueTime() {
    iterate(30);
    clock.advance(Duration.ofNanos(10));
    assertThat(iterate(5)).isEqualTo(25);
    clock.advance(Duration.ofNanos(5));
    assertThat(iterate(1)).isEqualTo(1);
  }

  @Test
  void estimatedRequestQueueTimeResetsToZeroAfterTheEventLoopIdlesForALongTime() {
    iterate(30);
    clock.advance(Duration.ofNanos(100));
    assertThat(clock.nanos() - estimator.arrivedNanos()).isZero();
    clock.advance(Duration.ofNanos(7));
    assertThat(clock.nanos() - estimator.arrivedNanos()).isEqualTo(7);
    tasks.remove().run();
    assertThat(iterate(0)).isEqualTo(7);
  }
}
