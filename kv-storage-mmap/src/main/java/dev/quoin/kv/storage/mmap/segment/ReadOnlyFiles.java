package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.file.Path;

/** The files of a read-only engine. Every attempt to change one fails, and no space is usable. */
public final class ReadOnlyFiles extends ForwardingFiles {
  public ReadOnlyFiles(FileStore files) {
    super(files);
  }

  static IOException rejected(Path path) {
    return new IOException("cannot change " + path + " because the store is open read-only");
  }

  @Override
  public StorageFile open(Path file, OpenMode mode) throws IOException {
    if (mode != OpenMode.READ) {
      throw rejected(file);
    }
    return files.open(file, mode);
  }

  @Override
  public long usableBytes(Path path) {
    return 0;
  }

  @Override
  public void delete(Path path) throws IOException {
    throw rejected(path);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    throw rejected(from);
  }
}
