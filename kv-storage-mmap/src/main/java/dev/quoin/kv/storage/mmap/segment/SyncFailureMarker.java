package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A marker file that records a failed sync for the next open. After such a failure, the page cache
 * may treat pages as clean although they never reached the disk, so they must be rewritten. The
 * marker need not be durable: a power loss that drops it also drops those pages.
 */
public final class SyncFailureMarker {
  static final String NAME = "SYNC-FAILED";

  private SyncFailureMarker() {}

  public static void create(FileStore files, Path directory, StorageListener listener) {
    Path marker = directory.resolve(NAME);
    try {
      if (!files.exists(marker)) {
        files.open(marker, OpenMode.CREATE).close();
      }
    } catch (IOException e) {
      listener.backgroundFailed(e);
    }
  }

  public static boolean isPresent(FileStore files, Path directory) {
    return files.exists(directory.resolve(NAME));
  }

  public static void clear(FileStore files, Path directory) throws IOException {
    files.delete(directory.resolve(NAME));
  }
}
