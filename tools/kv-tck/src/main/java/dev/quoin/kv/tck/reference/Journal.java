package dev.quoin.kv.tck.reference;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The data file of a reference engine. It holds one record per batch, in the order of application.
 *
 * <pre>
 *   record:  length (4) | CRC32C of length and payload (4) | payload: the changes of one batch
 * </pre>
 *
 * <p>A second file holds the watermark: the length of the journal at the last clean close. A bad
 * record below the watermark is reported as damage; a bad record above it is a torn tail.
 *
 * <p>Only one thread may append at a time. Any thread may sync, and a sync covers all batches
 * appended before it began. After a failure the journal rejects all writes, because the state of
 * the file is unknown.
 */
final class Journal {
  private static final String NAME = "journal";
  private static final String NEXT = "journal.next";
  private static final String WATERMARK = "journal.whole";
  private static final int HEADER_BYTES = 2 * Integer.BYTES;
  private static final int WATERMARK_BYTES = Long.BYTES + Integer.BYTES;

  private final Path directory;
  private final Platform platform;
  private final StorageListener listener;

  /** Held while syncing or replacing the file. Acquired before the engine's lock. */
  private final Object syncing = new Object();

  private volatile StorageFile file;
  private volatile long end;
  private volatile long appended;
  private volatile long synced;
  private long rewritten = -1;
  private final AtomicBoolean broken = new AtomicBoolean();
  private volatile @Nullable KvException failure;

  private Journal(
      Path directory, Platform platform, StorageListener listener, StorageFile file, long end) {
    this.directory = directory;
    this.platform = platform;
    this.listener = listener;
    this.file = file;
    this.end = end;
  }

  /** Durably creates a journal that holds {@code changes}, in a directory that has no journal. */
  static void create(FileStore files, Path directory, List<Change> changes) throws IOException {
    Path path = directory.resolve(NAME);
    write(files, path, changes);
    writeWatermark(files, directory, files.size(path));
    files.syncDirectory(directory);
  }

  /** Opens a journal, passes every change to {@code replay}, and truncates a torn tail. */
  static Journal open(
      Path directory, Platform platform, StorageListener listener, Consumer<Change> replay)
      throws IOException {
    FileStore files = platform.files();
    files.delete(directory.resolve(NEXT));
    StorageFile file = files.open(directory.resolve(NAME), OpenMode.WRITE);
    try {
      long end = read(file, replay);
      long promised = promised(files, directory);
      if (end < promised) {
        throw damaged(file.path(), end);
      }
      long torn = file.size() - end;
      if (torn > 0) {
        file.resize(end);
        file.sync();
        listener.tailCut(file.path().toString(), torn);
      } else if (end > promised) {
        // A killed process may have left these records unsynced, and later writes build on them.
        file.sync();
      }
      // That process may also have created the file without syncing the directory.
      files.syncDirectory(directory);
      return new Journal(directory, platform, listener, file, end);
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /** Appends a batch and returns its sequence number for {@link #sync}. */
  long append(List<Change> changes) {
    checkHealthy();
    long start = end;
    long number = appended + 1;
    try {
      end = start + append(file, start, changes);
      appended = number;
      return number;
    } catch (IOException e) {
      throw failed("append at " + start, e);
    }
  }

  /** Returns the sequence number of the last batch. */
  long appended() {
    return appended;
  }

  /** Blocks until the batch with this sequence number is durable. */
  void sync(long number) {
    synchronized (syncing) {
      checkHealthy();
      if (synced >= number) {
        return;
      }
      long upTo = appended;
      long start = platform.clock().nanos();
      try {
        file.sync();
      } catch (IOException e) {
        throw failed("sync", e);
      }
      listener.synced(platform.clock().nanos() - start, upTo - synced);
      synced = upTo;
    }
  }

  /**
   * Replaces the journal with one that holds only {@code contents}.
   *
   * @param lock the lock that excludes appends; acquired here, after the journal's own lock
   */
  void rewrite(Object lock, Supplier<List<Change>> contents) {
    synchronized (syncing) {
      synchronized (lock) {
        checkHealthy();
        if (rewritten == appended) {
          // Otherwise a caller that compacts in a loop holds the lock and starves the writers.
          return;
        }
        try {
          FileStore files = platform.files();
          Path next = directory.resolve(NEXT);
          write(files, next, contents.get());
          file.close();
          files.delete(directory.resolve(WATERMARK));
          files.rename(next, directory.resolve(NAME));
          files.syncDirectory(directory);
          file = files.open(directory.resolve(NAME), OpenMode.WRITE);
          end = file.size();
          synced = appended;
          rewritten = appended;
        } catch (IOException e) {
          throw failed("rewrite", e);
        }
      }
    }
  }

  /** Verifies every record. The caller must prevent concurrent appends. */
  void verify() {
    try {
      if (read(file, change -> {}) != end) {
        throw damaged(file.path(), end);
      }
    } catch (IOException e) {
      throw KvException.notApplied(ErrorCode.IO_ERROR, "cannot read " + file.path() + ": " + e, e);
    }
  }

  long bytes() {
    return end;
  }

  void close() {
    try {
      try (StorageFile closing = file) {
        if (failure == null) {
          sync(appended);
          writeWatermark(platform.files(), directory, end);
        }
      }
    } catch (IOException e) {
      throw KvException.inDoubt(ErrorCode.IO_ERROR, "cannot close " + file.path() + ": " + e, e);
    }
  }

  Optional<KvException> deviceFailure() {
    return Optional.ofNullable(failure);
  }

  private KvException failed(String what, IOException e) {
    KvException error =
        KvException.inDoubt(ErrorCode.IO_ERROR, what + " of " + file.path() + " failed: " + e, e);
    if (broken.compareAndSet(false, true)) {
      failure = error;
      listener.deviceFailed(directory, error);
    }
    return error;
  }

  private void checkHealthy() {
    Throwable cause = failure;
    if (cause != null) {
      throw KvException.notApplied(
          ErrorCode.IO_ERROR,
          "cannot write to " + file.path() + " after an earlier failure; reopen the engine",
          cause);
    }
  }

  private static void write(FileStore files, Path path, List<Change> changes) throws IOException {
    files.delete(path);
    try (StorageFile file = files.open(path, OpenMode.CREATE)) {
      long end = 0;
      for (Change change : changes) {
        end += append(file, end, List.of(change));
      }
      file.sync();
    }
  }

  private static void writeWatermark(FileStore files, Path directory, long whole)
      throws IOException {
    ByteBuffer content = ByteBuffer.allocate(WATERMARK_BYTES).putLong(whole);
    content.putInt(checksum(content.duplicate().flip()));
    files.replace(directory.resolve(WATERMARK), content.array());
  }

  private static long promised(FileStore files, Path directory) throws IOException {
    Path path = directory.resolve(WATERMARK);
    if (!files.exists(path)) {
      return 0;
    }
    ByteBuffer content = ByteBuffer.wrap(files.readAll(path));
    if (content.remaining() != WATERMARK_BYTES
        || checksum(content.slice(0, Long.BYTES)) != content.getInt(Long.BYTES)) {
      throw damaged(path, 0);
    }
    return content.getLong();
  }

  private static long append(StorageFile file, long end, List<Change> changes) throws IOException {
    ByteBuffer payload = Change.encode(changes);
    ByteBuffer record = ByteBuffer.allocate(HEADER_BYTES + payload.remaining());
    record.putInt(payload.remaining()).putInt(checksum(payload)).put(payload).flip();
    long bytes = record.remaining();
    file.write(record, end);
    return bytes;
  }

  /**
   * Replays records up to the first invalid one, and returns its offset. The rest is either
   * unsynced data, of which any part may survive a power loss, or damage; the watermark decides
   * which.
   */
  private static long read(StorageFile file, Consumer<Change> replay) throws IOException {
    long size = file.size();
    long position = 0;
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    while (size - position >= HEADER_BYTES) {
      file.read(header.clear(), position);
      int length = header.getInt(0);
      if (length <= 0 || length > size - position - HEADER_BYTES) {
        return position;
      }
      ByteBuffer payload = ByteBuffer.allocate(length);
      file.read(payload, position + HEADER_BYTES);
      if (checksum(payload.flip()) != header.getInt(4)) {
        return position;
      }
      Change.decode(payload).forEach(replay);
      position += HEADER_BYTES + length;
    }
    return position;
  }

  private static KvException damaged(Path path, long position) {
    return KvException.notApplied(
        ErrorCode.DAMAGED, "record at " + path + ":" + position + " does not match its checksum");
  }

  private static int checksum(ByteBuffer payload) {
    CRC32C crc = new CRC32C();
    crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(payload.remaining()).flip());
    crc.update(payload.duplicate());
    return (int) crc.getValue();
  }
}
