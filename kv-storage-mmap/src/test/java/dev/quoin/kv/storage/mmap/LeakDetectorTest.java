package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static dev.quoin.kv.storage.mmap.EngineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A leaked cursor pins obsolete segments, so the engine reports where it was opened. */
class LeakDetectorTest {
  private static final int KEYS = 200;

  private final VirtualTime time = new VirtualTime(1);
  private final CrashableFiles disk = new CrashableFiles();
  private final List<String> hints = new ArrayList<>();

  private MmapEngine open() {
    StorageListener listener =
        new StorageListener() {
          @Override
          public void hint(String message) {
            hints.add(message);
          }
        };
    return MmapEngine.open(EngineFixture.options(disk, time).listener(listener).build());
  }

  private void overwrite(MmapEngine engine) {
    Table table = engine.table("t");
    for (int i = 0; i < 10 * KEYS; i++) {
      Bytes value = value(i, 400);
      engine.put(table, key(i % KEYS), value, Durability.BUFFERED);
      time.advance(Duration.ofMillis(2));
    }
    time.advance(Duration.ofMinutes(2));
  }

  private long bytesOnDisk() throws IOException {
    long bytes = 0;
    for (Path file : disk.list(EngineFixture.HOME)) {
      bytes += disk.size(file);
    }
    return bytes;
  }

  @Test
  void leakedCursorCausesOneWarningThatNamesTheMethodThatOpenedIt() throws IOException {
    try (MmapEngine engine = open()) {
      overwrite(engine);
      assertThat(hints).isEmpty();
      long baseline = bytesOnDisk();
      Cursor leaked = leakCursor(engine);
      for (int i = 0; i < 5; i++) {
        overwrite(engine);
      }
      assertThat(hints).hasSize(1).first().asString().contains("LeakDetectorTest.leakCursor");
      assertThat(bytesOnDisk()).as("with the cursor's segments pinned").isLessThan(3 * baseline);
      leaked.close();
      overwrite(engine);
      assertThat(bytesOnDisk()).isLessThan(baseline * 3 / 2);
      assertThat(hints).hasSize(1);
    }
  }

  @Test
  void longLivedSnapshotIsNotReportedButALaterLeakIs() {
    try (MmapEngine engine = open()) {
      overwrite(engine);
      try (Snapshot snapshot = engine.snapshot()) {
        snapshot.markAsLongLived();
        overwrite(engine);
        overwrite(engine);
        assertThat(hints).isEmpty();
      }
      try (Snapshot leaked = engine.snapshot()) {
        overwrite(engine);
        overwrite(engine);
        assertThat(hints).hasSize(1);
      }
    }
  }

  private static Cursor leakCursor(MmapEngine engine) {
    return engine.scan(engine.table("t"), ScanRange.all());
  }
}
