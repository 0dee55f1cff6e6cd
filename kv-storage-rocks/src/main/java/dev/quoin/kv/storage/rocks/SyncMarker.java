package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/**
 * A file that records how far the write-ahead log has been synced. Recovery uses it to distinguish
 * damage from writes that never reached the disk, which look the same in the log.
 *
 * <p>The file is written after each sync of the log, so it never overstates the synced position.
 * The file itself is synced only once a second and by the background sync, because that costs as
 * much as syncing the log; after a power loss it may therefore be a second behind. It fits in one
 * sector and is overwritten in place.
 */
final class SyncMarker implements AutoCloseable {
  private static final String NAME = "quoin.synced";
  private static final int BYTES = 28;
  private static final long SYNC_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The content of the file. Sequence numbers are RocksDB's.
   *
   * @param log the number of the oldest live log; the data of older logs is in table files
   * @param start the first sequence number of that log
   * @param synced the last sequence number known to be durable
   */
  record Content(long log, long start, long synced) {
    /** The content assumed if the file is missing or invalid. */
    static final Content UNKNOWN = new Content(0, LogExtent.NONE, 0);
  }

  private final StorageFile file;
  private final Clock clock;
  private final ByteBuffer buffer = ByteBuffer.allocate(BYTES);
  private Content content;
  private long syncedAt;

  private SyncMarker(StorageFile file, Clock clock, Content content) {
    this.file = file;
    this.clock = clock;
    this.content = content;
    this.syncedAt = clock.nanos();
  }

  /** Reads the marker file in a directory. */
  static Content read(FileStore files, Path directory) throws IOException {
    Path path = directory.resolve(NAME);
    if (!files.exists(path)) {
      return Content.UNKNOWN;
    }
    ByteBuffer found = ByteBuffer.wrap(files.readAll(path));
    if (found.limit() != BYTES || found.getInt(24) != checksum(found)) {
      return Content.UNKNOWN;
    }
    return new Content(found.getLong(0), found.getLong(8), found.getLong(16));
  }

  /** Opens or creates the marker file and durably writes {@code content} to it. */
  static SyncMarker open(FileStore files, Path directory, Clock clock, Content content)
      throws IOException {
    Path path = directory.resolve(NAME);
    boolean created = !files.exists(path);
    SyncMarker mark =
        new SyncMarker(
            files.open(path, created ? OpenMode.CREATE : OpenMode.WRITE), clock, content);
    boolean done = false;
    try {
      mark.write(content);
      mark.file.sync();
      if (created) {
        files.syncDirectory(directory);
      }
      done = true;
      return mark;
    } finally {
      if (!done) {
        mark.close();
      }
    }
  }

  /** Records that all writes up to sequence number {@code synced} are durable. */
  synchronized void advance(long synced) throws IOException {
    write(new Content(content.log, content.start, synced));
    if (clock.nanos() - syncedAt >= SYNC_EVERY_NANOS) {
      sync();
    }
  }

  synchronized long synced() {
    return content.synced;
  }

  /** Makes the marker itself durable. */
  synchronized void sync() throws IOException {
    file.sync();
    syncedAt = clock.nanos();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private void write(Content next) throws IOException {
    buffer.clear();
    buffer.putLong(next.log).putLong(next.start).putLong(next.synced);
    buffer.putInt(checksum(buffer)).flip();
    file.write(buffer, 0);
    content = next;
  }

  private static int checksum(ByteBuffer of) {
    CRC32C crc = new CRC32C();
    crc.update(of.slice(0, BYTES - Integer.BYTES));
    return (int) crc.getValue();
  }
}
