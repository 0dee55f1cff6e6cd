package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.storage.ScanRange;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Continues a {@link TreeWalk} in one direction, with the view's {@link SortedWrites} in their
 * places. It finds the place of each write in the tree, so it compares no keys for the entries in
 * between. Not thread-safe.
 */
public final class OverlayWalk {
  private final Supplier<View> view;
  private final int table;
  private final boolean reverse;
  private final TreeWalk tree;
  private final TreeWalk probe;

  /**
   * For each run, the indexes [lows, highs) of the writes in the range that have not been taken.
   */
  private final int[] lows;

  private final int[] highs;

  /** The address of the tree's next entry, or 0 at its end. */
  private long entry;

  /** The entry that the next write replaces or precedes: 0 for the end, and -1 without a write. */
  private long place;

  private boolean replaces;

  /** The address of that write, or 0 for a deletion. */
  private long write;

  private int passed;

  /**
   * Returns a walk of a range, at whose start {@code tree} stands, or null if no write of its table
   * is queued.
   */
  public static @Nullable OverlayWalk of(
      Supplier<View> view, int table, ScanRange range, TreeWalk tree) {
    List<KeyRun> runs = view.get().runs(table);
    return runs.isEmpty() ? null : new OverlayWalk(view, table, range, tree, runs);
  }

  private OverlayWalk(
      Supplier<View> view, int table, ScanRange range, TreeWalk tree, List<KeyRun> runs) {
    this.view = view;
    this.table = table;
    this.reverse = range.reverse();
    this.tree = tree;
    this.probe = new TreeWalk(view, table);
    this.lows = indexes(runs, Objects.requireNonNullElse(range.keys().from(), Bytes.EMPTY));
    this.highs = indexes(runs, range.keys().to());
    this.entry = step(tree);
    takeWrite();
  }

  /** Returns the place of a key in each run. A null key is above all others. */
  private static int[] indexes(List<KeyRun> runs, @Nullable Bytes key) {
    byte[] bound = key == null ? null : key.toByteArray();
    int[] indexes = new int[runs.size()];
    for (int i = 0; i < indexes.length; i++) {
      KeyRun run = runs.get(i);
      indexes[i] = bound == null ? run.size() : run.lowerBound(bound, 0, run.size());
    }
    return indexes;
  }

  /**
   * Returns the address of the next entry, or 0 at the end. Entries beyond the range may be
   * outdated.
   */
  public long next() {
    while (entry == place) {
      long address = write;
      entry = replaces ? step(tree) : entry;
      passed++;
      takeWrite();
      if (address != 0) {
        return address;
      }
    }
    long address = entry;
    entry = step(tree);
    return address;
  }

  /** Returns the number of sorted writes that the walk has passed. */
  public int passed() {
    return passed;
  }

  private long step(TreeWalk walk) {
    return reverse ? walk.previous() : walk.next();
  }

  private int front(int run) {
    return reverse ? highs[run] - 1 : lows[run];
  }

  /** Takes the newest write of the next key, and finds its place. */
  private void takeWrite() {
    List<KeyRun> runs = view.get().runs(table);
    KeyRun first = null;
    int at = 0;
    for (int i = 0; i < lows.length; i++) {
      if (lows[i] < highs[i]
          && (first == null || (reverse ? -1 : 1) * runs.get(i).compare(front(i), first, at) < 0)) {
        first = runs.get(i);
        at = front(i);
      }
    }
    if (first == null) {
      place = -1;
      return;
    }
    for (int i = 0; i < lows.length; i++) {
      if (lows[i] < highs[i] && runs.get(i).compare(front(i), first, at) == 0) {
        lows[i] += reverse ? 0 : 1;
        highs[i] -= reverse ? 1 : 0;
      }
    }
    write = first.isRemoval(at) ? 0 : first.address(at);
    probe.seek(first.keyArray(), first.keyStart(at), first.keyEnd(at));
    replaces = probe.isAt(first.keyArray(), first.keyStart(at), first.keyEnd(at));
    place = replaces ? probe.next() : step(probe);
  }
}
