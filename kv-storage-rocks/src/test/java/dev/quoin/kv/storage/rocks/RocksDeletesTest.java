package dev.quoin.kv.storage.rocks;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.tck.Awaits;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RocksDeletesTest {
  private static final int KEYS = 300_000;

  @TempDir Path dir;

  @Test
  void scansBecomeFastAgainAfterAMassDelete() throws Exception {
    try (RocksEngine engine = RocksEngine.open(RocksOptions.at(dir));
        WriteBatch batch = engine.newBatch()) {
      Table table = engine.table("t");
      for (int i = 0; i < KEYS; i++) {
        batch.put(table, key(i), Bytes.EMPTY);
      }
      batch.put(table, utf8("last"), Bytes.EMPTY);
      engine.write(batch, Durability.BUFFERED);
      batch.clear();
      for (int i = 0; i < KEYS; i++) {
        batch.delete(table, key(i));
      }
      engine.write(batch, Durability.BUFFERED);

      Awaits.until("a scan within 3 ms", () -> scanNanos(engine, table) < 3_000_000);
    }
  }

  private static long scanNanos(RocksEngine engine, Table table) {
    long began = System.nanoTime();
    try (Cursor cursor = engine.scan(table, ScanRange.all())) {
      assertThat(cursor.next()).isTrue();
      assertThat(cursor.key()).isEqualTo(utf8("last"));
    }
    return System.nanoTime() - began;
  }

  private static Bytes key(int i) {
    return utf8("%08d".formatted(i));
  }
}
