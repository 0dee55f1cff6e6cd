package dev.quoin.kv.spi.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class YieldsTest {
  private long nanos;
  private long nanosPerReading;

  private final Yields yields =
      new Yields(
          new Clock() {
            @Override
            public long nanos() {
              nanos += nanosPerReading;
              return nanos;
            }

            @Override
            public long wallMillis() {
              return 0;
            }
          });

  private long yieldsOf(int tries, long microsEach) {
    nanosPerReading = 1_000 * microsEach;
    return IntStream.range(0, tries).filter(i -> yields.tryYield()).count();
  }

  @Test
  void yieldsGoOnAfterASinglePause() {
    assertThat(yieldsOf(1, 50_000)).isOne();
    assertThat(yieldsOf(1_000, 100)).isEqualTo(1_000);
  }

  @Test
  void yieldsStopBesideABusyThreadAndResumeLater() {
    assertThat(yieldsOf(10, 3_000)).isEqualTo(3);

    nanos += 1_000_000_000;

    assertThat(yieldsOf(1_000, 100)).isEqualTo(1_000);
  }
}
