package dev.quoin.kv.bench.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.BitSet;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class PhaseTest {
  /** Records which operations ran, and allocates only in {@code prepare}. */
  private static Phase.Operations marking(BitSet run, long[] index, Object[] kept) {
    return new Phase.Operations() {
      @Override
      public void prepare(int slot, long number) {
        index[slot] = number;
        kept[slot] = new byte[1000];
      }

      @Override
      public void run(int slot) {
        synchronized (run) {
          run.set((int) index[slot]);
        }
      }
    };
  }

  @Test
  void benchmarkRunsEachOperationExactlyOnceRegardlessOfThreadCount() throws Exception {
    for (int threads : new int[] {1, 3, 8}) {
      BitSet run = new BitSet();
      Phase.Totals result =
          new Phase(threads, 16, Long.MAX_VALUE / 4)
              .run(1000, t -> marking(run, new long[16], new Object[16]));
      assertThat(run.cardinality()).isEqualTo(1000);
      assertThat(result.calls()).isEqualTo(1000);
      assertThat(result.latencies().getTotalCount()).isEqualTo(1000);
    }
  }

  @Test
  void benchmarkAllocationMetricExcludesSetupWork() throws Exception {
    Phase.Totals result =
        new Phase(1, 64, Long.MAX_VALUE / 4)
            .run(10_000, t -> marking(new BitSet(), new long[64], new Object[64]));
    assertThat(result.result(1, 0).get(Metric.ALLOCATED)).isLessThan(100);
  }

  @Test
  void benchmarkReportsAllocatedBytesBothIncludingAndExcludingTheValueSize() throws Exception {
    Object[] kept = new Object[1];
    Phase.Totals result =
        new Phase(1, 64, Long.MAX_VALUE / 4)
            .run(
                10_000,
                t ->
                    new Phase.Operations() {
                      @Override
                      public void prepare(int slot, long index) {}

                      @Override
                      public void run(int slot) {
                        kept[0] = new byte[1000];
                      }
                    });
    assertThat(kept[0]).isNotNull();
    assertThat(result.result(1, 1016).get(Metric.ALLOCATED)).isBetween(1000.0, 1100.0);
    assertThat(result.result(1, 1016).get(Metric.BEYOND_VALUE)).isLessThan(100);
  }

  @Test
  void benchmarkLatencyAndThroughputExcludeSetupTime() throws Exception {
    Phase.Totals result =
        new Phase(1, 4, Long.MAX_VALUE / 4)
            .run(
                20,
                t ->
                    new Phase.Operations() {
                      @Override
                      public void prepare(int slot, long index) {
                        LockSupport.parkNanos(2_000_000);
                      }

                      @Override
                      public void run(int slot) {}
                    });
    Result metrics = result.result(10, 0);
    assertThat(metrics.get(Metric.MAX)).isLessThan(2_000);
    assertThat(metrics.get(Metric.RATE)).isGreaterThan(10_000);
    assertThat(metrics.get(Metric.MEASURED)).isEqualTo(200);
  }

  @Test
  void timeLimitEndsAPhaseInTheMiddleOfAChunk() throws Exception {
    Phase.Totals totals =
        new Phase(1, 500, 1_000_000).run(500, t -> slot -> LockSupport.parkNanos(2_000_000));
    assertThat(totals.calls()).isBetween(1L, 100L);
  }

  @Test
  void exceptionInOneThreadAbortsTheBenchmarkPhase() {
    for (int threads : new int[] {1, 4}) {
      assertThatThrownBy(() ->
              new Phase(threads, 4, Long.MAX_VALUE / 4)
                  .run(
                      Long.MAX_VALUE / 4,
                      t ->
                          new Phase.Operations() {
                            @Override
                            public void prepare(int slot, long index) {}

                            @Override
                            public void run(int slot) {
                              if (t == 0) {
                                throw new IllegalStateException("broken");
                              }
                            }
                          }))
          .hasMessage("broken");
    }
  }
}
