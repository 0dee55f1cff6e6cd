package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.contents;
import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static dev.quoin.kv.storage.mmap.EngineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.storage.mmap.segment.SegmentHeader;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Compaction must eventually remove a tombstone, but never while it shadows a record. */
class TombstonesTest {
  private static final int COLD_KEYS = 200;

  private final Map<Bytes, Bytes> model = new TreeMap<>();
  private CrashableFiles disk = new CrashableFiles();
  private VirtualTime time = new VirtualTime(1);

  @Test
  void diskUsageStaysBoundedWhenShortLivedKeysAreMixedWithLongLivedOnes() {
    try (MmapEngine engine = open(true)) {
      fill(engine);
      for (int round = 0; round < 10; round++) {
        put(engine, round * 19, 200); // leaves a dead record in an old segment
        runQueue(engine, 1_000 * (round + 1));
        time.runAll();
        assertSmall(engine);
      }
    }
  }

  @Test
  void reopenedStoreCompactsTombstonesWithoutFurtherWrites() {
    try (MmapEngine engine = open(false)) {
      fill(engine);
      runQueue(engine, 1_000);
      runQueue(engine, 2_000);
    }
    try (MmapEngine engine = open(true)) {
      time.runAll();
      assertSmall(engine);
    }
  }

  @Test
  void compactionMergesSmallSegmentsFromEarlierCompactions() {
    try (MmapEngine engine = open(false)) {
      for (int i = 0; i < 40; i++) {
        put(engine, i, 1);
        engine.compact();
      }
      assertThat(engine.statistics().details().get("segments")).isLessThan(10);
    }
  }

  @Test
  void deletesTriggerCompactionEvenIfTheyDoNotFillASegmentFile() {
    try (MmapEngine engine = open(true)) {
      for (int i = 0; i < 20; i++) {
        put(engine, i, 3_000);
      }
      time.runAll();
      for (int i = 0; i < 20; i++) {
        delete(engine, i);
      }
      time.runAll();
      assertThat(engine.statistics().diskBytes()).isLessThan(2 * EngineFixture.SEGMENT);
    }
  }

  @Test
  void deletedKeysStayDeletedAfterACrash() {
    crashRepeatedly(Seeds.rounds("quoin.mmap.lives", 200), () -> {});
  }

  @Test
  void crashRecoveryRestoresAllEntriesUnderALowIndexMemoryLimit() {
    try (MmapEngine engine = open(true)) {
      for (int i = 0; i < 1_500; i++) {
        put(engine, 10_000 + i, 1);
      }
    }
    crashRepeatedly(
        30,
        () -> {
          var options =
              EngineFixture.options(disk, new VirtualTime(1))
                  .readOnly(true)
                  .indexMemoryBytes(64 << 10);
          try (MmapEngine copy = MmapEngine.open(options.build())) {
            assertThat(contents(copy, copy.table("t"))).isEqualTo(model);
          }
        });
  }

  @Test
  void compactionRemovesADamagedSegmentFileOnlyAfterItsCorruptEntryIsDeleted() throws IOException {
    try (MmapEngine engine = open(true)) {
      fill(engine);
      time.runAll();
      Path first =
          disk.list(EngineFixture.HOME).stream()
              .filter(path -> path.toString().endsWith(".seg"))
              .sorted()
              .findFirst()
              .orElseThrow();
      try (StorageFile file = disk.open(first, OpenMode.WRITE)) {
        file.write(ByteBuffer.allocate(8), SegmentHeader.BYTES + 100); // in the value of key 0
      }
      for (int i = 1; i < COLD_KEYS; i++) {
        delete(engine, i);
      }
      time.advance(Duration.ofSeconds(30));
      assertThat(disk.exists(first)).isTrue();

      delete(engine, 0);
      time.advance(Duration.ofMinutes(2));
      put(engine, 1, 1);
      time.advance(Duration.ofSeconds(30));

      assertThat(disk.exists(first)).isFalse();
    }
  }

  private void crashRepeatedly(int crashes, Runnable afterCrash) {
    Random random = new Random(Seeds.next("tombstones and crashes"));
    for (int crash = 0; crash < crashes; crash++) {
      MmapEngine engine = open(true);
      assertThat(contents(engine, engine.table("t"))).isEqualTo(model);
      for (int i = random.nextInt(800); i > 0; i--) {
        int key = random.nextInt(1 << (1 + random.nextInt(11))); // low keys change often
        if (random.nextBoolean()) {
          delete(engine, key);
        } else {
          put(engine, key, random.nextInt(100));
        }
        if (random.nextInt(4) == 0) {
          time.runNext();
        }
      }
      if (random.nextInt(4) == 0) {
        engine.close();
      }
      disk = disk.afterKill();
      time = new VirtualTime(crash);
      afterCrash.run();
    }
  }

  private MmapEngine open(boolean compacts) {
    return MmapEngine.open(EngineFixture.options(disk, time).compactInBackground(compacts).build());
  }

  private void fill(MmapEngine engine) {
    for (int i = 0; i < COLD_KEYS; i++) {
      put(engine, i, 200);
    }
  }

  private void runQueue(MmapEngine engine, int from) {
    for (int i = from; i < from + 1_000; i++) {
      put(engine, i, 8);
      delete(engine, i);
      time.advance(Duration.ofMillis(1));
    }
  }

  private void put(MmapEngine engine, int key, int length) {
    Bytes value = value(key, length);
    engine.put(engine.table("t"), key(key), value, Durability.BUFFERED);
    model.put(key(key), value);
  }

  private void delete(MmapEngine engine, int key) {
    engine.delete(engine.table("t"), key(key), Durability.BUFFERED);
    model.remove(key(key));
  }

  private void assertSmall(MmapEngine engine) {
    assertThat(engine.statistics().diskBytes()).isLessThan(engine.statistics().liveBytes() * 3 / 2);
    assertThat(contents(engine, engine.table("t"))).isEqualTo(model);
  }
}
