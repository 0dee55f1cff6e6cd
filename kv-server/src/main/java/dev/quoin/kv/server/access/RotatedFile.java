package dev.quoin.kv.server.access;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * A file of lines that is put aside when it is full: {@code audit.log} becomes {@code audit.log.1},
 * that one {@code audit.log.2}, and the last one goes. Thread-safe.
 */
final class RotatedFile implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(RotatedFile.class.getName());

  private final Path path;
  private final long maxBytes;
  private final int files;
  private final FileStore store;
  private StorageFile file;
  private long length;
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

  /**
   * Opens a file behind its last line, or makes it.
   *
   * @param files how many there may be, the one that is written included
   */
  static RotatedFile open(Path path, long maxBytes, int files, FileStore store) throws IOException {
    Path directory = path.toAbsolutePath().getParent();
    if (directory != null) {
      store.createDirectories(directory);
    }
    return new RotatedFile(path, maxBytes, files, store);
  }

  private StorageFile open() throws IOException {
    return store.open(path, store.exists(path) ? OpenMode.WRITE : OpenMode.CREATE);
  }

  /** Adds a line; returns false, and logs the first of such failures, if it cannot be written. */
  synchronized boolean append(String line) {
    byte[] bytes = line.getBytes(StandardCharsets.UTF_8);
    try {
      lookAgain();
      if (length > 0 && length + bytes.length > maxBytes) {
        rotate();
      }
      file.write(ByteBuffer.wrap(bytes), length);
      length += bytes.length;
      isFailing = false;
    } catch (IOException e) {
      if (!isFailing) {
        LOG.log(System.Logger.Level.ERROR, "nothing is noted in " + path + " at the moment", e);
      }
      isFailing = true;
    }
    return !isFailing;
  }

  /** Somebody else may have put the file aside, emptied or removed it, as logrotate does. */
  private void lookAgain() throws IOException {
    if (!store.exists(path)) {
      file.close();
      file = open();
      length = file.size();
    } else if (isFailing || store.size(path) != length) {
      file.close();
      file = open();
      length = file.size();
      endLine();
    }
  }

  /** What was cut off, as there was no room for it, must not spoil what comes behind it. */
  private void endLine() throws IOException {
    ByteBuffer last = ByteBuffer.allocate(1);
    if (length > 0 && file.read(last, length - 1) == 1 && last.get(0) != '\n') {
      file.write(ByteBuffer.wrap(new byte[] {'\n'}), length);
      length++;
    }
  }

  private void rotate() throws IOException {
    file.close();
    try {
      store.delete(aside(files - 1));
      for (int i = files - 2; i >= 0; i--) {
        if (store.exists(aside(i))) {
          store.rename(aside(i), aside(i + 1));
        }
      }
    } finally {
      file = open();
      length = file.size();
    }
  }

  private Path aside(int number) {
    return number == 0 ? path : path.resolveSibling(path.getFileName() + "." + number);
  }

  @Override
  public synchronized void close() {
    try {
      file.close();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "the end of " + path + " may be missing", e);
    }
  }
}
