package dev.quoin.kv.spi.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.runtime.ProcessMemory;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The queues of a node fit in the heap together, however full the indexes are. The shares of the
 * kind {@code OF_BUDGET} are separate limits, and their sum is not checked: those of one client add
 * up to 1.5 budgets, which by default is three quarters of the heap.
 */
class ShareTest {
  private static long sum(Share.Kind kind, long baseBytes) {
    return Stream.of(Share.values())
        .filter(share -> share.kind == kind)
        .mapToLong(share -> share.of(baseBytes))
        .sum();
  }

  @ParameterizedTest
  @ValueSource(longs = {64, 256, 1024, 32_768})
  void queuesLeaveAnEighthOfTheFreeHeapAtEveryFillLevel(long heapMib) {
    long heap = heapMib << 20;
    long budget = Share.SERVER_BUDGET.of(heap);
    long maxStored = budget + Share.OLD_INDEX_MARGIN.of(heap - budget);

    for (int percent = 0; percent <= 100; percent++) {
      long stored = maxStored * percent / 100;
      double scale = Share.queueScale((double) stored / (double) heap);
      assertThat(sum(Share.Kind.QUEUE, (long) ((double) heap * scale)))
          .as("at %s%%", percent)
          .isBetween(1L, (heap - stored) / 8 * 7);
    }
  }

  @Test
  void buffersAndSharesOfTheSpareBudgetFitTheirBases() {
    assertThat(sum(Share.Kind.BUFFERS, 1000)).isBetween(1L, 500L);
    assertThat(sum(Share.Kind.OF_SPARE_BUDGET, 1000)).isBetween(1L, 1000L);
  }

  /** Pipelines may exceed a listener's limit, and other calls keep half of it beside them. */
  @Test
  void buffersReachTwoThirdsOfTheirBaseWhilePipelinesExceedTheirListener() {
    long base = 960 << 20;
    long listener = Share.NETTY_LISTENER.of(base);
    long peak = Share.LATE_PIPELINES.of(listener) + listener / 2;

    assertThat(peak).isEqualTo(listener / 4 * 7);
    assertThat(sum(Share.Kind.BUFFERS, base) - listener + peak).isBetween(base / 2, base / 3 * 2);
  }

  @Test
  void queuesFollowTheIndexesWhileLimitsOfOneCallStay() {
    long queue = Share.READ_VALUES.ofHeap();
    long call = sum(Share.Kind.SINGLE, HeapShare.WHOLE.heapBytes());
    LongSupplier indexes = () -> HeapShare.WHOLE.heapBytes() / 4 * 3;

    ProcessMemory.register(indexes);
    try {
      assertThat(Share.READ_VALUES.ofHeap()).isBetween(queue / 4, queue / 3);
      assertThat(Share.READ_VALUES.lower(2 * queue)).isLessThan(queue);
      assertThat(Share.READ_VALUES.lower(1000)).isEqualTo(1000);
      assertThat(
              Stream.of(Share.values())
                  .filter(share -> share.kind == Share.Kind.SINGLE)
                  .mapToLong(Share::ofHeap)
                  .sum())
          .isEqualTo(call);
    } finally {
      ProcessMemory.unregister(indexes);
    }
    assertThat(Share.READ_VALUES.ofHeap()).isEqualTo(queue);
  }
}
