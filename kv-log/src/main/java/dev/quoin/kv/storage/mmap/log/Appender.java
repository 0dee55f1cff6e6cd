package dev.quoin.kv.storage.mmap.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Clock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Appends records to the log, through a buffer that lets several of them share one write. The
 * payload is checksummed outside the lock.
 */
final class Appender {
  private static final int BUFFER_BYTES = 256 << 10;
  private static final byte[] PADDING = new byte[Frame.ALIGNMENT];

  private final LogDirectory directory;
  private final LiveFiles live;
  private final LogErrors failures;
  private final StorageListener listener;
  private final Clock clock;
  private final LongSupplier watermark;

  private final ReentrantLock appendLock = new ReentrantLock();

  /** Guards {@link #next} and rolling to a new file. Acquired after {@link #appendLock}. */
  private final Object rollLock = new Object();

  private volatile LogFile tail;
  private volatile long end;

  /** The position of the first buffered byte. */
  private volatile long written;

  @GuardedBy("appendLock")
  private final ByteBuffer buffer;

  @GuardedBy("appendLock")
  private final byte[] header = new byte[Frame.HEADER_BYTES];

  private volatile @Nullable LogFile next;

  Appender(
      LogDirectory directory,
      LiveFiles live,
      LogErrors failures,
      MmapLogOptions options,
      Recovery.Recovered recovered,
      LongSupplier watermark) {
    this.directory = directory;
    this.live = live;
    this.failures = failures;
    this.listener = options.listener();
    this.clock = options.platform().clock();
    this.watermark = watermark;
    this.tail = recovered.files().getLast();
    this.end = recovered.end();
    this.written = end;
    this.buffer = ByteBuffer.allocateDirect(Math.min(BUFFER_BYTES, options.fileBytes()));
    this.next = recovered.next();
  }

  /** Returns the position of the next append. */
  long end() {
    return end;
  }

  LogFile tail() {
    return tail;
  }

  /** Appends a record. If {@code mayBuffer} is set, it is written by the next {@link #flush}. */
  long append(ByteBuffer record, boolean mayBuffer) {
    int length = record.remaining();
    int size = Frame.sizeOf(length);
    CRC32C checksum = new CRC32C();
    checksum.update(record.duplicate());
    appendLock.lock();
    try {
      failures.check(Outcome.NOT_APPLIED);
      if (!tail.fits(end, size)) {
        writeBuffer();
        makeRoom(size);
      }
      long position = end;
      Frame.putHeader(
          header,
          Frame.Kind.RECORD,
          length,
          (int) checksum.getValue(),
          position,
          watermark.getAsLong());
      put(ByteBuffer.wrap(header));
      put(record.duplicate());
      put(ByteBuffer.wrap(PADDING, 0, size - Frame.HEADER_BYTES - length));
      if (!mayBuffer) {
        writeBuffer();
      }
      end = position + size;
      record.position(record.limit());
      return position;
    } catch (IOException e) {
      discardPartialRecord();
      throw failures.latch(
          e, Outcome.IN_DOUBT, "cannot append %s bytes to %s".formatted(length, tail.path()));
    } catch (RuntimeException | Error e) {
      discardPartialRecord();
      throw e;
    } finally {
      appendLock.unlock();
    }
  }

  /**
   * Takes back what a failed append has copied or written. Appends continue after a full disk or a
   * full heap, and the next record must start at {@link #end}. Does not allocate.
   */
  @SuppressWarnings("NonAtomicVolatileUpdate") // The lock admits one writer.
  @GuardedBy("appendLock")
  private void discardPartialRecord() {
    written = Math.min(written, end);
    buffer.position((int) (end - written));
  }

  /** Copies bytes to the buffer, which is written whenever it is full. */
  @GuardedBy("appendLock")
  private void put(ByteBuffer bytes) throws IOException {
    for (int at = bytes.position(); at < bytes.limit(); ) {
      if (!buffer.hasRemaining()) {
        writeBuffer();
      }
      int part = Math.min(bytes.limit() - at, buffer.remaining());
      buffer.put(buffer.position(), bytes, at, part).position(buffer.position() + part);
      at += part;
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // The lock admits one writer.
  @GuardedBy("appendLock")
  private void writeBuffer() throws IOException {
    int bytes = buffer.position();
    if (bytes > 0) {
      tail.write(buffer.slice(0, bytes), written);
      buffer.clear();
      written += bytes;
    }
  }

  /** Writes the buffered records, and returns the position below which all are in the files. */
  long flush() {
    long wanted = end;
    if (written >= wanted) {
      return wanted;
    }
    appendLock.lock();
    try {
      failures.check(Outcome.IN_DOUBT);
      writeBuffer();
      return end;
    } catch (IOException e) {
      throw failures.latch(e, Outcome.IN_DOUBT, "cannot write to " + tail.path());
    } finally {
      appendLock.unlock();
    }
  }

  /**
   * Returns the position below which records can be read from the files, after a flush if possible.
   */
  long readableEnd() {
    return failures.isLatched() ? Math.min(written, end) : flush();
  }

  /** Rolls to new files until a record of this size fits. */
  @GuardedBy("appendLock")
  private void makeRoom(int size) {
    while (!tail.fits(end, size)) {
      LogFile full = tail;
      try {
        roll(LogFile.capacityFor(size));
      } catch (IOException e) {
        throw failures.latch(
            e, Outcome.NOT_APPLIED, "cannot start the next log file after " + full.path());
      }
    }
  }

  @GuardedBy("appendLock")
  private void roll(long minBytes) throws IOException {
    synchronized (rollLock) {
      LogFile full = tail;
      LogFile following = next;
      if (following == null) {
        long began = clock.nanos();
        following = directory.create(full.header.sequence(), 0, minBytes);
        next = following; // keep the new file even if writing the seal fails
        listener.stalled(clock.nanos() - began);
      }
      full.write(Frame.marker(Frame.Kind.SEAL, end, watermark.getAsLong()), end);
      // This can run out of memory, so it precedes the changes that must happen together.
      live.add(following);
      full.endAt(end);
      next = null;
      tail = following;
      written = following.start();
      end = following.start();
    }
  }

  /** Returns the approximate number of bytes that can be appended without creating a file. */
  long roomBytes() {
    LogFile following = next;
    return tail.roomAt(end) + (following == null ? 0 : following.roomAt(0));
  }

  /** Returns whether the tail file is over half full and its successor does not exist yet. */
  boolean needsNext() {
    LogFile current = tail;
    return next == null && end - current.header.base() > current.header.capacity() / 2;
  }

  /** Preallocates the next file, so that no append has to wait for it. */
  void prepareNext() throws IOException {
    synchronized (rollLock) {
      if (needsNext()) {
        next = directory.preallocate(tail.header.sequence());
      }
    }
  }

  /** Writes and syncs the clean-close marker. Appends must have stopped and been synced. */
  void markClosed() throws IOException {
    if (tail.fitsMarker(end)) {
      tail.write(Frame.marker(Frame.Kind.CLOSED, end, end), end);
      tail.file.sync();
    }
  }

  void close() throws IOException {
    synchronized (rollLock) {
      LogFile unused = next;
      if (unused != null) {
        unused.close();
      }
    }
  }
}
