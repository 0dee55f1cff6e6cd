package dev.quoin.kv.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackoffTest {
  @ParameterizedTest
  @CsvSource({"1, 10", "2, 20", "7, 640", "8, 1000", "2147483647, 1000", "-2147483648, 1000"})
  void retryDelayIsBetweenHalfAndAllOfAnExponentiallyGrowingCap(int failures, long limitMillis) {
    Backoff backoff =
        new Backoff(Duration.ofMillis(10), Duration.ofSeconds(1), new Random(1)::nextLong);

    assertThat(Stream.generate(() -> backoff.pause(failures)).limit(20))
        .doesNotHaveDuplicates()
        .allSatisfy(pause -> assertThat(pause.toMillis()).isBetween(limitMillis / 2, limitMillis));
  }
}
