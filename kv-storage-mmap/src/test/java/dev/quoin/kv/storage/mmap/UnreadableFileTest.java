package dev.quoin.kv.storage.mmap;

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
 * Segments that somebody cuts under an open engine: reads through the map then end in faults, as
 * they do where a sector cannot be read. Whatever is asked is answered rightly or fails by code.
 */
@Timeout(value = 1, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UnreadableFileTest {
  private static final int KEYS = 2000;
  private static final int LEFT = 8 << 10;

  @TempDir Path directory;

  private static final ScanRange KEYS_ONLY = new ScanRange(ScanRange.all().keys(), false, true);

  private interface Call {
    void run() throws Exception;
  }

  private static Bytes value(int i) {
    return TestWorld.value(i, 100);
  }

  private Path home() {
    return directory.resolve("engine");
  }

  private MmapEngine filled() {
    MmapEngine engine = MmapEngine.open(MmapOptions.builder(home()).segmentBytes(64 << 10).build());
    Table table = engine.table("t");
    for (int i = 0; i < KEYS; i++) {
      engine.put(table, TestWorld.key(i), value(i), Durability.BUFFERED);
    }
    // Until the compiler has had them: compiled code goes on after a fault.
    for (int round = 0; round < 30; round++) {
      TestWorld.contents(engine, table);
      for (int i = 0; i < KEYS; i++) {
        assertThat(engine.get(table, TestWorld.key(i))).isEqualTo(value(i));
      }
    }
    return engine;
  }

  private void cutSegments() throws IOException {
    try (var files = Files.list(home())) {
      for (Path segment : files.filter(SegmentFiles::isSegment).toList()) {
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
          file.truncate(Math.min(file.size(), LEFT));
        }
      }
    }
  }

  /** Returns whether a call did its work; it may also fail, but only by one of two codes. */
  private static boolean succeeds(String what, Call call) {
    try {
      call.run();
      return true;
    } catch (KvException e) {
      assertThat(e.code())
          .as("%s: %s", what, e)
          .isIn(ErrorCode.IO_ERROR, ErrorCode.DAMAGED, ErrorCode.NO_SPACE);
      return false;
    } catch (Exception e) {
      throw new AssertionError(what, e);
    }
  }

  @Test
  void noAnswerIsWrongAndNoCallHangs() throws Exception {
    MmapEngine engine = filled();
    Table table = engine.table("t");
    Snapshot older = engine.snapshot();
    Cursor under = engine.scan(table, ScanRange.all());
    cutSegments();
    int read = 0;
    for (int i = 0; i < KEYS; i++) {
      Bytes key = TestWorld.key(i);
      Bytes value = value(i);
      read += succeeds("get", () -> assertThat(engine.get(table, key)).isEqualTo(value)) ? 1 : 0;
      succeeds("get of a snapshot", () -> assertThat(older.get(table, key)).isEqualTo(value));
    }
    assertThat(read).as("values in what was left").isBetween(1, KEYS / 2);
    succeeds("next", () -> assertWholeOrFailing(under));
    succeeds("scan", () -> assertWholeOrFailing(engine.scan(table, ScanRange.all())));
    succeeds("scan of a snapshot", () -> assertWholeOrFailing(older.scan(table, ScanRange.all())));
    succeeds("keys", () -> assertWholeOrFailing(engine.scan(table, KEYS_ONLY)));
    for (int i = 0; i < KEYS; i += 7) {
      Bytes key = TestWorld.key(i);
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
  void aRecordThatIsZeroedBeforeItsMergeIsNotReportedAsMissing() throws IOException {
    MmapEngine engine = MmapEngine.open(MmapOptions.at(home()));
    Table table = engine.table("t");
    for (int i = 0; i < KEYS; i++) {
      engine.put(table, TestWorld.key(i), value(i), Durability.BUFFERED);
    }
    cutSegments();
    // This extends the file again, so the lost records read as zeros instead of faulting.
    engine.put(table, TestWorld.key(KEYS), value(KEYS), Durability.BUFFERED);
    assertThat(succeeds("snapshot", () -> engine.snapshot().close())).isFalse();
    succeeds("close", engine::close);
  }

  /** All entries, or an exception before one is missing. */
  private static void assertWholeOrFailing(Cursor cursor) {
    try (cursor) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(cursor.next()).as("entry %d", i).isTrue();
        assertThat(cursor.key()).isEqualTo(TestWorld.key(i));
      }
    }
  }
}
