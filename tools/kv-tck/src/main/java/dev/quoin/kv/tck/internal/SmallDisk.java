package dev.quoin.kv.tck.internal;

import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.ForwardingFile;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Real files on a disk of limited size. Files are sparse: each takes space up to its last written
 * byte, whatever its length. The writes of native engines are not counted. Thread-safe.
 */
public final class SmallDisk extends ForwardingFiles {
  private final long capacityBytes;
  private final Map<Path, Long> allocated = new HashMap<>();
  private long otherBytes;

  public SmallDisk(long capacityBytes) {
    super(Platform.system().files());
    this.capacityBytes = capacityBytes;
  }

  /** Sets the space that other programs occupy. */
  public synchronized void occupy(long bytes) {
    otherBytes = bytes;
  }

  @Override
  public synchronized long usableBytes(Path path) {
    return capacityBytes
        - otherBytes
        - allocated.values().stream().mapToLong(Long::longValue).sum();
  }

  @Override
  public synchronized void delete(Path path) throws IOException {
    super.delete(path);
    allocated.remove(path);
  }

  @Override
  public synchronized void rename(Path from, Path to) throws IOException {
    super.rename(from, to);
    allocated.put(to, Objects.requireNonNullElse(allocated.remove(from), 0L));
  }

  @Override
  public StorageFile open(Path path, OpenMode mode) throws IOException {
    return new ForwardingFile(super.open(path, mode)) {
      @Override
      public void write(ByteBuffer source, long position) throws IOException {
        allocate(path, position + source.remaining());
        super.write(source, position);
      }

      @Override
      public void resize(long size) throws IOException {
        super.resize(size);
        truncate(path, size);
      }
    };
  }

  private synchronized void allocate(Path path, long end) throws DiskFullException {
    if (end - allocated.getOrDefault(path, 0L) > usableBytes(path)) {
      throw new DiskFullException("no space for " + path);
    }
    allocated.merge(path, end, Math::max);
  }

  private synchronized void truncate(Path path, long size) {
    allocated.computeIfPresent(path, (same, bytes) -> Math.min(bytes, size));
  }
}
