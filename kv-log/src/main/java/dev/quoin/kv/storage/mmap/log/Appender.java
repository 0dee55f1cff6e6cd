package dev.quoin.kv.storage.mmap.log;

import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Clock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Appends records to the log. The payload is copied and checksummed outside the lock. Under the
 * lock, a writer only fills in the header, writes the record and publishes the new end.
 */
final class Appender {
  private final LogDirectory directory;
  private final LiveFiles live;
  private final Failures failures;
  private final StorageListener listener;
  private final Clock clock;
  private final LongSupplier watermark;

  private final ReentrantLock appendLock = new ReentrantLock();

  /** Guards {@link #next} and rolling to a new file. Acquired after {@link #appendLock}. */
  private final Object rollLock = new Object();

  private volatile LogFile tail;
  private volatile long end;
  private volatile @Nullable LogFile next;

  Appender(
      LogDirectory directory,
      LiveFiles live,
      Failures failures,
      MmapLogOptions options,
      Recovery.Recovered recovered,
      LongSupplier watermark) {
    this.directory = directory;
    this.live = live;
    this.failures = failures;
    this.listener = options.listener();
    this.clock = options.platform().clock();
    this.watermark = watermark;
    this.tail = recovered.files().get(recovered.files().size() - 1);
    this.end = recovered.end();
    this.next = recovered.next();
  }

  /** Returns the position of the next append. All records below it are readable. */
  long end() {
    return end;
  }

  LogFile tail() {
    return tail;
  }

  long append(ByteBuffer record) {
    int length = record.remaining();
    byte[] bytes = new byte[Frame.sizeOf(length)];
    record.get(record.position(), bytes, Frame.HEADER_BYTES, length);
    int checksum = Frame.checksumOf(bytes, Frame.HEADER_BYTES, length);
    appendLock.lock();
    try {
      failures.check(Outcome.NOT_APPLIED);
      makeRoom(bytes.length);
      long position = end;
      Frame.putHeader(bytes, Frame.Kind.RECORD, length, checksum, position, watermark.getAsLong());
      tail.write(ByteBuffer.wrap(bytes), position);
      end = position + bytes.length;
      record.position(record.limit());
      return position;
    } catch (IOException e) {
      throw failures.latch(
          e, Outcome.IN_DOUBT, "cannot append %s bytes to %s".formatted(length, tail.path()));
    } finally {
      appendLock.unlock();
    }
  }

  /** Rolls to new files until a record of this size fits. */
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
      full.endAt(end);
      next = null;
      live.add(following);
      tail = following;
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
        unused.file.close();
      }
    }
  }
}
