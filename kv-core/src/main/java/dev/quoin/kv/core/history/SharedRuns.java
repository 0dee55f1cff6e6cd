package dev.quoin.kv.core.history;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The runs of one history that lagging watches share. They are held weakly, because they take
 * several times the memory of the history that they decode. Thread-safe.
 */
final class SharedRuns {
  private static final int MAX_RUNS = 128;

  /** By their first position. They do not overlap, unless threads have raced. */
  @GuardedBy("this")
  private WeakReference<TreeMap<Long, ChangeRun>> reference = new WeakReference<>(null);

  /** Returns the run that has the changes just after a position, or null. */
  synchronized @Nullable ChangeRun after(long position) {
    TreeMap<Long, ChangeRun> runs = reference.get();
    Map.Entry<Long, ChangeRun> run = runs == null ? null : runs.floorEntry(position);
    return run != null && position < run.getValue().until ? run.getValue() : null;
  }

  /** Returns where the next run begins, or {@link Long#MAX_VALUE}. */
  synchronized long nextStart(long position) {
    TreeMap<Long, ChangeRun> runs = reference.get();
    Long next = runs == null ? null : runs.higherKey(position);
    return next == null ? Long.MAX_VALUE : next;
  }

  synchronized void add(ChangeRun run) {
    TreeMap<Long, ChangeRun> runs = reference.get();
    if (runs == null) {
      runs = new TreeMap<>();
      reference = new WeakReference<>(runs);
    }
    runs.put(run.from, run);
    if (runs.size() > MAX_RUNS) {
      runs.pollFirstEntry();
    }
  }

  synchronized void clear() {
    reference.clear();
  }
}
