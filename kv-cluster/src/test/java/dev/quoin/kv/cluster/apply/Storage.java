package dev.quoin.kv.cluster.apply;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.reference.ReferenceEngine;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** A replica's engine, which has the lowest limits that any engine may have. */
final class Storage implements AutoCloseable {
  /** The name of a row in {@link #rows}. */
  record Row(String table, Bytes key) {}

  private final Platform platform = Platform.system().withFiles(new CrashableFiles());
  private Path directory = Path.of("/engine");
  private StorageEngine engine = open();

  private StorageEngine open() {
    return ReferenceEngine.open(directory, platform, StorageListener.NONE);
  }

  StorageEngine engine() {
    return engine;
  }

  void switchToCheckpoint() {
    directory = Path.of(directory + "+");
    engine.checkpoint(directory);
    engine.close();
    engine = open();
  }

  /** Returns the rows of all tables. */
  Map<Object, Object> rows() {
    Map<Object, Object> rows = new LinkedHashMap<>();
    for (String table : engine.tableNames()) {
      try (Cursor cursor = engine.scan(engine.table(table), ScanRange.all())) {
        while (cursor.next()) {
          rows.put(new Row(table, cursor.key()), cursor.value());
        }
      }
    }
    return rows;
  }

  @Override
  public void close() {
    engine.close();
  }
}
