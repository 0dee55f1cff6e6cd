package dev.quoin.kv.server.access;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A log file that is rotated when it is full: {@code audit.log} becomes {@code audit.log.1}, {@code
 * audit.log.1} becomes {@code audit.log.2}, and the oldest file is deleted. Thread-safe.
 *
 * <p>The full file is renamed to {@code audit.log.0} first, so that no old file is deleted unless
 * that succeeds. While rotation fails, the file grows beyond its limit.
 */
final class RotatedFile implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(RotatedFile.class.getName());

  /** A failed rotation can block for seconds, so it is retried after this fraction of the limit. */
  private static final int RETRY_DIVISOR = 10;

  private final Path path;
  private final long maxBytes;
  private final int files;
  private final FileStore store;
  private StorageFile file;
  private long length;

  @GuardedBy("this")
  private long retryAtLength;

  @GuardedBy("this")
  private boolean isFailing;

  private RotatedFile(Path path, long maxBytes, int files, FileStore store) throws IOException {
    this.path = path;
    this.maxBytes = maxBytes;
    this.files = files;
    this.store = store;
    this.file = open();
    this.length = file.size();
    endLine();
  }

  /** Opens or creates a file for appending. The limit {@code files} includes this one. */
  static RotatedFile open(Path path, long maxBytes, int files, FileStore store) throws IOException {
    Path directory = path.toAbsolutePath().getParent();
    if (directory != null) {
      store.createPrivateDirectory(directory);
    }
    return new RotatedFile(path, maxBytes, files, store);
  }

  private StorageFile open() throws IOException {
    if (!store.exists(path)) {
      store.createPrivateFile(path);
    }
    return store.open(path, OpenMode.WRITE);
  }

  /** Appends a line, or returns false. Only the first of consecutive failures is logged. */
  synchronized boolean append(String line) {
    byte[] bytes = line.getBytes(StandardCharsets.UTF_8);
    try {
      reopenIfNeeded();
      if (length > 0 && length + bytes.length > Math.max(maxBytes, retryAtLength)) {
        rotate();
      }
      file.write(ByteBuffer.wrap(bytes), length);
      length += bytes.length;
      isFailing = false;
    } catch (IOException e) {
      if (!isFailing) {
        LOG.log(
            System.Logger.Level.ERROR, "cannot write to " + path + "; lines are being dropped", e);
      }
      isFailing = true;
    }
    return !isFailing;
  }

  /** Reopens the file after a failure, or if a tool such as logrotate has moved or truncated it. */
  @GuardedBy("this")
  private void reopenIfNeeded() throws IOException {
    if (!store.exists(path) || isFailing || store.size(path) != length) {
      file.close();
      file = open();
      length = file.size();
      retryAtLength = 0;
      endLine();
    }
  }

  /** Terminates a line that was cut off, as by a full disk, so that the next one is intact. */
  private void endLine() throws IOException {
    ByteBuffer last = ByteBuffer.allocate(1);
    if (length > 0 && file.read(last, length - 1) == 1 && last.get(0) != '\n') {
      file.write(ByteBuffer.wrap(new byte[] {'\n'}), length);
      length++;
    }
  }

  @GuardedBy("this")
  private void rotate() throws IOException {
    file.close();
    try {
      if (store.exists(numbered(0))) {
        shift(); // An earlier rotation did not finish.
      }
      store.rename(path, numbered(0));
      createLike(numbered(0));
      shift();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "cannot rotate " + path + "; will retry later", e);
    }
    file = open();
    length = file.size();
    retryAtLength = length + maxBytes / RETRY_DIVISOR;
  }

  /** Creates the next file with the mode of the last, through which a log shipper may read it. */
  private void createLike(Path last) throws IOException {
    store.createPrivateFile(path);
    try {
      Files.setPosixFilePermissions(path, Files.getPosixFilePermissions(last));
    } catch (IOException | UnsupportedOperationException e) {
      LOG.log(System.Logger.Level.DEBUG, "cannot copy the mode of " + last, e);
    }
  }

  /** Frees number 0. It stops at the first gap, so that a retry deletes no further file. */
  private void shift() throws IOException {
    int last = 0;
    while (last < files - 1 && store.exists(numbered(last))) {
      last++;
    }
    store.delete(numbered(last));
    for (int i = last; i > 0; i--) {
      store.rename(numbered(i - 1), numbered(i));
    }
  }

  private Path numbered(int number) {
    return path.resolveSibling(path.getFileName() + "." + number);
  }

  @Override
  public synchronized void close() {
    try {
      file.close();
    } catch (IOException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "failed to close " + path + "; its last lines may be missing",
          e);
    }
  }
}
