package dev.quoin.kv.core.entry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.Workers;
import dev.quoin.kv.tck.internal.FakeClock;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HybridLogicalClockTest {
  private final FakeClock wall = new FakeClock();

  @Test
  void hybridClockFollowsWallTimeAndCountsWithinAMillisecond() {
    HybridLogicalClock clock = new HybridLogicalClock(wall, 0);
    long first = clock.next();
    assertThat(first).isEqualTo(1_000_000L << 16);
    assertThat(clock.next()).isEqualTo(first + 1);
    wall.advance(Duration.ofMillis(5));
    assertThat(HybridLogicalClock.millis(clock.next())).isEqualTo(1_000_005);
    assertThat(clock.last()).isEqualTo(HybridLogicalClock.at(1_000_005));
  }

  @Test
  void hybridClockNeverMovesBackwards() {
    HybridLogicalClock clock = new HybridLogicalClock(wall, HybridLogicalClock.at(2_000_000));
    long first = clock.next();
    assertThat(first).isGreaterThan(HybridLogicalClock.at(2_000_000));
    wall.setWallMillis(10);
    assertThat(clock.next()).isGreaterThan(first);
    clock.observe(HybridLogicalClock.at(3_000_000));
    clock.observe(7);
    assertThat(clock.next()).isEqualTo(HybridLogicalClock.at(3_000_000) + 1);
  }

  @Test
  void hybridClockIssuesUniqueTimestampsToConcurrentThreads() {
    HybridLogicalClock clock = new HybridLogicalClock(wall, 0);
    Set<Long> issued = ConcurrentHashMap.newKeySet();
    Workers workers = new Workers();
    for (int i = 0; i < 4; i++) {
      workers.start(() -> IntStream.range(0, 10_000).forEach(n -> issued.add(clock.next())));
    }
    workers.join();
    assertThat(issued).hasSize(40_000);
  }
}
