package dev.quoin.kv.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

class ArrivalsTest {
  private static long[] first(int count, double perSecond, long seed) {
    Arrivals arrivals = new Arrivals(perSecond, seed);
    long[] due = new long[count];
    for (int i = 0; i < count; i++) {
      due[i] = arrivals.next();
    }
    return due;
  }

  @Test
  void loadGeneratorProducesTheSameRequestTimesForTheSameSeed() {
    assertThat(first(1000, 5_000, 7)).isEqualTo(first(1000, 5_000, 7)).isSorted();
    assertThat(first(1000, 5_000, 7)).isNotEqualTo(first(1000, 5_000, 8));
  }

  @Test
  void loadGeneratorSchedulesRequestsAsAPoissonProcessAtTheGivenRate() {
    int count = 100_000;
    long[] due = first(count, 50_000, 7);
    assertThat(due[count - 1] / 1e9).isCloseTo(2.0, within(0.04));
    // In an exponential distribution, 1/e of the gaps are longer than the mean.
    int longer = 0;
    for (int i = 1; i < count; i++) {
      longer += due[i] - due[i - 1] > 20_000 ? 1 : 0;
    }
    assertThat(longer / (double) count).isCloseTo(1 / Math.E, within(0.01));
  }
}
