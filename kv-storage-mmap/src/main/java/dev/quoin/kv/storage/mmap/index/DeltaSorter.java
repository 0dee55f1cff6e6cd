package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.spi.runtime.MapFaults;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Gives a short read a current view without a merge. Merging a write copies a leaf and the nodes
 * above it, whereas adding it to the view's {@link SortedWrites} copies only its key. Nor does the
 * read wait for a merge in progress. Thread-safe.
 *
 * <p>Passing a sorted write costs a cursor about as much as merging it in bulk. So once cursors
 * have passed as many as are queued, as at the head of a queue, the next one merges.
 */
public final class DeltaSorter {
  /** Smaller trees have so few leaves that a merge is cheap. */
  private static final int MIN_TREE_BYTES = 64 << 10;

  /**
   * The sorted writes may take this part of the trees' size, within the room for an old version.
   */
  private static final int TREE_BYTES_PER_SORTED_BYTE = 4;

  /** The memory of a sorted write with a short key. */
  private static final int BYTES_PER_WRITE = 32;

  /** If cursors have passed all of so few writes, they read where the program writes. */
  private static final int FEW_WRITES = 8;

  /** This many of the following reads then merge so few writes without sorting them first. */
  private static final int DIRECT_MERGES = 64;

  private final Merger merger;
  private final SegmentSet segments;
  private final Delta delta;
  private final long seed;

  /** Updated without synchronization, because it affects only the speed. */
  private int directMerges;

  public DeltaSorter(Merger merger, SegmentSet segments, Delta delta, long seed) {
    this.merger = merger;
    this.segments = segments;
    this.delta = delta;
    this.seed = seed;
  }

  /** Pins a version that has every write completed before this call, and no part of a batch. */
  public TreeVersion pin() {
    if (isWorthSorting(merger.latest())) {
      TreeVersion version = merger.versions().updateAndPin(this::withAllWrites);
      if (version != null) {
        // Early enough for the merge to end before the sorted writes reach their limit.
        View view = merger.latest();
        merger.mergeSoon(view.sortedBytes() > maxBytes(view) / 4);
        return version;
      }
    }
    return merger.pin();
  }

  private boolean isWorthSorting(View view) {
    long queued = delta.published() - view.position();
    boolean arePassed = merger.passedWrites() >= queued;
    if (queued > 0 && queued <= FEW_WRITES && (arePassed || directMerges > 0)) {
      directMerges = arePassed ? DIRECT_MERGES : directMerges - 1;
      return false;
    }
    return !arePassed && queued * BYTES_PER_WRITE <= maxBytes(view);
  }

  private static long maxBytes(View view) {
    long treeBytes = view.bytes();
    return treeBytes < MIN_TREE_BYTES ? 0 : treeBytes / TREE_BYTES_PER_SORTED_BYTE;
  }

  /** Returns null if the keys take too much memory. */
  private @Nullable View withAllWrites(View latest) {
    // Read after the view, so that it covers every write that a merge has put into the trees.
    long published = delta.published();
    delta.endPeeksBefore(latest.end());
    View view = latest;
    while (view.end() < published) {
      view = view.withSegments(segments.array());
      long end = Math.min(published, view.end() + Merger.TAKE_BATCH);
      Map<Integer, KeyRun> runs = new HashMap<>();
      KeyRun.gather(delta.peek(view.end(), end), view.keys(), seed, runs);
      MapFaults.surface();
      runs.values().forEach(KeyRun::sort);
      view = view.withSorted(end, runs);
      if (view.sortedBytes() > maxBytes(view)) {
        return null;
      }
    }
    return view;
  }
}
