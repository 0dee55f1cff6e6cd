package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.MapFaults;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.storage.mmap.segment.Address;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Maintains the ordered index by merging the {@link Delta} into the trees and publishing the result
 * as a {@link View}. A merge runs in the background when enough entries are pending to justify the
 * copying. Opening a cursor or snapshot also merges, so that it sees all completed writes.
 */
public final class Merger {
  private static final int MIN_PENDING = 16 << 10;
  private static final int MAX_PENDING = 256 << 10;

  /** Maximum number of entries sorted at once. */
  private static final int SLICE = 256 << 10;

  private static final int MAX_KEY_BYTES = 32 << 20;

  /** Addresses taken at a time; small, so that a slice stops soon after its key-byte limit. */
  private static final int TAKE_BATCH = 4 << 10;

  private final Platform platform;
  private final SegmentSet segments;
  private final Delta delta;
  private final long seed;
  private final StorageListener listener;

  /** Limits the key bytes per slice, because sorting copies the keys into a growing array. */
  private final int maxSliceKeyBytes;

  private final ReentrantLock lock = new ReentrantLock();
  private final BackgroundTask background;
  private volatile View view;

  /** The view under construction. It is not published, because it may end inside a batch. */
  private View working;

  private long target;
  private int slice = SLICE;

  private volatile long threshold = MIN_PENDING;
  private volatile boolean closed;

  public Merger(
      Platform platform,
      SegmentSet segments,
      Delta delta,
      StorageListener listener,
      long memoryBytes,
      long seed,
      View first) {
    this.platform = platform;
    this.segments = segments;
    this.delta = delta;
    this.seed = seed;
    this.listener = listener;
    this.maxSliceKeyBytes = (int) Math.min(MAX_KEY_BYTES, Math.max(1 << 16, memoryBytes / 64));
    this.view = first;
    this.working = first;
    this.background =
        new BackgroundTask(
            platform.scheduler(), Duration.ZERO, this::mergeIfDue, listener::backgroundFailed);
  }

  /** Returns a view that includes every write completed before this call. */
  public View current() {
    return including(delta.published());
  }

  /** Returns a view that includes the delta at least up to this position. */
  View including(long wanted) {
    if (view.position() < wanted) {
      mergeTo(wanted);
    }
    return view;
  }

  /** Returns the most recently published view, without merging newer writes. */
  public View latest() {
    return view;
  }

  /**
   * Merges in the calling thread, in slices as large as the memory allows, because each slice may
   * copy all leaves. For recovery, which has no reader to delay.
   */
  View mergeInBulk() {
    slice = bulkEntries();
    return current();
  }

  /** Returns the number of pending entries that fill a slice of {@link #mergeInBulk}. */
  int bulkEntries() {
    return maxSliceKeyBytes / 16;
  }

  public void wake() {
    if (delta.pending() >= threshold) {
      background.request();
    }
  }

  /** Merges in the calling writer's thread if the backlog is large, to bound its memory. */
  public void throttle() {
    if (delta.pending() >= 2 * threshold) {
      long began = platform.clock().nanos();
      tryMerge();
      listener.stalled(platform.clock().nanos() - began);
    }
  }

  /** Merges in the calling thread if enough entries are pending. */
  public void mergeIfDue() {
    if (delta.pending() >= threshold) {
      tryMerge();
    }
  }

  /** Merges now. Reports a failure to the listener, because the caller's work is not affected. */
  void tryMerge() {
    long wanted = delta.published();
    lock.lock();
    try {
      if (!closed && view.position() < wanted) {
        mergeTo(wanted);
      }
    } catch (RuntimeException | InternalError e) {
      listener.backgroundFailed(e);
    } finally {
      lock.unlock();
    }
  }

  private void mergeTo(long wanted) {
    lock.lock();
    try {
      // A failed merge may have stopped inside a later batch, which must not become visible in
      // part.
      target = Math.max(target, wanted);
      while (working.position() < target) {
        mergeSlice(target);
      }
      view = working;
      threshold = Math.max(MIN_PENDING, Math.min(MAX_PENDING, view.entries() / 8));
    } finally {
      lock.unlock();
    }
  }

  private void mergeSlice(long wanted) {
    Delta.Mark before = delta.mark();
    boolean merged = false;
    try {
      View next = withSlice(working.withSegments(segments.array()), wanted);
      MapFaults.surface(); // keep unreadable keys out of the trees
      working = next;
      merged = true;
    } finally {
      if (!merged) {
        delta.reset(before);
        threshold = 2 * delta.pending(); // delay background retries; scans retry at once
      }
    }
  }

  private View withSlice(View before, long wanted) {
    View next = before;
    Map<Integer, KeyRun> runs = new TreeMap<>();
    long position = before.position();
    int keyBytes = 0;
    for (int count = 0; count < slice && keyBytes < maxSliceKeyBytes && position < wanted; ) {
      long[] addresses = delta.take(wanted, TAKE_BATCH);
      keyBytes += gather(addresses, next.keys(), runs);
      count += addresses.length;
      position += addresses.length;
    }
    for (Map.Entry<Integer, KeyRun> run : runs.entrySet()) {
      run.getValue().sort();
      int table = run.getKey();
      next = next.withRoot(table, TreeMerge.merge(next.root(table), run.getValue(), next.keys()));
    }
    return next.withPosition(position);
  }

  private int gather(long[] addresses, Keys keys, Map<Integer, KeyRun> runs) {
    int keyBytes = 0;
    KeyRun run = null;
    int runTable = -1;
    // A loop of its own, so that the CPU can overlap its cache misses.
    int[] tables = new int[addresses.length];
    for (int i = 0; i < addresses.length; i++) {
      long address = addresses[i] & Address.MASK;
      tables[i] = RecordFormat.table(keys.segment(address).shapeAt(Address.offset(address)));
    }
    for (int i = 0; i < addresses.length; i++) {
      long address = addresses[i] & Address.MASK;
      int table = tables[i];
      if (run == null || table != runTable) {
        run = runs.computeIfAbsent(table, id -> new KeyRun());
        runTable = table;
      }
      int before = run.keyBytes();
      run.add(keys.segment(address), Address.offset(address), address);
      if (addresses[i] != address && addresses[i] != (address | run.lastCheck(table, seed))) {
        throw keys.segment(address)
            .damaged(Address.offset(address), "the record has changed since it was written");
      }
      keyBytes += run.keyBytes() - before;
    }
    return keyBytes;
  }

  /** Removes a table's tree. Writes to the table must have stopped. */
  public void drop(int table) {
    lock.lock();
    try {
      mergeTo(delta.published());
      working = working.withRoot(table, null);
      view = working;
    } finally {
      lock.unlock();
    }
  }

  /** Removes segments that the indexes no longer refer to. */
  public void retire(Collection<Segment> retired) {
    lock.lock();
    try {
      mergeTo(delta.published());
      segments.remove(retired);
      working = working.withSegments(segments.array());
      view = working;
    } finally {
      lock.unlock();
    }
  }

  public void close() {
    closed = true;
    background.close();
    lock.lock(); // waits for a merge in progress
    try {
      threshold = Long.MAX_VALUE / 8;
    } finally {
      lock.unlock();
    }
  }

  /** Releases the trees of a closed engine. */
  public void clear() {
    working = new View(delta.published(), Map.of(), segments.array());
    view = working;
  }
}
