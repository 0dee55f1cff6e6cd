package dev.quoin.kv.storage.mmap.index;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes that the trees of a {@link View} may still lack, sorted so that a reader can overlay them.
 * Immutable.
 *
 * <p>They form a stack of layers, each less than half as large as the older one below it. Adding a
 * write therefore copies it a logarithmic number of times (Bentley and Saxe, "Decomposable
 * Searching Problems", 1980).
 *
 * @param start the position in the delta of this layer's first write
 * @param end the position after its last
 * @param runs its writes, by table
 */
record SortedWrites(long start, long end, Map<Integer, KeyRun> runs, @Nullable SortedWrites older) {
  /**
   * Joins the newest layers as far as necessary. One that is partly merged stays apart, so that it
   * can be dropped soon.
   */
  SortedWrites balanced(long merged) {
    if (older == null || older.start < merged || older.end - older.start > 2 * (end - start)) {
      return this;
    }
    Map<Integer, KeyRun> both = new HashMap<>(older.runs);
    runs.forEach((table, run) -> both.merge(table, run, KeyRun::union));
    return new SortedWrites(older.start, end, both, older.older).balanced(merged);
  }

  /** Returns the layers that have writes from this position on, or null. */
  @Nullable SortedWrites from(long position) {
    return end <= position
        ? null
        : new SortedWrites(start, end, runs, older == null ? null : older.from(position));
  }

  /** Returns the runs of a table, newest first. */
  List<KeyRun> runsOf(int table) {
    List<KeyRun> found = new ArrayList<>();
    for (SortedWrites layer = this; layer != null; layer = layer.older) {
      KeyRun run = layer.runs.get(table);
      if (run != null) {
        found.add(run);
      }
    }
    return found;
  }

  /** Returns the memory of the layers that {@code other} does not have. */
  long bytesNotIn(@Nullable SortedWrites other) {
    long bytes = older == null ? 0 : older.bytesNotIn(other);
    for (SortedWrites layer = other; layer != null; layer = layer.older) {
      if (layer.start == start && layer.end == end) {
        return bytes;
      }
    }
    for (KeyRun run : runs.values()) {
      bytes += run.bytes();
    }
    return bytes;
  }
}
