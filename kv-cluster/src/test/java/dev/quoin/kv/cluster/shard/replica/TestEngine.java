package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.reference.ReferenceEngine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The storage engines on which replicas are tested. */
public enum TestEngine {
  REFERENCE {
    @Override
    public StorageEngine open(Path directory, Platform platform) {
      return ReferenceEngine.open(directory, platform, StorageListener.NONE);
    }
  },
  MMAP {
    @Override
    public StorageEngine open(Path directory, Platform platform) {
      return MmapEngine.open(
          MmapOptions.builder(directory)
              .segmentBytes(1 << 20)
              .compactInBackground(false)
              .platform(platform)
              .build());
    }
  };

  public abstract StorageEngine open(Path directory, Platform platform);

  /** Returns all rows of an engine except its metadata, which holds the applied index. */
  public static List<String> content(StorageEngine engine) {
    List<String> content = new ArrayList<>();
    for (String name : engine.tableNames()) {
      if (name.equals("meta")) {
        continue;
      }
      try (Cursor cursor = engine.scan(engine.table(name), ScanRange.all())) {
        while (cursor.next()) {
          content.add(name + " " + cursor.key() + " " + cursor.value());
        }
      }
    }
    return content;
  }
}
