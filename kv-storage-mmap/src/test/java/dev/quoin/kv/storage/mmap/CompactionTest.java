package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.contents;
import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static dev.quoin.kv.storage.mmap.EngineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.EngineStatistics;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.Workers;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompactionTest {
  @TempDir Path dir;

  @Test
  void compactionKeepsDiskUsageNearTheLiveSizeAfterOverwrites() {
    CrashableFiles files = new CrashableFiles();
    VirtualTime time = new VirtualTime(1);
    try (MmapEngine engine = MmapEngine.open(EngineFixture.options(files, time).build())) {
      Table table = engine.table("t");
      for (int i = 0; i < 4_000; i++) {
        engine.put(table, key(i * 7 % 1_000), value(i, 200), Durability.BUFFERED);
        time.runNext();
      }
      time.runAll();
      EngineStatistics after = engine.statistics();
      assertThat(after.diskBytes()).isLessThan((long) (1.3 * after.liveBytes()));
      assertThat(after.entries()).isEqualTo(1_000);
      assertThat(contents(engine, table)).hasSize(1_000);
    }
  }

  @Test
  void manualCompactionSortsSegmentFilesByKeyAndReclaimsObsoleteRecords() {
    CrashableFiles files = new CrashableFiles();
    Map<Bytes, Bytes> model = new TreeMap<>();
    Random random = new Random(3);
    try (MmapEngine engine = EngineFixture.open(files)) {
      Table table = engine.table("t");
      for (int i = 0; i < 3_000; i++) {
        Bytes key = key(random.nextInt(700));
        if (random.nextInt(4) == 0) {
          engine.delete(table, key, Durability.BUFFERED);
          model.remove(key);
        } else {
          model.put(key, value(i, random.nextInt(200)));
          engine.put(table, key, model.get(key), Durability.BUFFERED);
        }
      }
      engine.compact();
      EngineStatistics after = engine.statistics();
      assertThat(after.pendingBytes()).isLessThan(after.diskBytes() / 10);
      assertThat(after.details().get("orderedSegments"))
          .isGreaterThanOrEqualTo(after.details().get("segments") - 2);
      assertThat(contents(engine, table)).isEqualTo(model);
      engine.verify();
    }
    CrashableFiles again = files.afterKill();
    try (MmapEngine engine = EngineFixture.open(again)) {
      assertThat(contents(engine, engine.table("t"))).isEqualTo(model);
    }
  }

  @Test
  void deletedKeysStayDeletedAcrossCompactionsAndReopens() {
    long seed = Seeds.next("tombstones");
    Random random = new Random(seed);
    CrashableFiles files = new CrashableFiles();
    Map<Bytes, Bytes> model = new TreeMap<>();
    for (int run = 0; run < 12; run++) {
      VirtualTime time = new VirtualTime(1);
      MmapEngine engine = MmapEngine.open(EngineFixture.options(files, time).build());
      Table table = engine.table("t");
      assertThat(contents(engine, table)).as("seed %d", seed).isEqualTo(model);
      for (int i = 0; i < 400; i++) {
        Bytes key = key(random.nextInt(120));
        if (random.nextInt(2) == 0) {
          engine.delete(table, key, Durability.BUFFERED);
          model.remove(key);
        } else {
          model.put(key, value(i, random.nextInt(300)));
          engine.put(table, key, model.get(key), Durability.BUFFERED);
        }
        if (random.nextInt(3) == 0) {
          time.runNext();
        }
      }
      if (random.nextBoolean()) {
        engine.close();
      }
      files = files.afterKill(); // scans all segments, or reads the index file
    }
  }

  @Test
  void compactFreesTheDiskSpaceAfterAllKeysAreDeleted() {
    try (MmapEngine engine = EngineFixture.open(new CrashableFiles())) {
      Table table = engine.table("t");
      for (int i = 0; i < 500; i++) {
        engine.put(table, key(i), value(i, 100), Durability.BUFFERED);
      }
      for (int i = 0; i < 500; i++) {
        engine.delete(table, key(i), Durability.BUFFERED);
      }
      engine.compact();
      assertThat(engine.statistics().diskBytes()).isLessThan(EngineFixture.SEGMENT);
      assertThat(engine.statistics().entries()).isZero();
    }
  }

  @Test
  void compactFreesTheDiskSpaceOfADroppedTable() {
    try (MmapEngine engine = EngineFixture.open(new CrashableFiles())) {
      Table table = engine.table("t");
      for (int i = 0; i < 500; i++) {
        engine.put(table, key(i), value(i, 100), Durability.BUFFERED);
      }
      engine.dropTable(table);
      engine.compact();
      assertThat(engine.statistics().diskBytes()).isLessThan(EngineFixture.SEGMENT);
      assertThat(contents(engine, engine.table("t"))).isEmpty();
    }
  }

  @Test
  @Tag("integration")
  void tablesCanBeDroppedDuringCompaction() {
    MmapOptions options = MmapOptions.builder(dir).segmentBytes(16 << 10).build();
    Workers workers = new Workers();
    AtomicBoolean done = new AtomicBoolean();
    try (MmapEngine engine = MmapEngine.open(options)) {
      workers.start(() -> whileNot(done, engine::compact));
      for (int round = 0; round < 30; round++) {
        Table table = engine.table("t" + round);
        for (int i = 0; i < 300; i++) {
          engine.put(table, key(i), value(i, 100), Durability.BUFFERED);
        }
        engine.dropTable(table);
      }
      done.set(true);
      workers.join();
      engine.compact();
      assertThat(engine.statistics().diskBytes()).isLessThan(16 << 10);
    }
  }

  @Test
  void repeatedScansMakeTheMmapEngineSortItsSegmentFilesByKey() {
    CrashableFiles files = new CrashableFiles();
    VirtualTime time = new VirtualTime(1);
    try (MmapEngine engine = MmapEngine.open(EngineFixture.options(files, time).build())) {
      Table table = engine.table("t");
      for (int i = 0; i < 2_000; i++) {
        engine.put(table, key(i * 7 % 2_000), value(i, 100), Durability.BUFFERED);
      }
      time.runAll();
      assertThat(engine.statistics().details()).containsEntry("orderedSegments", 0L);
      for (int scan = 0; scan < 3; scan++) {
        contents(engine, table);
        time.runAll();
      }
      assertThat(engine.statistics().details().get("orderedSegments")).isGreaterThan(20);
    }
  }

  @Test
  @Tag("integration")
  void snapshotsStayConsistentDuringConcurrentWritesAndCompaction() {
    MmapOptions options =
        MmapOptions.builder(dir).segmentBytes(64 << 10).garbageRatio(0.05).build();
    Workers workers = new Workers();
    AtomicBoolean done = new AtomicBoolean();
    try (MmapEngine engine = MmapEngine.open(options)) {
      Table table = engine.table("t");
      workers.start(() -> whileNot(done, engine::compact));
      workers.start(() -> whileNot(done, () -> checkPairs(engine, table)));
      workers.start(() ->
          whileNot(
              done,
              () -> {
                try (Snapshot snapshot = engine.snapshot()) {
                  checkSnapshot(snapshot, table);
                }
              }));
      writePairs(engine, table);
      done.set(true);
      workers.join();
      checkPairs(engine, table);
      engine.verify();
    }
  }

  /** Keys i and i + 1000 always have the same value, as they are written in one batch. */
  private static void writePairs(MmapEngine engine, Table table) {
    Random random = new Random(1);
    try (WriteBatch batch = engine.newBatch()) {
      for (int i = 0; i < 15_000; i++) {
        int key = random.nextInt(300);
        Bytes value = value(i, 100 + random.nextInt(200));
        batch.clear();
        if (random.nextInt(5) == 0) {
          batch.delete(table, key(key));
          batch.delete(table, key(key + 1000));
        } else {
          batch.put(table, key(key), value);
          batch.put(table, key(key + 1000), value);
        }
        engine.write(batch, Durability.BUFFERED);
      }
    }
  }

  private static void checkPairs(MmapEngine engine, Table table) {
    for (int i = 0; i < 300; i++) {
      try (Snapshot snapshot = engine.snapshot()) {
        Bytes one = snapshot.get(table, key(i));
        assertThat(snapshot.get(table, key(i + 1000))).isEqualTo(one);
      }
      engine.get(table, key(i));
    }
  }

  private static void checkSnapshot(Snapshot snapshot, Table table) {
    Map<Bytes, Bytes> all = contents(snapshot, table);
    for (int i = 0; i < 300; i++) {
      assertThat(all.get(key(i + 1000))).isEqualTo(all.get(key(i)));
    }
    TreeMap<Bytes, Bytes> reversed = new TreeMap<>();
    ScanRange backwards = new ScanRange(ScanRange.all().keys(), true, false);
    try (Cursor cursor = snapshot.scan(table, backwards)) {
      while (cursor.next()) {
        reversed.put(cursor.key(), cursor.value());
      }
    }
    assertThat(reversed).isEqualTo(all);
  }

  private static void whileNot(AtomicBoolean done, Runnable action) {
    while (!done.get()) {
      action.run();
    }
  }

  @Test
  void writeFailureDuringCompactionIsReportedAndLosesNoData() {
    CrashableFiles disk = new CrashableFiles();
    FaultyFiles files = new FaultyFiles(disk);
    VirtualTime time = new VirtualTime(1);
    StringBuilder reported = new StringBuilder();
    StorageListener listener =
        new StorageListener() {
          @Override
          public void backgroundFailed(Throwable error) {
            reported.append(error.getMessage());
          }
        };
    try (MmapEngine engine =
        MmapEngine.open(EngineFixture.options(files, time).listener(listener).build())) {
      Table table = engine.table("t");
      for (int i = 0; i < 3_000; i++) {
        engine.put(table, key(i % 300), value(i, 100), Durability.BUFFERED);
      }
      Map<Bytes, Bytes> before = contents(engine, table);
      for (int i = 0; i < 3; i++) {
        files.failAfter(FileOperation.WRITE, 1 + i);
        time.advance(Duration.ofSeconds(10));
        files.heal();
        assertThat(contents(engine, table)).isEqualTo(before);
      }
      assertThat(reported).isNotEmpty();
      engine.put(table, key(1), Bytes.EMPTY, Durability.SYNC);
      time.runAll();
      engine.compact();
      before.put(key(1), Bytes.EMPTY);
      assertThat(contents(engine, table)).isEqualTo(before);
      engine.verify();
    }
  }

  @Test
  void checkpointThatWaitsForCompactionIncludesAWriteMadeDuringTheWait() throws Exception {
    Path copy = dir.resolve("copy");
    CompletableFuture<Void> inRound = new CompletableFuture<>();
    StorageListener listener =
        new StorageListener() {
          @Override
          public void compactionStarted(long bytes) {
            inRound.complete(null);
          }
        };
    try (MmapEngine engine =
        MmapEngine.open(
            MmapOptions.builder(dir.resolve("store"))
                .compactInBackground(false)
                .listener(listener)
                .build())) {
      Table table = engine.table("t");
      engine.put(table, key(1), key(1), Durability.SYNC);
      Thread checkpoint = new Thread(() -> engine.checkpoint(copy));
      CompletableFuture<Void> overwritten =
          inRound.thenRun(() -> {
            checkpoint.start();
            while (checkpoint.isAlive() && checkpoint.getState() != Thread.State.WAITING) {
              Thread.onSpinWait();
            }
            engine.put(table, key(1), key(2), Durability.SYNC);
          });
      engine.compact();
      checkpoint.join();
      assertThat(overwritten).isCompleted();
    }
    try (MmapEngine engine = MmapEngine.open(MmapOptions.at(copy))) {
      assertThat(engine.get(engine.table("t"), key(1))).isEqualTo(key(2));
    }
  }
}
