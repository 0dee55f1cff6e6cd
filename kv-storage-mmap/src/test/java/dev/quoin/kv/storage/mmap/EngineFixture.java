package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageReader;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** Opens engines with small segments and virtual time, and provides their keys and values. */
final class EngineFixture {
  static final Path HOME = Path.of("/disk/engine");
  static final int SEGMENT = 4 << 10;

  private EngineFixture() {}

  static MmapOptions.Builder options(FileStore files, VirtualTime time) {
    return MmapOptions.builder(HOME)
        .segmentBytes(SEGMENT)
        .platform(time.platform().withFiles(files));
  }

  static MmapEngine open(FileStore files, StorageListener listener) {
    return MmapEngine.open(
        options(files, new VirtualTime(1)).compactInBackground(false).listener(listener).build());
  }

  static MmapEngine open(FileStore files) {
    return open(files, StorageListener.NONE);
  }

  static Bytes key(int i) {
    return Bytes.utf8("key-%05d".formatted(i));
  }

  static Bytes value(int i, int length) {
    byte[] value = new byte[length];
    new Random(i).nextBytes(value);
    return Bytes.copyOf(value);
  }

  static Map<Bytes, Bytes> contents(StorageReader reader, Table table) {
    return contents(reader, table, ScanRange.all());
  }

  static Map<Bytes, Bytes> contents(StorageReader reader, Table table, ScanRange range) {
    Map<Bytes, Bytes> contents = new TreeMap<>();
    try (Cursor cursor = reader.scan(table, range)) {
      while (cursor.next()) {
        contents.put(cursor.key(), cursor.value());
      }
    }
    return contents;
  }
}
