package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.contents;
import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static dev.quoin.kv.storage.mmap.EngineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.EngineStatistics;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.storage.mmap.segment.CompactionPlan;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the limits on garbage during writes and after they stop. */
class GarbageTest {
  private static final int KEYS = 1_000;
  private static final int VALUE = 400;

  /** The size of the active log segments, which compaction cannot reclaim. */
  private static final long LOG_BYTES = 34L * EngineFixture.SEGMENT;

  private final VirtualTime time = new VirtualTime(1);
  private final CrashableFiles files = new CrashableFiles();
  private final Random random = new Random(1);
  private final AtomicLong copied = new AtomicLong();
  private final AtomicInteger stalls = new AtomicInteger();
  private final StorageListener listener =
      new StorageListener() {
        @Override
        public void compactionEnded(long nanos, long bytesRead, long bytesWritten) {
          copied.addAndGet(bytesWritten);
        }

        @Override
        public void stalled(long nanos) {
          stalls.incrementAndGet();
        }
      };

  private MmapEngine open(UnaryOperator<MmapOptions.Builder> settings) {
    return MmapEngine.open(
        settings.apply(EngineFixture.options(files, time).listener(listener)).build());
  }

  private void load(MmapEngine engine, Table table) {
    for (int i = 0; i < KEYS; i++) {
      engine.put(table, key(i), value(i, VALUE), Durability.BUFFERED);
    }
    time.advance(Duration.ofSeconds(30));
  }

  private void overwriteOne(MmapEngine engine, Table table) {
    engine.put(
        table, key(random.nextInt(KEYS)), value(random.nextInt(), VALUE), Durability.BUFFERED);
  }

  /**
   * Overwrites one key per {@code pace} while background tasks run. Returns the peak disk usage.
   */
  private long overwrite(MmapEngine engine, Table table, int writes, Duration pace) {
    long peak = 0;
    for (int i = 0; i < writes; i++) {
      overwriteOne(engine, table);
      time.advance(pace);
      if (i % 64 == 0) {
        peak = Math.max(peak, engine.statistics().diskBytes());
      }
    }
    return peak;
  }

  private static double garbage(MmapEngine engine) {
    EngineStatistics now = engine.statistics();
    return (double) now.pendingBytes() / now.diskBytes();
  }

  @Test
  void mmapEngineToleratesObsoleteRecordsUnderLoadAndReclaimsThemWhenIdle() {
    try (MmapEngine engine = open(options -> options.busyGarbageRatio(0.6))) {
      Table table = engine.table("t");
      load(engine, table);
      double peak = 0;
      for (int i = 0; i < 10; i++) {
        overwrite(engine, table, KEYS / 2, Duration.ofMillis(10));
        peak = Math.max(peak, garbage(engine));
      }
      assertThat(peak).isBetween(0.3, 0.65);
      overwrite(engine, table, KEYS, Duration.ofMillis(10));
      time.advance(Duration.ofSeconds(10));
      EngineStatistics settled = engine.statistics();
      assertThat(garbage(engine)).isLessThan(0.12);
      assertThat(settled.diskBytes()).isLessThan((long) (1.3 * settled.liveBytes()));
      assertThat(time.waiting()).isZero();
      engine.verify();
    }
  }

  @Test
  void compactionCopiesFewerBytesWhenConfiguredToTolerateMoreObsoleteData() {
    long eager = bytesCopiedDuringWrites(options -> options.busyGarbageRatio(0.12));
    long lazy = bytesCopiedDuringWrites(options -> options);
    assertThat(lazy).isPositive().isLessThan(eager / 2);
  }

  private long bytesCopiedDuringWrites(UnaryOperator<MmapOptions.Builder> settings) {
    MmapOptions.Builder options =
        EngineFixture.options(new CrashableFiles(), time).listener(listener);
    try (MmapEngine engine = MmapEngine.open(settings.apply(options).build())) {
      Table table = engine.table("t");
      load(engine, table);
      copied.set(0);
      overwrite(engine, table, 5 * KEYS, Duration.ofMillis(10));
      return copied.get();
    }
  }

  @Test
  void occasionalWritesDoNotPreventIdleCompactionFromReclaimingSpace() {
    try (MmapEngine engine = open(options -> options)) {
      Table table = engine.table("t");
      load(engine, table);
      overwrite(engine, table, KEYS / 2, Duration.ofMillis(1));
      assertThat(garbage(engine)).isGreaterThan(0.2);
      overwrite(engine, table, 30, Duration.ofSeconds(3));
      assertThat(garbage(engine)).isLessThan(0.13);
    }
  }

  @Test
  @Tag("integration")
  void diskUsageStaysBoundedUnderContinuousOverwrites() {
    try (MmapEngine engine = open(options -> options)) {
      Table table = engine.table("t");
      load(engine, table);
      long live = engine.statistics().diskBytes();
      long peak = overwrite(engine, table, 20 * KEYS, Duration.ofMillis(2));
      assertThat(peak).isLessThan(2 * live + LOG_BYTES);
    }
  }

  /** Virtual time does not advance here, so no background task runs. */
  @Test
  @Tag("integration")
  void diskUsageStaysBoundedEvenIfBackgroundCompactionNeverRuns() {
    try (MmapEngine engine = open(options -> options)) {
      Table table = engine.table("t");
      load(engine, table);
      long live = engine.statistics().diskBytes();
      long peak = 0;
      for (int i = 0; i < 20 * KEYS; i++) {
        overwriteOne(engine, table);
        if (i % 64 == 0) {
          peak = Math.max(peak, engine.statistics().diskBytes());
        }
      }
      // Up to 3/4 of the bytes outside the log may be garbage. A round copies before it deletes.
      long round = (long) CompactionPlan.ROUND * EngineFixture.SEGMENT;
      assertThat(peak).isGreaterThan(2 * live).isLessThan(4 * live + LOG_BYTES + round);
      assertThat(stalls).hasPositiveValue();
      engine.verify();
    }
  }

  @Test
  void diskUsageStaysBoundedWhenEachProcessEndsBeforeBackgroundWorkRuns() throws IOException {
    for (int run = 0; run < 300; run++) {
      try (MmapEngine engine = open(options -> options)) {
        Table table = engine.table("t");
        for (int i = 0; i < 4; i++) {
          if (run > 0) {
            assertThat(engine.get(table, key(i))).isEqualTo(value(run - 1, VALUE));
          }
          engine.put(table, key(i), value(run, VALUE), Durability.BUFFERED);
        }
      }
      assertThat(files.list(EngineFixture.HOME))
          .as("segments after run %s", run)
          .filteredOn(file -> file.toString().endsWith(".seg"))
          .hasSizeBetween(1, 5);
    }
  }

  @Test
  @Tag("integration")
  void writeSucceedsEvenIfTheCompactionThatItTriggersFails() {
    FaultyFiles faulty = new FaultyFiles(files);
    AtomicInteger failures = new AtomicInteger();
    StorageListener failing =
        new StorageListener() {
          @Override
          public void backgroundFailed(Throwable error) {
            assertThat(error).hasMessageContaining("refused to compaction");
            failures.incrementAndGet();
          }
        };
    try (MmapEngine engine =
        MmapEngine.open(EngineFixture.options(faulty, time).listener(failing).build())) {
      Table table = engine.table("t");
      load(engine, table);
      faulty.probe((operation, file) -> {
        if (operation == FileOperation.WRITE && isByCompaction()) {
          throw new IOException("injected: " + operation + " refused to compaction");
        }
      });
      for (int i = 0; i < 10 * KEYS; i++) {
        overwriteOne(engine, table);
      }
      assertThat(failures).hasPositiveValue();
      faulty.heal();
      time.runAll();
      assertThat(contents(engine, table)).hasSize(KEYS);
      engine.verify();
    }
  }

  private static boolean isByCompaction() {
    String round = CompactionRound.class.getName();
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(round)));
  }
}
