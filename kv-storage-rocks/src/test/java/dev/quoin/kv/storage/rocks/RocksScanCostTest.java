package dev.quoin.kv.storage.rocks;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Counts the steps of RocksDB's iterators. The engine's own timing never sees a slow scan here. */
class RocksScanCostTest {
  @TempDir Path directory;

  private RocksEngine open() {
    return RocksEngine.open(
        RocksOptions.builder(directory.resolve("engine"))
            .platform(new VirtualTime(1).platform().withFiles(Platform.system().files()))
            .build());
  }

  private static Bytes key(int number) {
    return utf8(Integer.toString(100_000 + number));
  }

  @Test
  void cursorDoesNotStepBeyondTheExpectedEntries() throws RocksDBException {
    // The counters belong to the thread, so any database gives access to them.
    try (RocksEngine engine = open();
        RocksDB other = RocksDB.open(directory.resolve("other").toString())) {
      Table table = engine.table("t");
      for (int i = 0; i < 500; i++) {
        engine.put(table, key(i), Bytes.EMPTY, Durability.BUFFERED);
        if (i >= 2 && i < 400) {
          engine.delete(table, key(i), Durability.BUFFERED);
        }
      }
      other.setPerfLevel(PerfLevel.ENABLE_COUNT);
      PerfContext steps = other.getPerfContext();
      steps.reset();
      try (Cursor cursor = engine.scan(table, ScanRange.all())) {
        cursor.expect(2);
        assertThat(cursor.next()).isTrue();
        assertThat(cursor.next()).isTrue();
        assertThat(steps.getInternalDeleteSkippedCount()).isZero();

        int rest = 0;
        while (cursor.next()) {
          assertThat(cursor.key()).isEqualTo(key(400 + rest++));
        }
        assertThat(rest).isEqualTo(100);
        assertThat(steps.getInternalDeleteSkippedCount()).isEqualTo(398);
      }
    }
  }

  @Test
  void scansPastDeletedKeysFlushThem() throws Exception {
    try (RocksEngine engine = open()) {
      Table table = engine.table("t");
      for (int i = 0; i < 1_500; i++) {
        engine.put(table, key(i), Bytes.EMPTY, Durability.BUFFERED);
        try (Cursor cursor = engine.scan(table, ScanRange.all())) {
          assertThat(cursor.next()).isTrue();
        }
        engine.delete(table, key(i), Durability.BUFFERED);
      }
      Awaits.until("a flush", () -> engine.tableFileBytes() > 0);
    }
  }
}
