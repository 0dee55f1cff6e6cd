package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FailureLatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Appends records to the active segment. All non-volatile state is guarded by the write lock.
 *
 * <p>A failed write must leave nothing that recovery could mistake for a record, so its first
 * header is overwritten with zeros. Recovery stops there, and any leftovers further on have lower
 * sequence numbers than the records that are later written in front of them. If the header cannot
 * be cleared, the log rejects writes until it is reopened. A full disk is the exception: the
 * partial write is certain to be invalid, and the next write overwrites it. So is an {@link Error},
 * after which the outcome of the write is unknown anyway.
 */
public final class SegmentLog {
  /** Space kept free at the end of a segment for one watermark and the END record. */
  private static final int RESERVED = 2 * (RecordFormat.HEADER + 16);

  private static final String INTERRUPTED = "an error interrupted an update of the engine's state";

  private final SegmentRoller roller;
  private final MappedTail tail;
  private final ByteBuffer control = ByteBuffer.allocate(64);
  private final CRC32C crc = new CRC32C();
  private Segment active;
  private int end;

  // The latest run of watermarks in the active segment; empty if it has none.
  private int watermarksFrom;
  private int watermarksTo;
  private long lastSequence;
  private final AtomicLong appended = new AtomicLong();
  private final FailureLatch failure = new FailureLatch("the engine");

  /** What interrupted an update of shared state. Setting it needs no memory, unlike the latch. */
  private volatile @Nullable Throwable interruption;

  /** Whether a failed append may have left bytes after the end. */
  private boolean hasLeftovers;

  private volatile int rollBytes = Integer.MAX_VALUE;

  public SegmentLog(
      SegmentRoller roller, MappedTail tail, Segment active, int end, long lastSequence) {
    this.roller = roller;
    this.tail = tail;
    this.active = active;
    this.end = end;
    this.lastSequence = lastSequence;
  }

  /** Returns the number of bytes appended since the log was opened, without watermarks. */
  public long appended() {
    return appended.get();
  }

  public Segment active() {
    return active;
  }

  public int end() {
    return end;
  }

  public long lastSequence() {
    return lastSequence;
  }

  public @Nullable KvException failure() {
    Throwable cause = interruption;
    if (cause != null && failure.failure() == null) {
      fail(INTERRUPTED, cause);
    }
    return failure.failure();
  }

  /** Sets the callback to run, once, when a device failure stops all writes. */
  public void onDeviceFailure(Consumer<KvException> callback) {
    failure.onFailure(callback);
  }

  /** Rejects all further writes, because their durability can no longer be guaranteed. */
  public void syncFailed(IOException cause) {
    fail("a sync failed, so recent writes may not be durable", cause);
  }

  /**
   * Rejects all further writes, because the state in memory may differ from the files. Recovery
   * makes the interrupted write whole or absent.
   */
  public KvException interrupted(Throwable cause) {
    interruption = cause;
    fail(INTERRUPTED, cause);
    return KvException.inDoubt(ErrorCode.IO_ERROR, INTERRUPTED + ": " + cause, cause);
  }

  private void fail(String what, Throwable cause) {
    failure.set(
        KvException.notApplied(ErrorCode.IO_ERROR, what + ": " + cause.getMessage(), cause));
  }

  public void checkWritable() {
    if (failure() != null) {
      failure.check(Outcome.NOT_APPLIED);
    }
  }

  /** Ends each segment at about this length even if it has room. Needs no lock. */
  public void rollAt(int bytes) {
    rollBytes = bytes;
  }

  /** Returns the active segment, after rolling to a new one if {@code bytes} would not fit. */
  public Segment reserve(int bytes) {
    while (active.capacity() - end < bytes + RESERVED || end > rollBytes) {
      roll(SegmentHeader.BYTES + bytes + RESERVED);
    }
    return active;
  }

  /** Allocates {@code count} consecutive sequence numbers and returns the first. */
  public long takeSequences(int count) {
    long first = lastSequence + 1;
    lastSequence += count;
    return first;
  }

  /** Appends encoded records, for which space has been reserved, and returns their offset. */
  public int append(ByteBuffer records) {
    int at = write(records);
    appended.setRelease(appended() + end - at);
    return at;
  }

  private int write(ByteBuffer records) {
    int at = end;
    int length = records.remaining();
    if (hasLeftovers) {
      tail.stop(); // a mapped append needs zeros
    }
    hasLeftovers = true;
    active.observeSequence(lastSequence);
    try {
      if (!tail.tryAppend(active, records, at)) {
        active.write(records, at);
      }
    } catch (IOException e) {
      tail.stop();
      throw undo(at, e);
    }
    end = at + length;
    hasLeftovers = false;
    return at;
  }

  private KvException undo(int at, IOException e) {
    String what = "cannot write to " + active.path + " at offset " + at;
    try {
      active.write(
          control.clear().put(0, new byte[RecordFormat.HEADER]).limit(RecordFormat.HEADER), at);
    } catch (IOException again) {
      if (!(e instanceof DiskFullException) && !isBlank(at)) {
        e.addSuppressed(again);
        fail(what, e);
        return KvException.inDoubt(ErrorCode.IO_ERROR, what + ": " + e, e);
      }
    }
    return IoErrors.notApplied(what, e);
  }

  private boolean isBlank(int at) {
    try {
      return active.isBlank(at);
    } catch (IOException e) {
      return false; // assume that the header was written
    }
  }

  /** Returns to file writes, before a sync or before the engine closes; see {@link MappedTail}. */
  public void stopMappedAppends() {
    tail.stop();
  }

  /** Returns the number of bytes appended without a system call since the log was opened. */
  public long mappedBytes() {
    return tail.mappedBytes();
  }

  /** Appends a record stating that the log is durable up to the given segment and offset. */
  void appendWatermark(long segment, int offset) {
    reserve(0);
    int from = endOfWrites();
    write(control(RecordFormat.WATERMARK, segment, offset));
    watermarksFrom = from;
    watermarksTo = end;
  }

  /** Returns {@link #end} without trailing watermarks, which no sync waits for. */
  public int endOfWrites() {
    return watermarksTo == end ? watermarksFrom : end;
  }

  /** Rolls to a new segment if the active one has records, so that they can all be sealed. */
  public void rollIfWritten() {
    if (end > SegmentHeader.BYTES) {
      roll(0);
    }
  }

  private void roll(int capacity) {
    Segment next;
    try {
      next = roller.next(capacity, lastSequence);
    } catch (IOException e) {
      throw IoErrors.notApplied("cannot create a new segment", e);
    }
    append(control(RecordFormat.END, next.id, 0));
    try {
      tail.leaveSegment();
      Segment full = active;
      full.limitTo(end);
      active = next;
      next.setBirthSequence(lastSequence);
      end = SegmentHeader.BYTES;
      watermarksFrom = 0;
      watermarksTo = 0;
      roller.rolled(full, lastSequence);
    } catch (RuntimeException | Error e) {
      throw interrupted(e);
    }
  }

  private ByteBuffer control(int kind, long segment, int offset) {
    long sequence = takeSequences(1);
    control.clear();
    control.putLong(16, RecordFormat.shape(0, 0, 16)).putLong(24, segment).putLong(32, offset);
    crc.reset();
    control.limit(40).position(24);
    crc.update(control);
    control.clear();
    control.putInt(4, (int) crc.getValue());
    RecordFormat.finish(control, 0, sequence, kind, active.salt, crc);
    return control.limit(40);
  }
}
