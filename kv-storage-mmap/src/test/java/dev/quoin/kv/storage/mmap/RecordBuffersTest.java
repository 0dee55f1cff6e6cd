package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.tck.Awaits;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordBuffersTest {
  private static WeakReference<Table> writeAndClose(Path directory) {
    try (StorageEngine engine = MmapEngine.open(MmapOptions.at(directory));
        WriteBatch batch = engine.newBatch()) {
      Table table = engine.table("orders");
      engine.put(table, utf8("a"), utf8("1"), Durability.SYNC);
      batch.put(table, utf8("b"), utf8("2"));
      batch.put(table, utf8("c"), utf8("3"));
      engine.write(batch, Durability.SYNC);
      return new WeakReference<>(table);
    }
  }

  @Test
  void pooledBuffersDoNotKeepTheTablesOfAClosedEngineAlive(@TempDir Path directory)
      throws Exception {
    WeakReference<Table> table = writeAndClose(directory);

    Awaits.until(
        "the table to be collected",
        () -> {
          System.gc();
          return table.get() == null;
        });
  }
}
