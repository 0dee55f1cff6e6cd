package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.WritableMap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Appends to the log through its memory mapping, which saves a system call per write.
 *
 * <pre>
 *   | records | zeros, allocated and mapped | hole |
 *             ^ end of the log              ^ ready
 * </pre>
 *
 * <p>A store into a hole would fault on a full disk, so a background task writes zeros a few steps
 * ahead of the log. If it falls behind, the writer does that itself. If either fails, the log
 * returns to file writes, which report the error.
 *
 * <p>A sync write-protects the pages, and after that a store costs more than a file write. So every
 * sync that a caller asks for stops the mapped appends, and they start again only when {@link
 * #START_STEPS} steps have been appended without one. A small store therefore never allocates
 * ahead.
 *
 * <p>All methods require the write lock, which the background task does not take.
 */
public final class MappedTail {

  /** The size of a huge page, which the kernel allocates and maps at once if a write covers it. */
  private static final int MAX_STEP_BYTES = 2 << 20;

  private static final int START_STEPS = 2;
  private static final int STEPS_AHEAD = 3;

  /** Preallocation stops below this much free space, in steps. */
  private static final int MIN_FREE_STEPS = 16;

  private static @Nullable ByteBuffer zeros;

  private final FileStore files;
  private final StorageListener listener;
  private final BackgroundTask background;

  /** A power of two. Allocations end at multiples of it, so that no page is partly allocated. */
  private final int stepBytes;

  /** Held while zeros are written, so that they can never land on a record. */
  private final ReentrantLock allocationLock = new ReentrantLock();

  /** The segment that takes mapped appends, or null. Changes need both locks. */
  private @Nullable Segment segment;

  private volatile int ready;

  /** How far the background task should allocate. */
  private volatile int wanted;

  private long bytesSinceStop;
  private long mappedBytes;

  public MappedTail(Platform platform, int segmentBytes, StorageListener listener) {
    this.files = platform.files();
    this.listener = listener;
    this.background =
        new BackgroundTask(
            platform.scheduler(), Duration.ZERO, this::allocateAhead, listener::backgroundFailed);
    this.stepBytes = Math.min(MAX_STEP_BYTES, Integer.highestOneBit(segmentBytes) / 16);
  }

  /** Returns the number of bytes appended through mappings. Without the write lock, an estimate. */
  long mappedBytes() {
    return mappedBytes;
  }

  /** Appends records at the end of the log, or returns false if they need a file write instead. */
  boolean tryAppend(Segment active, ByteBuffer records, int at) throws IOException {
    WritableMap map = active.mapping().writable();
    int length = records.remaining();
    if (map == null || bytesSinceStop < (long) START_STEPS * stepBytes) {
      bytesSinceStop += length;
      return false;
    }
    if (segment != active) {
      moveTo(active, at);
    }
    int end = at + length;
    int ahead = Math.min(active.capacity(), (end & -stepBytes) + STEPS_AHEAD * stepBytes);
    if (ahead > wanted) {
      wanted = ahead;
      background.request();
    }
    if (!allocateTo(active, end) || !map.store(records, at)) {
      stop();
      return false;
    }
    mappedBytes += length;
    return true;
  }

  /** Returns to file writes for a while. No zeros are written after this returns. */
  void stop() {
    bytesSinceStop = 0;
    leaveSegment();
  }

  /** Leaves a full segment. No zeros are written to it after this returns. */
  void leaveSegment() {
    moveTo(null, 0);
  }

  private void moveTo(@Nullable Segment next, int end) {
    wanted = 0;
    allocationLock.lock();
    try {
      segment = next;
      ready = end;
    } finally {
      allocationLock.unlock();
    }
  }

  private boolean allocateTo(Segment active, int end) {
    while (ready < end) {
      allocationLock.lock();
      try {
        if (ready < end && !allocateStep(active)) {
          return false;
        }
      } finally {
        allocationLock.unlock();
      }
    }
    return true;
  }

  private void allocateAhead() {
    allocationLock.lock();
    try {
      // One step per run, so that a waiting writer gets the lock in between.
      if (segment != null && ready < wanted && allocateStep(segment) && ready < wanted) {
        background.request();
      }
    } finally {
      allocationLock.unlock();
    }
  }

  /** Returns false if the disk is nearly full or the pages cannot be made writable. */
  private boolean allocateStep(Segment active) {
    WritableMap map = active.mapping().writable();
    int from = ready;
    int to = Math.min(active.capacity(), (from & -stepBytes) + stepBytes);
    try {
      if (map == null || files.usableBytes(active.path) < (long) MIN_FREE_STEPS * stepBytes) {
        return false;
      }
      active.write(zeros().slice(0, to - from), from);
    } catch (DiskFullException e) {
      return false;
    } catch (IOException e) {
      listener.backgroundFailed(e);
      return false;
    }
    if (!map.prepare(from, to - from)) {
      return false;
    }
    ready = to;
    return true;
  }

  /**
   * Allocates on first use, which never comes in a process with only small stores. A class
   * initializer would fail permanently if direct memory were short at that moment.
   */
  private static synchronized ByteBuffer zeros() {
    if (zeros == null) {
      zeros = ByteBuffer.allocateDirect(MAX_STEP_BYTES).asReadOnlyBuffer();
    }
    return zeros;
  }
}
