package dev.quoin.kv.tck.fault;

import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A file of {@link FaultyFiles}. */
final class FaultyFile extends ForwardingFile {
  private final FaultyFiles files;

  FaultyFile(FaultyFiles files, StorageFile file) {
    super(file);
    this.files = files;
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    files.before(FileOperation.READ, path());
    return file.read(target, position);
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    files.before(FileOperation.WRITE, path());
    long end = position + source.remaining();
    long missing = grow(end);
    if (missing == 0) {
      file.write(source, position);
      return;
    }
    int whole = source.limit();
    source.limit((int) Math.max(source.position(), whole - missing));
    try {
      file.write(source, position);
    } finally {
      source.limit(whole);
    }
    throw noSpace();
  }

  @Override
  public void sync() throws IOException {
    files.before(FileOperation.SYNC, path());
    file.sync();
  }

  @Override
  public void resize(long size) throws IOException {
    files.before(FileOperation.RESIZE, path());
    if (grow(size) != 0) {
      throw noSpace();
    }
    file.resize(size);
  }

  @Override
  public ByteBuffer map(long position, int size) throws IOException {
    files.before(FileOperation.MAP, path());
    return file.map(position, size);
  }

  /** Claims the space to grow the file to {@code end}, and returns how many bytes are missing. */
  private long grow(long end) throws IOException {
    long wanted = Math.max(0, end - file.size());
    return wanted - files.takeSpace(wanted);
  }

  private IOException noSpace() {
    return new DiskFullException("no room is left for " + path());
  }
}
