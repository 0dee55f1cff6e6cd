package dev.quoin.kv.cluster.shard.group;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.cluster.shard.peer.LogPage;
import dev.quoin.kv.cluster.shard.peer.PeerCalls;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A queue of log pages in a file, for the entries that a group commits while this replica is
 * copying a snapshot. Nothing is synced, because a transfer starts again after a crash.
 * Thread-safe; blocks on disk, and throws {@link KvException}.
 */
final class EntrySpool implements AutoCloseable {
  private static final Bytes RECORD = Bytes.utf8("entries");

  private final FileStore files;
  private final Path path;

  /** Null until the first page, and after {@link #close}. */
  @GuardedBy("this")
  private @Nullable StorageFile file;

  @GuardedBy("this")
  private long head;

  @GuardedBy("this")
  private long tail;

  private volatile boolean closed;

  EntrySpool(FileStore files, Path path) {
    this.files = files;
    this.path = path;
  }

  /** Appends a page, unless the spool is closed. */
  synchronized void add(LogPage page) {
    if (closed) {
      return;
    }
    Bytes record = MetaRecord.seal(RECORD, page.encode());
    try {
      if (file == null) {
        files.delete(path);
        file = files.open(path, FileStore.OpenMode.CREATE);
      }
      file.write(ByteBuffer.allocate(Integer.BYTES).putInt(record.length()).flip(), tail);
      file.write(record.asByteBuffer(), tail + Integer.BYTES);
      tail += Integer.BYTES + record.length();
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** Removes and returns the oldest page, or returns null if there is none. */
  synchronized @Nullable LogPage poll() {
    if (file == null || head == tail) {
      return null;
    }
    try {
      ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
      file.read(length, head);
      // A damaged length then fails the checksum.
      ByteBuffer record =
          ByteBuffer.allocate(Math.max(0, Math.min(length.getInt(0), 2 * PeerCalls.MAX_BYTES)));
      file.read(record, head + Integer.BYTES);
      head += Integer.BYTES + record.capacity();
      return LogPage.decode(
          Bytes.copyOf(MetaRecord.open(RECORD, UnsafeBytes.wrap(record.array()))));
    } catch (IOException e) {
      throw failed(e);
    }
  }

  boolean isClosed() {
    return closed;
  }

  /** Deletes the file. Idempotent. If that fails, the next start deletes it. */
  @Override
  public synchronized void close() {
    closed = true;
    StorageFile opened = file;
    file = null;
    try {
      if (opened != null) {
        opened.close();
        files.delete(path);
      }
    } catch (IOException e) {
      System.getLogger(EntrySpool.class.getName())
          .log(System.Logger.Level.WARNING, "cannot delete " + path, e);
    }
  }

  private KvException failed(IOException e) {
    return KvException.notApplied(DiskFullException.codeOf(e), path + ": " + e, e);
  }
}
