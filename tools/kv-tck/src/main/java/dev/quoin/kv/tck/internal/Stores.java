package dev.quoin.kv.tck.internal;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.reference.ReferenceEngine;
import java.nio.file.Path;

/** Opens and inspects engines. */
public final class Stores {
  private Stores() {}

  /** Opens a reference engine. */
  public static StorageEngine engine(Path directory) {
    return ReferenceEngine.open(directory, Platform.system(), StorageListener.NONE);
  }

  /** Returns the number of records in a table. */
  public static int countRecords(StorageEngine engine, String table) {
    int count = 0;
    try (Cursor cursor = engine.scan(engine.table(table), ScanRange.all())) {
      while (cursor.next()) {
        count++;
      }
    }
    return count;
  }
}
