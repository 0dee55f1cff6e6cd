package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.MappedRegion;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A read-only file that is empty if it is missing, and has zeros where it is unreadable. */
final class SalvageFile implements StorageFile {
  private static final int PAGE = 4096;

  private final Path path;
  private final @Nullable StorageFile file;
  private boolean failed;

  SalvageFile(FileStore files, Path path) throws IOException {
    this.path = path;
    this.file = files.exists(path) ? files.open(path, OpenMode.READ) : null;
  }

  /** Returns whether any read has failed. */
  boolean hasFailed() {
    return failed;
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    if (file == null) {
      return 0;
    }
    int start = target.position();
    try {
      return file.read(target, position);
    } catch (IOException e) {
      int length = (int) Math.max(0, Math.min(target.limit() - start, file.size() - position));
      for (int done = 0; done < length; ) {
        int part = (int) Math.min(length - done, PAGE - (position + done) % PAGE);
        readPage(file, target.slice(start + done, part), position + done);
        done += part;
      }
      target.position(start + length);
      return length;
    }
  }

  private void readPage(StorageFile source, ByteBuffer page, long position) {
    try {
      source.read(page, position);
    } catch (IOException e) {
      failed = true;
      page.put(0, new byte[page.capacity()]);
    }
  }

  @Override
  public Path path() {
    return path;
  }

  @Override
  public long size() throws IOException {
    return file == null ? 0 : file.size();
  }

  @Override
  public ByteBuffer map(long position, int size) throws IOException {
    return file == null ? ByteBuffer.allocate(0) : file.map(position, size);
  }

  @Override
  public MappedRegion mapRegion(int size, boolean forWriting) throws IOException {
    return file == null || size == 0
        ? StorageFile.super.mapRegion(0, false)
        : file.mapRegion(size, false);
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    throw ReadOnlyFiles.rejected(path);
  }

  @Override
  public void resize(long size) throws IOException {
    throw ReadOnlyFiles.rejected(path);
  }

  @Override
  public void sync() {}

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
