package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FailureLatch;
import java.io.IOException;
import java.nio.ByteBuffer;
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
 * partial write is certain to be invalid, and the next write overwrites it.
 */
public final class SegmentLog {
  /** Space kept free at the end of a segment for one watermark and the END record. */
  private static final int RESERVED = 2 * (RecordFormat.HEADER + 16);

  private final SegmentRoller roller;
  private final MappedTail tail;
  private final ByteBuffer control = ByteBuffer.allocateDirect(64);
  private final CRC32C crc = new CRC32C();
  private Segment active;
  private int end;
  private long lastSequence;
  private volatile long appended;
  private final FailureLatch failure = new FailureLatch("the engine");

  public SegmentLog(
      SegmentRoller roller, MappedTail tail, Segment active, int end, long lastSequence) {
    this.roller = roller;
    this.tail = tail;
    this.active = active;
    this.end = end;
    this.lastSequence = lastSequence;
  }

  /** Returns the number of bytes appended since the log was opened. */
  public long appended() {
    return appended;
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

  /** Rejects all further writes, because a mapped read failed during an index update. */
  public KvException indexFailed(InternalError cause) {
    String what = "a read error interrupted an index update, so the index may be incomplete";
    fail(what, cause);
    return KvException.inDoubt(ErrorCode.IO_ERROR, what + ": " + cause, cause);
  }

  private void fail(String what, Throwable cause) {
    failure.set(
        KvException.notApplied(ErrorCode.IO_ERROR, what + ": " + cause.getMessage(), cause));
  }

  public void checkWritable() {
    failure.check(Outcome.NOT_APPLIED);
  }

  /** Returns the active segment, after rolling to a new one if {@code bytes} would not fit. */
  public Segment reserve(int bytes) {
    while (active.capacity() - end < bytes + RESERVED) {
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
  @SuppressWarnings("NonAtomicVolatileUpdate") // single writer, under the write lock
  public int append(ByteBuffer records) {
    int at = end;
    int length = records.remaining();
    try {
      if (!tail.tryAppend(active, records, at)) {
        active.write(records, at);
      }
    } catch (IOException e) {
      tail.stop();
      throw undo(at, e);
    }
    end = at + length;
    appended = appended + length;
    active.observeSequence(lastSequence);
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
    return Failures.notApplied(what, e);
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
    appendControl(RecordFormat.WATERMARK, segment, offset);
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
      next = roller.take(capacity, lastSequence);
    } catch (IOException e) {
      throw Failures.notApplied("cannot create a new segment", e);
    }
    try {
      appendControl(RecordFormat.END, next.id, 0);
    } catch (KvException e) {
      roller.putBack(next);
      throw e;
    }
    tail.leaveSegment();
    Segment full = active;
    full.limitTo(end);
    active = next;
    next.setBirthSequence(lastSequence);
    end = SegmentHeader.BYTES;
    roller.full(full);
  }

  private void appendControl(int kind, long segment, int offset) {
    long sequence = takeSequences(1);
    control.clear();
    control.putLong(16, RecordFormat.shape(0, 0, 16)).putLong(24, segment).putLong(32, offset);
    crc.reset();
    control.limit(40).position(24);
    crc.update(control);
    control.clear();
    control.putInt(4, (int) crc.getValue());
    RecordFormat.finish(control, 0, sequence, kind, active.salt, crc);
    append(control.limit(40));
  }
}
