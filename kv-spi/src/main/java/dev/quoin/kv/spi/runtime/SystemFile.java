package dev.quoin.kv.spi.runtime;

import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.channels.NonWritableChannelException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * A file that tolerates interrupts. The JDK closes a {@code FileChannel} for all threads when one
 * thread using it is interrupted. This class then reopens the channel and retries, which is safe
 * because every operation is positional.
 *
 * <p>A sync must never be retried, because the operating system reports a lost write only once.
 * Syncs therefore use a separate {@code AsynchronousFileChannel}, which interrupts do not close.
 */
final class SystemFile implements StorageFile {
  /** The JDK copies a heap buffer through a direct one of equal size, which each thread keeps. */
  private static final int MAX_HEAP_TRANSFER_BYTES = 128 << 10;

  private final Path path;
  private final boolean writable;

  /** Null for a read-only file, which has written nothing and is often open for a single read. */
  private final @Nullable AsynchronousFileChannel syncs;

  private volatile FileChannel channel;
  private volatile boolean closed;

  SystemFile(Path path, OpenMode mode) throws IOException {
    this.path = path;
    this.writable = mode != OpenMode.READ;
    if (mode == OpenMode.CREATE) {
      DiskSpace.runChecked(path, () -> create(path));
    }
    this.channel = openExisting();
    boolean opened = false;
    try {
      this.syncs = writable ? AsynchronousFileChannel.open(path, StandardOpenOption.WRITE) : null;
      opened = true;
    } finally {
      if (!opened) {
        channel.close();
      }
    }
  }

  /** Without SPARSE, Windows would allocate disk space whenever the file is lengthened. */
  private static void create(Path path) throws IOException {
    FileChannel.open(
            path,
            Set.of(
                StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, StandardOpenOption.SPARSE),
            NewModes.ofFile(path))
        .close();
  }

  private FileChannel openExisting() throws IOException {
    return writable
        ? FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)
        : FileChannel.open(path, StandardOpenOption.READ);
  }

  @Override
  public Path path() {
    return path;
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    int start = target.position();
    return (int)
        withChannel(current -> {
          target.position(start);
          long at = position;
          while (target.hasRemaining()) {
            int count = current.read(nextPart(target), at);
            if (count < 0) {
              break;
            }
            at += count;
            target.position(start + (int) (at - position));
          }
          return at - position;
        });
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    int start = source.position();
    try {
      writeAll(source, start, position);
    } catch (IOException e) {
      int length = source.limit() - start;
      DiskSpace.retryUnlessFull(path, length, e, () -> writeAll(source, start, position));
    }
  }

  private void writeAll(ByteBuffer source, int start, long position) throws IOException {
    withChannel(current -> {
      source.position(start);
      long at = position;
      while (source.hasRemaining()) {
        at += current.write(nextPart(source), at);
        source.position(start + (int) (at - position));
      }
      return at;
    });
  }

  private static ByteBuffer nextPart(ByteBuffer buffer) {
    return buffer.isDirect() || buffer.remaining() <= MAX_HEAP_TRANSFER_BYTES
        ? buffer
        : buffer.slice(buffer.position(), MAX_HEAP_TRANSFER_BYTES);
  }

  @Override
  public void sync() throws IOException {
    if (syncs != null) {
      syncs.force(false);
    } else {
      try (var reader = AsynchronousFileChannel.open(path, StandardOpenOption.READ)) {
        reader.force(false);
      }
    }
  }

  @Override
  public long size() throws IOException {
    return withChannel(FileChannel::size);
  }

  @Override
  public void resize(long size) throws IOException {
    if (size > size()) {
      lengthen(size);
    } else {
      withChannel(current -> {
        current.truncate(size);
        return size;
      });
    }
  }

  /** Uses setLength, because a channel extends a file only by writing, which needs free space. */
  private void lengthen(long size) throws IOException {
    if (!writable) {
      throw new NonWritableChannelException();
    }
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      DiskSpace.runChecked(path, () -> file.setLength(size));
    }
  }

  @Override
  public ByteBuffer map(long position, int size) throws IOException {
    return map(MapMode.READ_ONLY, position, size);
  }

  @Override
  public @Nullable WritableMap mapWritable(int size) throws IOException {
    return SystemMap.isSafeFor(path) ? new SystemMap(map(MapMode.READ_WRITE, 0, size)) : null;
  }

  @Override
  public MappedRegion mapRegion(int size, boolean forWriting) throws IOException {
    MapMode mode = forWriting && SystemMap.isSafeFor(path) ? MapMode.READ_WRITE : MapMode.READ_ONLY;
    return canChangeWhileMapped() ? mapRegion(mode, size) : mapInOwnThread(mode, size);
  }

  /**
   * If a thread is interrupted while it maps a file, the JDK throws without unmapping it. On
   * Windows, that mapping would hold the file until the process exits.
   */
  private MappedRegion mapInOwnThread(MapMode mode, int size) throws IOException {
    CompletableFuture<MappedRegion> mapped = new CompletableFuture<>();
    Runnable task =
        () -> {
          try {
            mapped.complete(mapRegion(mode, size));
          } catch (IOException | RuntimeException | Error e) {
            mapped.completeExceptionally(e);
          }
        };
    new Thread(task, "quoin-map").start();
    try {
      return mapped.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof IOException failure
          ? failure
          : new IOException("cannot map " + path + ": " + e.getCause(), e.getCause());
    }
  }

  @Override
  public boolean canChangeWhileMapped() {
    return !WindowsFileStore.IS_WINDOWS;
  }

  @SuppressWarnings("MustBeClosedChecker") // Releasing the region closes its arena.
  private MappedRegion mapRegion(MapMode mode, int size) throws IOException {
    MappedRegion[] mapped = new MappedRegion[1];
    withChannel(current -> {
      // Closing the arena unmaps the file at once, instead of at some garbage collection.
      Arena arena = Arena.ofShared();
      ByteBuffer buffer = current.map(mode, 0, size, arena).asByteBuffer();
      WritableMap writable = buffer.isReadOnly() ? null : new SystemMap(buffer);
      mapped[0] = new MappedRegion(buffer.asReadOnlyBuffer(), writable, arena::close);
      return 0;
    });
    return mapped[0];
  }

  private ByteBuffer map(MapMode mode, long position, int size) throws IOException {
    ByteBuffer[] mapped = new ByteBuffer[1];
    withChannel(current -> {
      mapped[0] = current.map(mode, position, size);
      return 0;
    });
    return mapped[0];
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    try (syncs) {
      channel.close();
    }
  }

  private interface Operation {
    long on(FileChannel channel) throws IOException;
  }

  private long withChannel(Operation operation) throws IOException {
    boolean interrupted = Thread.interrupted();
    try {
      while (true) {
        FileChannel current = channel;
        try {
          return operation.on(current);
        } catch (ClosedChannelException e) {
          interrupted |= Thread.interrupted();
          reopen(current, e);
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @SuppressWarnings("ReferenceEquality") // Another thread may have replaced the channel.
  private synchronized void reopen(FileChannel broken, ClosedChannelException cause)
      throws IOException {
    if (closed) {
      throw cause;
    }
    if (channel == broken) {
      channel = openExisting();
    }
  }
}
