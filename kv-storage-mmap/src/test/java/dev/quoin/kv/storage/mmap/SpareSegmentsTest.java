package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.contents;
import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static dev.quoin.kv.storage.mmap.EngineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.storage.mmap.segment.SegmentFiles;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The engine reuses the files of compacted segments, but never one that a reader still needs. */
@Tag("extended")
class SpareSegmentsTest {
  private static final int KEYS = 300;

  private VirtualTime time = new VirtualTime(1);
  private CrashableFiles disk = new CrashableFiles();
  private final Random random = new Random(1);
  private final Map<Bytes, Bytes> model = new TreeMap<>();
  private int reused;

  private MmapEngine open() {
    FaultyFiles files = new FaultyFiles(disk);
    files.probe((operation, file) -> {
      if (operation == FileOperation.RENAME && SegmentFiles.isSegment(file)) {
        reused++;
      }
    });
    return MmapEngine.open(EngineFixture.options(files, time).build());
  }

  private void overwrite(MmapEngine engine, int writes) {
    Table table = engine.table("t");
    for (int i = 0; i < writes; i++) {
      Bytes key = key(random.nextInt(KEYS));
      Bytes value = value(random.nextInt(), 400);
      engine.put(table, key, value, Durability.BUFFERED);
      model.put(key, value);
      time.advance(Duration.ofMillis(2));
    }
  }

  @Test
  void mmapEngineReusesSegmentFilesUnderLoadAndDeletesUnusedOnesWhenIdle() throws Exception {
    try (MmapEngine engine = open()) {
      overwrite(engine, 20 * KEYS);
      assertThat(reused).isGreaterThan(100);
      assertThat(contents(engine, engine.table("t"))).isEqualTo(model);
      engine.verify();
      time.advance(Duration.ofSeconds(10));
      assertThat(time.waiting()).as("timers of an idle engine").isZero();
      long inUse = engine.statistics().details().get("segments");
      assertThat(disk.list(EngineFixture.HOME).stream().filter(SegmentFiles::isSegment))
          .as("segment files of an idle engine")
          .hasSize((int) inUse);
    }
  }

  @Test
  void snapshotKeepsItsContentsWhileTheEngineReusesSegmentFiles() {
    try (MmapEngine engine = open()) {
      overwrite(engine, KEYS);
      Map<Bytes, Bytes> expected = new TreeMap<>(model);
      try (Snapshot snapshot = engine.snapshot()) {
        reused = 0;
        overwrite(engine, 10 * KEYS);
        assertThat(reused).as("reused files newer than the snapshot").isPositive();
        assertThat(contents(snapshot, engine.table("t"))).isEqualTo(expected);
        expected.forEach(
            (key, value) -> assertThat(snapshot.get(engine.table("t"), key)).isEqualTo(value));
      }
      overwrite(engine, 10 * KEYS);
      assertThat(reused).isPositive();
    }
  }

  @Test
  void checkpointKeepsItsContentsWhileTheEngineReusesSegmentFiles() {
    Path copy = EngineFixture.HOME.resolveSibling("copy");
    Map<Bytes, Bytes> expected;
    try (MmapEngine engine = open()) {
      overwrite(engine, 5 * KEYS);
      engine.checkpoint(copy);
      expected = new TreeMap<>(model);
      reused = 0;
      overwrite(engine, 10 * KEYS);
      assertThat(reused).isPositive();
    }
    try (MmapEngine engine =
        MmapEngine.open(
            MmapOptions.builder(copy).platform(time.platform().withFiles(disk)).build())) {
      engine.verify();
      assertThat(contents(engine, engine.table("t"))).isEqualTo(expected);
    }
  }

  @Test
  void syncedWritesInRecycledSegmentsSurviveAPowerLoss() {
    for (int round = 0; round < 20; round++) {
      MmapEngine engine = open();
      Table table = engine.table("t");
      assertThat(contents(engine, table)).as("round %d", round).isEqualTo(model);
      overwrite(engine, 4 * KEYS + random.nextInt(100));
      engine.sync();
      for (int i = 0; i < 20; i++) {
        engine.put(table, Bytes.utf8("lost?"), value(i, 300), Durability.BUFFERED);
      }
      CrashableFiles found = disk.afterPowerLoss(round);
      assertThatThrownBy(engine::close).hasMessageContaining("simulated power loss");
      disk = found;
      time = new VirtualTime(round);
      try (MmapEngine after = open()) {
        after.delete(after.table("t"), Bytes.utf8("lost?"), Durability.BUFFERED);
        after.verify();
      }
    }
    assertThat(reused).isPositive();
  }
}
