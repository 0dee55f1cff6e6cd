package dev.quoin.kv.storage.mmap.log;

import dev.quoin.kv.spi.runtime.MapFaults;
import dev.quoin.kv.spi.runtime.MappedRegion;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.locks.StampedLock;
import org.jspecify.annotations.Nullable;

/**
 * One use of a log file, from creation until it is dropped. A late reader finds no record in a
 * closed file.
 */
final class LogFile {
  private static final long OPEN_END = Long.MAX_VALUE;
  private static final int SLICE_BYTES = 256 << 10;

  /** Space kept free for two markers: a clean-close marker and the seal. */
  private static final int RESERVED_BYTES = 2 * Frame.HEADER_BYTES;

  final FileHeader header;
  final StorageFile file;
  private final MappedRegion region;
  private final ByteBuffer view;

  /** Keeps the file mapped during a read. Recovery is single-threaded, and does not need it. */
  private final StampedLock mapLock = new StampedLock();

  private boolean closed;
  private volatile long end = OPEN_END;
  private volatile boolean dropped;

  LogFile(FileHeader header, StorageFile file) throws IOException {
    this.header = header;
    this.file = file;
    this.region = file.mapRegion(Math.toIntExact(header.capacity()), false);
    this.view = region.view();
  }

  /** Unmaps and closes the file, once the reads in progress have returned. */
  void close() throws IOException {
    long stamp = mapLock.writeLock();
    try {
      closed = true;
      region.release();
    } finally {
      mapLock.unlockWrite(stamp);
    }
    file.close();
  }

  Path path() {
    return file.path();
  }

  long start() {
    return header.base() + FileHeader.BYTES;
  }

  /** Returns the position after the last record, or {@code Long.MAX_VALUE} if not yet sealed. */
  long end() {
    return end;
  }

  /** Marks the file as sealed at {@code position}. */
  void endAt(long position) {
    end = position;
  }

  boolean isSealed() {
    return end != OPEN_END;
  }

  /** Marks the file as dropped. Must be called before it is deleted or reused. */
  void drop() {
    dropped = true;
  }

  boolean isDropped() {
    return dropped;
  }

  static long capacityFor(int size) {
    return FileHeader.BYTES + size + (long) RESERVED_BYTES;
  }

  boolean fits(long position, int size) {
    return position + size + RESERVED_BYTES <= header.limit();
  }

  /** Returns the space available for records from {@code position} on, in bytes. */
  long roomAt(long position) {
    return Math.max(0, header.limit() - RESERVED_BYTES - Math.max(position, start()));
  }

  /** Rewrites [from, to), because a failed sync may have left that range only in the page cache. */
  void rewrite(long from, long to) throws IOException {
    ByteBuffer slice = ByteBuffer.allocate(SLICE_BYTES);
    for (long at = from; at < to; at += slice.limit()) {
      slice.clear().limit((int) Math.min(SLICE_BYTES, to - at));
      file.read(slice, at - header.base());
      write(slice.rewind(), at);
    }
  }

  /** Overwrites the file with zeros from {@code position} on, and syncs it. */
  void zeroFrom(long position) throws IOException {
    for (long at = position; at < header.limit(); at += SLICE_BYTES) {
      write(ByteBuffer.allocate((int) Math.min(SLICE_BYTES, header.limit() - at)), at);
    }
    file.sync();
  }

  /** Returns whether a marker followed by a seal fits at {@code position}. */
  boolean fitsMarker(long position) {
    return position + RESERVED_BYTES <= header.limit();
  }

  /** Returns the frame at {@code position}, or {@code null} if there is no valid one. */
  @Nullable Frame read(long position) {
    Frame frame;
    long stamp = mapLock.readLock();
    try {
      frame = closed ? null : Frame.read(view, header.base(), (int) (position - header.base()));
    } finally {
      mapLock.unlockRead(stamp);
    }
    if (frame == null) {
      MapFaults.surface(); // a failed read must not be mistaken for the end of the log
    }
    return frame;
  }

  /**
   * Searches every aligned offset from {@code position} on for valid frames. Returns the first with
   * the highest watermark, or null if there is none.
   */
  @Nullable Frame findBeyond(long position) {
    Frame found = null;
    int last = view.limit() - Frame.HEADER_BYTES;
    for (int offset = (int) (position - header.base()); offset <= last; ) {
      Frame frame =
          view.getLong(offset + 8) == header.base() + offset
              ? Frame.read(view, header.base(), offset)
              : null;
      if (frame != null && (found == null || frame.watermark() > found.watermark())) {
        found = frame;
      }
      offset += frame == null ? Frame.ALIGNMENT : (int) (frame.end() - frame.position());
    }
    MapFaults.surface();
    return found;
  }

  /** Returns the size of the partially written frame at {@code position}, or 0 if there is none. */
  long tornBytes(long position) {
    int offset = (int) (position - header.base());
    if (offset > view.limit() - Frame.HEADER_BYTES || view.getLong(offset + 8) != position) {
      return 0;
    }
    int length = Math.max(0, Math.min(view.getInt(offset + 4), MmapLog.MAX_RECORD_BYTES));
    return Math.min(Frame.sizeOf(length), header.limit() - position);
  }

  void write(ByteBuffer bytes, long position) throws IOException {
    file.write(bytes, position - header.base());
  }
}
