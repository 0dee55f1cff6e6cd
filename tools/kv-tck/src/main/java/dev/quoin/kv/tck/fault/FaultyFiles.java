package dev.quoin.kv.tck.fault;

import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.ForwardingFile;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.runtime.WritableMap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A thread-safe file system wrapper that counts operations and injects failures: in all operations
 * of one type, in those that a {@link Probe} rejects, or in those that exceed a space limit.
 *
 * <pre>{@code
 * FaultyFiles files = new FaultyFiles(platform.files());
 * files.fail(FileOperation.SYNC);           // from now on every fsync fails
 * files.limitSpace(1 << 20);                // one more MiB, then DiskFullException
 * files.probe((operation, file) -> {        // crash at a specific point
 *   if (operation == FileOperation.RENAME) Runtime.getRuntime().halt(9);
 * });
 * }</pre>
 */
public final class FaultyFiles extends ForwardingFiles {
  /** A hook that runs before each operation, on the calling thread. */
  @FunctionalInterface
  public interface Probe {
    /**
     * Returns to allow the operation, or throws to fail it. May block to delay it.
     *
     * @param file the affected file or directory; for a rename or a link, the new name
     */
    void before(FileOperation operation, Path file) throws IOException;
  }

  private static final Probe NOTHING = (operation, file) -> {};

  private final Map<FileOperation, AtomicLong> counts = new EnumMap<>(FileOperation.class);
  private final Map<FileOperation, AtomicLong> allowed = new EnumMap<>(FileOperation.class);
  private final AtomicLong space = new AtomicLong(Long.MAX_VALUE);
  private volatile Probe probe = NOTHING;

  /** Creates a wrapper around {@code delegate} that initially injects no failures. */
  public FaultyFiles(FileStore delegate) {
    super(delegate);
    for (FileOperation operation : FileOperation.values()) {
      counts.put(operation, new AtomicLong());
      allowed.put(operation, new AtomicLong(Long.MAX_VALUE));
    }
  }

  /** Makes every operation of this type fail from now on. */
  public void fail(FileOperation operation) {
    failAfter(operation, 0);
  }

  /** Lets {@code more} further operations of this type succeed, and fails all later ones. */
  public void failAfter(FileOperation operation, long more) {
    of(allowed, operation).set(more);
  }

  /**
   * Limits the further growth of all files to this many bytes. A write that exceeds the limit
   * writes what fits and then fails as on a full disk. Overwriting takes no space, and deleting
   * frees none.
   */
  public void limitSpace(long newBytes) {
    space.set(newBytes);
  }

  /** Installs a probe, replacing the previous one. */
  public void probe(Probe other) {
    probe = other;
  }

  /** Removes all injected failures, the space limit and the probe. Counts are not reset. */
  public void heal() {
    allowed.values().forEach(count -> count.set(Long.MAX_VALUE));
    space.set(Long.MAX_VALUE);
    probe = NOTHING;
  }

  /** Returns how many operations of this type were attempted, including those that failed. */
  public long count(FileOperation operation) {
    return of(counts, operation).get();
  }

  void before(FileOperation operation, Path file) throws IOException {
    of(counts, operation).incrementAndGet();
    probe.before(operation, file);
    if (of(allowed, operation).getAndUpdate(left -> Math.max(0, left - 1)) == 0) {
      throw new IOException("injected failure: " + operation + " of " + file);
    }
  }

  /** Claims up to {@code bytes} of the remaining space, and returns the amount claimed. */
  long takeSpace(long bytes) {
    while (true) {
      long left = space.get();
      long taken = Math.min(left, bytes);
      long rest = left == Long.MAX_VALUE ? left : left - taken;
      if (space.compareAndSet(left, rest)) {
        return taken;
      }
    }
  }

  @Override
  public StorageFile open(Path file, OpenMode mode) throws IOException {
    before(mode == OpenMode.CREATE ? FileOperation.CREATE : FileOperation.OPEN, file);
    return new FaultyFile(this, super.open(file, mode));
  }

  @Override
  public List<Path> list(Path directory) throws IOException {
    before(FileOperation.LIST, directory);
    return super.list(directory);
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    before(FileOperation.CREATE_DIRECTORY, directory);
    super.createDirectories(directory);
  }

  @Override
  public void createPrivateDirectory(Path directory) throws IOException {
    before(FileOperation.CREATE_DIRECTORY, directory);
    super.createPrivateDirectory(directory);
  }

  @Override
  public void delete(Path path) throws IOException {
    before(FileOperation.DELETE, path);
    super.delete(path);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    before(FileOperation.RENAME, to);
    super.rename(from, to);
  }

  @Override
  public void link(Path existing, Path link) throws IOException {
    before(FileOperation.LINK, link);
    super.link(existing, link);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    before(FileOperation.SYNC_DIRECTORY, directory);
    super.syncDirectory(directory);
  }

  @Override
  public long usableBytes(Path path) throws IOException {
    return Math.min(space.get(), super.usableBytes(path));
  }

  @Override
  public AutoCloseable lock(Path file) throws IOException {
    before(FileOperation.LOCK, file);
    return super.lock(file);
  }

  private static AtomicLong of(Map<FileOperation, AtomicLong> map, FileOperation operation) {
    AtomicLong value = map.get(operation);
    if (value == null) {
      throw new IllegalStateException("no counter for operation " + operation);
    }
    return value;
  }

  /** A file of {@link FaultyFiles}. */
  private static final class FaultyFile extends ForwardingFile {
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

    @Override
    public @Nullable WritableMap mapWritable(int size) throws IOException {
      WritableMap map = file.mapWritable(size);
      if (map == null) {
        return null;
      }
      files.before(FileOperation.MAP, path());
      return new WritableMap() {
        @Override
        public ByteBuffer view() {
          return map.view();
        }

        @Override
        public boolean prepare(int position, int length) {
          return map.prepare(position, length);
        }

        @Override
        public boolean store(ByteBuffer source, int position) throws IOException {
          files.before(FileOperation.WRITE, path());
          return map.store(source, position);
        }
      };
    }

    /** Claims the space to grow the file to {@code end}, and returns how many bytes are missing. */
    private long grow(long end) throws IOException {
      long wanted = Math.max(0, end - file.size());
      return wanted - files.takeSpace(wanted);
    }

    private IOException noSpace() {
      return new DiskFullException("no space left for " + path());
    }
  }
}
