package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.MapFaults;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Maintains the ordered index by merging the {@link Delta} into the trees and publishing the result
 * as a {@link View}. A merge runs in the background when enough entries are pending to justify the
 * copying. Taking a snapshot also merges, so that it sees all completed writes.
 *
 * <p>A merge publishes its result piece by piece, so it keeps no second version of the trees. The
 * {@link #latest} view may therefore hold a part of the writes after its position. Merging those
 * again, after a failure, is harmless.
 */
public final class Merger {
  private static final int MIN_PENDING = 16 << 10;
  private static final int MAX_PENDING = 256 << 10;

  /** Maximum number of entries sorted at once. */
  private static final int SLICE = 256 << 10;

  private static final int MAX_KEY_BYTES = 32 << 20;

  /** Addresses taken at a time; small, so that a slice stops soon after its key-byte limit. */
  static final int TAKE_BATCH = 4 << 10;

  /**
   * The keys of one piece, which copies at most as many leaves. Ascending keys fill whole leaves.
   */
  private static final int PIECE = 5 * LeafMerge.FILL;

  private final Platform platform;
  private final SegmentSet segments;
  private final Delta delta;
  private final long seed;
  private final StorageListener listener;

  /** Limits the key bytes per slice, because sorting copies the keys into a growing array. */
  private final int maxSliceKeyBytes;

  private final ReentrantLock lock = new ReentrantLock();
  private final BackgroundTask background;
  private final BackgroundTask urgent;
  private final BackgroundTask delayed;
  private final TreeVersions versions;

  private final AtomicLong passedWrites = new AtomicLong();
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
    this.versions = new TreeVersions(first);
    this.urgent =
        new BackgroundTask(
            platform.scheduler(), Duration.ZERO, this::tryMerge, listener::backgroundFailed);
    this.delayed =
        new BackgroundTask(
            platform.scheduler(),
            Duration.ofSeconds(1),
            this::tryMerge,
            listener::backgroundFailed);
    this.background =
        new BackgroundTask(
            platform.scheduler(), Duration.ZERO, this::mergeIfDue, listener::backgroundFailed);
  }

  /** Pins a version that has every write completed before this call, and no part of a batch. */
  public TreeVersion pin() {
    TreeVersion version = versions.pin();
    View view = version.viewOrNull();
    // Read after the view, so that no merge of later writes can have begun in it.
    if (view != null && view.position() == delta.published()) {
      return version;
    }
    version.release();
    long wanted = delta.published();
    lock.lock();
    try {
      mergeTo(wanted);
      return versions.pin();
    } finally {
      lock.unlock();
    }
  }

  /** Merges every write completed before this call, and returns the {@link #latest} view. */
  public View current() {
    include(delta.published());
    return latest();
  }

  /** Merges the delta at least up to this position. */
  void include(long wanted) {
    if (latest().position() < wanted) {
      mergeTo(wanted);
    }
  }

  /**
   * Returns the latest view without merging. Nothing counts it once it is old, so do not keep it.
   */
  public View latest() {
    return versions.latest();
  }

  public TreeVersions versions() {
    return versions;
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

  /** Merges in the background, at once or after a second, however few entries are pending. */
  void mergeSoon(boolean isUrgent) {
    (isUrgent && !lock.isLocked() ? urgent : delayed).request();
  }

  /** Records that a cursor has passed {@link SortedWrites}. */
  public void passed(int writes) {
    if (writes > 0) {
      passedWrites.addAndGet(writes);
    }
  }

  /** Returns how many of those cursors have passed since the last merge. */
  long passedWrites() {
    return passedWrites.get();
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
      if (!closed && latest().position() < wanted) {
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
      while (latest().position() < target) {
        mergeSlice(target);
      }
      threshold = Math.max(MIN_PENDING, Math.min(MAX_PENDING, latest().entries() / 8));
    } finally {
      lock.unlock();
    }
  }

  private void mergeSlice(long wanted) {
    Delta.Mark before = delta.mark();
    boolean merged = false;
    try {
      takeAndMerge(wanted);
      merged = true;
    } finally {
      if (!merged) {
        delta.reset(before);
        threshold = 2 * delta.pending(); // delay background retries; scans retry at once
      }
    }
  }

  private void takeAndMerge(long wanted) {
    Keys keys = new Keys(segments.array());
    Map<Integer, KeyRun> runs = new TreeMap<>();
    long position = latest().position();
    int keyBytes = 0;
    for (int count = 0; count < slice && keyBytes < maxSliceKeyBytes && position < wanted; ) {
      long[] addresses = delta.take(wanted, TAKE_BATCH);
      keyBytes += KeyRun.gather(addresses, keys, seed, runs);
      count += addresses.length;
      position += addresses.length;
    }
    runs.forEach((table, run) -> mergeRun(table, run, keys));
    long end = position;
    versions.update(view -> view.withPosition(end));
    delta.endPeeksBefore(end);
    passedWrites.set(0);
  }

  private void mergeRun(int table, KeyRun run, Keys keys) {
    run.sort();
    for (int from = 0; from < run.size(); from += PIECE) {
      TreeMerge merge = new TreeMerge(run, keys);
      Node root = merge.merge(latest().root(table), from, Math.min(run.size(), from + PIECE));
      MapFaults.surface(); // keep unreadable keys out of the trees
      versions.update(view -> view.withRoot(table, root).withSegments(segments.array()));
      versions.replaced(merge.replacedBytes());
    }
  }

  /** Removes a table's tree. Writes to the table must have stopped. */
  public void drop(int table) {
    lock.lock();
    try {
      mergeTo(delta.published());
      long bytes = latest().root(table).bytes();
      versions.update(view -> view.withRoot(table, null));
      versions.replaced(bytes);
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
      versions.update(view -> view.withSegments(segments.array()));
    } finally {
      lock.unlock();
    }
  }

  public void close() {
    closed = true;
    background.close();
    urgent.close();
    delayed.close();
    lock.lock(); // waits for a merge in progress
    try {
      threshold = Long.MAX_VALUE / 8;
    } finally {
      lock.unlock();
    }
  }

  /** Releases the trees of a closed engine. */
  public void clear() {
    versions.update(view -> new View(delta.published(), Map.of(), segments.array()));
  }
}
