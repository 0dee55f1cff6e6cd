package dev.quoin.kv.tck.aging;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AgingRunTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5})
  void soakTestReportsAResourceLeakEvenIfACrashResetsTheUsage(int resource) throws Exception {
    assertThat(violations(resource, 5, 5, 10, 15, 20, 25, 30, 35, 5, 10))
        .singleElement()
        .asString()
        .startsWith(Footprint.NAMES.get(resource));
  }

  @Test
  void soakTestAcceptsResourceUsageThatRisesAndFalls() throws Exception {
    assertThat(violations(0, 5, 8, 10, 50, 90, 12, 50, 90, 20, 50)).isEmpty();
  }

  private static List<String> violations(int resource, long... usage) throws Exception {
    AgingSubject subject =
        new AgingSubject() {
          @Override
          public void load() {}

          @Override
          public Timing run(long from, long to) {
            return new Timing(1, 1, 1, 1);
          }

          @Override
          public Footprint inspect(long steps) {
            long[] values = new long[Footprint.NAMES.size()];
            values[resource] = usage[(int) steps - 1];
            return Footprint.of(values);
          }

          @Override
          public Duration crash() {
            return Duration.ZERO;
          }
        };
    Footprint tolerance = new Footprint(10, 10, 10, 10, 10, 10);
    return new AgingRun(AgingRun.ROUNDS, AgingRun.DEFAULT_CRASHES, tolerance)
        .run(subject, line -> {});
  }
}
