package dev.quoin.kv.server.access;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SerialTask;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A file with the last known accounts or token keys, and the time at which their source confirmed
 * them. A node can run without it, so failures are logged and not thrown. Thread-safe.
 *
 * <pre>
 * CRC32C of the rest (4 bytes), format (1), epoch milliseconds (8), content
 * </pre>
 */
final class SavedCopy implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(AccessControl.class.getName());
  private static final byte FORMAT = 1;
  private static final int HEADER_BYTES = 13;

  /** How often unchanged content is written again, to record its time. */
  private static final long REWRITE_MILLIS = 60_000;

  record Confirmed(Bytes content, long millis) {
    /** Returns the time on the monotonic clock. */
    long nanos(Clock clock) {
      return clock.nanos()
          - TimeUnit.MILLISECONDS.toNanos(Math.max(0, clock.wallMillis() - millis));
    }
  }

  private final @Nullable Path file;
  private final Platform platform;
  private final SerialTask writer;
  private volatile @Nullable Confirmed latest;
  private volatile @Nullable Confirmed written;
  private volatile boolean isFailing;

  @GuardedBy("this")
  private boolean closed;

  /** Creates a copy in {@code file}. If that is null, nothing is saved. */
  SavedCopy(@Nullable Path file, Platform platform) {
    this.file = file;
    this.platform = platform;
    this.writer = new SerialTask(platform.scheduler()::execute, this::write);
  }

  /** Reads the file, or returns null if it is missing or unusable. */
  @Nullable Confirmed load() {
    if (file == null || !platform.files().exists(file)) {
      return null;
    }
    try {
      byte[] all = platform.files().readAll(file);
      ByteBuffer in = ByteBuffer.wrap(all);
      if (all.length < HEADER_BYTES || in.getInt() != checksum(all) || in.get() != FORMAT) {
        throw new IOException("it is corrupt or has a newer format");
      }
      long millis = in.getLong();
      return new Confirmed(Bytes.copyOf(in), millis);
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "ignoring {0}: {1}", file, e);
      return null;
    }
  }

  /** Saves content that was just confirmed, in the background. The next call retries a failure. */
  void save(Bytes content) {
    long now = platform.clock().wallMillis();
    latest = new Confirmed(content, now);
    Confirmed last = written;
    if (file != null
        && (last == null
            || !last.content.equals(content)
            || Math.abs(now - last.millis) >= REWRITE_MILLIS)) {
      writer.run();
    }
  }

  private synchronized void write() {
    written = null;
    Confirmed next = latest;
    if (closed || file == null || next == null) {
      return;
    }
    try {
      replace(file, next);
      written = next;
      isFailing = false;
    } catch (IOException e) {
      if (!isFailing) {
        LOG.log(System.Logger.Level.WARNING, "cannot write {0}; will retry: {1}", file, e);
      }
      isFailing = true;
    }
  }

  private void replace(Path target, Confirmed next) throws IOException {
    ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + next.content.length());
    out.putInt(0).put(FORMAT).putLong(next.millis).put(next.content.asByteBuffer());
    out.putInt(0, checksum(out.array())).flip();
    FileStore files = platform.files();
    Path fresh = target.resolveSibling(target.getFileName() + ".new");
    files.delete(fresh);
    files.createPrivateFile(fresh);
    try (StorageFile opened = files.open(fresh, FileStore.OpenMode.WRITE)) {
      opened.write(out, 0);
      opened.sync();
    }
    files.rename(fresh, target);
    files.syncDirectory(Objects.requireNonNull(target.toAbsolutePath().getParent()));
  }

  private static int checksum(byte[] all) {
    CRC32C crc = new CRC32C();
    crc.update(all, Integer.BYTES, all.length - Integer.BYTES);
    return (int) crc.getValue();
  }

  boolean isFailing() {
    return isFailing;
  }

  /** Finishes any pending write. The file does not change afterwards. */
  @Override
  public synchronized void close() {
    Confirmed last = written;
    Confirmed next = latest;
    if (next != null && (last == null || !last.content.equals(next.content))) {
      write();
    }
    closed = true;
  }
}
