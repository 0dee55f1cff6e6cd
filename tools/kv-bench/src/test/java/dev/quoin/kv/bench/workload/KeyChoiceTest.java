package dev.quoin.kv.bench.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which keys, sizes and versions the calls of a mix get. */
class KeyChoiceTest {
  @Test
  void zipfianRankIsDrawnInInverseProportion() {
    Zipfian zipfian = new Zipfian(1_000);
    SplittableRandom random = new SplittableRandom(1);
    double[] counts = new double[1_000];
    for (int i = 0; i < 500_000; i++) {
      counts[(int) zipfian.next(random)]++;
    }

    assertThat(counts[0] / counts[1]).isCloseTo(2, withinPercentage(5));
    assertThat(counts[0] / counts[99]).isCloseTo(95, withinPercentage(15));
    assertThat(counts[999]).isPositive();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void zipfianRankStaysBelowATinyCount(int count) {
    Zipfian zipfian = new Zipfian(count);
    SplittableRandom random = new SplittableRandom(1);

    assertThat(LongStream.range(0, 1_000).map(_ -> zipfian.next(random)).distinct())
        .containsExactlyInAnyOrderElementsOf(LongStream.range(0, count).boxed().toList());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 100, 360})
  void insertedKeyLeadsBackToItsNumber(int entries) {
    Inserts inserts = new Inserts(new GeneratedData(entries, 16, ValueSizes.of(24), 1), 3);

    for (long number = 0; number < 3L * entries; number++) {
      assertThat(inserts.numberOf(inserts.key(number), 0)).isEqualTo(number);
    }
  }

  @Test
  void latestKeysAreTheLastInsertsOfEachThreadAndThenTheLoadedOnes() {
    Inserts inserts = new Inserts(new GeneratedData(100, 16, ValueSizes.of(24), 1), 2);
    inserts.record(0);
    inserts.record(0);
    inserts.record(1);

    assertThat(LongStream.range(0, 5).map(inserts.progress()::latest))
        .containsExactly(2L, 1L, 0L, -1L, -2L);
  }

  @Test
  void valueSizesCoverTheirRange() {
    Dataset data = new GeneratedData(1_000, 16, new ValueSizes(100, 109), 1);

    assertThat(LongStream.range(0, 1_000).map(i -> data.value(i, 1).length).distinct())
        .containsExactlyInAnyOrderElementsOf(LongStream.range(100, 110).boxed().toList());
  }

  @Test
  void overlappingWritesShareAVersionAndTheFirstToReturnOutdatesTheOldOne() {
    RacingLedger ledger = new RacingLedger(1);

    assertThat(ledger.begin(0)).isEqualTo(2);
    assertThat(ledger.begin(0)).isEqualTo(2);
    assertThat(ledger.oldest(0)).isEqualTo(1);
    ledger.end(0);
    assertThat(ledger.oldest(0)).isEqualTo(2);
    assertThat(ledger.begin(0)).isEqualTo(2);
    ledger.end(0);
    ledger.end(0);
    assertThat(ledger.begin(0)).isEqualTo(3);
    assertThat(ledger.oldest(0)).isEqualTo(2);
    assertThat(ledger.newest(0)).isEqualTo(3);
  }
}
