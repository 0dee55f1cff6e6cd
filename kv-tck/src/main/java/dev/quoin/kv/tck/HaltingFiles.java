package dev.quoin.kv.tck;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.tck.fault.ForwardingFile;
import dev.quoin.kv.tck.fault.ForwardingFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

/** A file system that halts the process at the n-th modifying operation. */
final class HaltingFiles extends ForwardingFiles {
  private final int haltAt;
  private final Runnable halt;
  private final AtomicInteger operations = new AtomicInteger();

  HaltingFiles(FileStore files, int haltAt, Runnable halt) {
    super(files);
    this.haltAt = haltAt;
    this.halt = halt;
  }

  private interface Change {
    void run() throws IOException;
  }

  /** Halts before the change if {@code haltAt} is even, and after it otherwise. */
  private void change(Change change) throws IOException {
    boolean isLast = operations.incrementAndGet() == haltAt;
    if (isLast && haltAt % 2 == 0) {
      halt.run();
    }
    change.run();
    if (isLast) {
      halt.run();
    }
  }

  @Override
  public StorageFile open(Path file, OpenMode mode) throws IOException {
    if (mode == OpenMode.CREATE) {
      change(() -> {});
    }
    return new HaltingFile(files.open(file, mode));
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    change(() -> files.createDirectories(directory));
  }

  @Override
  public void createPrivateDirectory(Path directory) throws IOException {
    change(() -> files.createPrivateDirectory(directory));
  }

  @Override
  public void delete(Path path) throws IOException {
    change(() -> files.delete(path));
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    change(() -> files.rename(from, to));
  }

  @Override
  public void link(Path existing, Path link) throws IOException {
    change(() -> files.link(existing, link));
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    change(() -> files.syncDirectory(directory));
  }

  private final class HaltingFile extends ForwardingFile {
    HaltingFile(StorageFile file) {
      super(file);
    }

    /** If {@code haltAt} is even, writes only a prefix before halting, to simulate a torn write. */
    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      boolean isLast = operations.incrementAndGet() == haltAt;
      if (isLast && haltAt % 2 == 0) {
        ByteBuffer part = source.duplicate();
        part.limit(part.position() + part.remaining() * (haltAt % 7) / 7);
        file.write(part, position);
        halt.run();
      }
      file.write(source, position);
      if (isLast) {
        halt.run();
      }
    }

    @Override
    public void sync() throws IOException {
      change(file::sync);
    }

    @Override
    public void resize(long size) throws IOException {
      change(() -> file.resize(size));
    }
  }
}
