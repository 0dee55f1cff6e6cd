package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.contents;
import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.storage.mmap.segment.SegmentFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Truncates the segments of an open engine, so that mapped reads fault as on a bad sector. Every
 * call must return the correct result or throw a {@link KvException}.
 */
@Timeout(value = 1, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UnreadableFileTest {
  private static final int KEYS = 2000;
  private static final int TRUNCATED_BYTES = 8 << 10;

  @TempDir Path directory;

  private static final ScanRange KEYS_ONLY = new ScanRange(ScanRange.all().keys(), false, true);

  private interface Call {
    void run() throws Exception;
  }

  private static Bytes value(int i) {
    return EngineFixture.value(i, 100);
  }

  private Path home() {
    return directory.resolve("engine");
  }

  private MmapEngine filled() {
    // The scans below would start a compaction, which replaces the files while they are truncated.
    MmapEngine engine =
        MmapEngine.open(
            MmapOptions.builder(home()).segmentBytes(64 << 10).compactInBackground(false).build());
    Table table = engine.table("t");
    for (int i = 0; i < KEYS; i++) {
      engine.put(table, key(i), value(i), Durability.BUFFERED);
    }
    // Warms up the JIT, because compiled code continues after a fault.
    for (int round = 0; round < 30; round++) {
      contents(engine, table);
      for (int i = 0; i < KEYS; i++) {
        assertThat(engine.get(table, key(i))).isEqualTo(value(i));
      }
    }
    return engine;
  }

  private void truncateSegments() throws IOException {
    try (var files = Files.list(home())) {
      for (Path segment : files.filter(SegmentFiles::isSegment).toList()) {
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
          file.truncate(Math.min(file.size(), TRUNCATED_BYTES));
        }
      }
    }
  }

  /** Returns whether the call succeeded. It may fail only with a storage error code. */
  private static boolean succeeds(String label, Call call) {
    try {
      call.run();
      return true;
    } catch (KvException e) {
      assertThat(e.code())
          .as("%s: %s", label, e)
          .isIn(ErrorCode.IO_ERROR, ErrorCode.DAMAGED, ErrorCode.NO_SPACE);
      return false;
    } catch (Exception e) {
      throw new AssertionError(label, e);
    }
  }

  @Test
  void truncatingMappedSegmentsCausesNoWrongResultOrHang() throws Exception {
    MmapEngine engine = filled();
    Table table = engine.table("t");
    Snapshot older = engine.snapshot();
    Cursor openCursor = engine.scan(table, ScanRange.all());
    truncateSegments();
    int read = 0;
    for (int i = 0; i < KEYS; i++) {
      Bytes key = key(i);
      Bytes value = value(i);
      read += succeeds("get", () -> assertThat(engine.get(table, key)).isEqualTo(value)) ? 1 : 0;
      succeeds("get of a snapshot", () -> assertThat(older.get(table, key)).isEqualTo(value));
    }
    assertThat(read).as("values readable after the truncation").isBetween(1, KEYS / 2);
    succeeds("next", () -> assertCompleteScan(openCursor));
    succeeds("scan", () -> assertCompleteScan(engine.scan(table, ScanRange.all())));
    succeeds("scan of a snapshot", () -> assertCompleteScan(older.scan(table, ScanRange.all())));
    succeeds("keys", () -> assertCompleteScan(engine.scan(table, KEYS_ONLY)));
    for (int i = 0; i < KEYS; i += 7) {
      Bytes key = key(i);
      if (succeeds("put", () -> engine.put(table, key, key, Durability.BUFFERED))) {
        succeeds("get", () -> assertThat(engine.get(table, key)).isEqualTo(key));
      }
      succeeds("delete", () -> engine.delete(table, key, Durability.BUFFERED));
    }
    AtomicInteger copies = new AtomicInteger();
    List<Call> others =
        List.of(
            () -> engine.snapshot().close(),
            engine::compact,
            engine::verify,
            engine::sync,
            () -> engine.checkpoint(directory.resolve("copy-" + copies.incrementAndGet())));
    for (int i = 0; i < 2 * others.size(); i++) {
      Call call = others.get(i % others.size());
      succeeds("call " + i % others.size(), call);
    }
    succeeds("drop", () -> engine.dropTable(table));
    older.close();
    succeeds("close", engine::close);
    succeeds("open", () -> MmapEngine.open(MmapOptions.at(home())).close());
  }

  @Test
  void takingASnapshotFailsAfterSegmentFilesAreTruncatedUnderAnOpenEngine() throws IOException {
    MmapEngine engine = MmapEngine.open(MmapOptions.at(home()));
    Table table = engine.table("t");
    for (int i = 0; i < KEYS; i++) {
      engine.put(table, key(i), value(i), Durability.BUFFERED);
    }
    truncateSegments();
    // This extends the file again, so the lost records read as zeros instead of faulting.
    engine.put(table, key(KEYS), value(KEYS), Durability.BUFFERED);
    assertThat(succeeds("snapshot", () -> engine.snapshot().close())).isFalse();
    succeeds("close", engine::close);
  }

  /** Asserts that the cursor returns every entry, unless it throws first. */
  private static void assertCompleteScan(Cursor cursor) {
    try (cursor) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(cursor.next()).as("entry %d", i).isTrue();
        assertThat(cursor.key()).isEqualTo(key(i));
      }
    }
  }
}
