package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.cluster.shard.state.ContentPages.Position;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the tombstones that a {@link LastWriteWinsStore} may purge, in passes over all its cells.
 * An index of tombstones would make every delete take memory, which a full replica lacks. A pass
 * begins only if it can find something. Not thread-safe.
 */
final class TombstoneSearch {
  private final ContentPages pages;

  /** A lower bound on the times of the tombstones that the current pass will not visit. */
  private long oldest;

  /** Where the current pass continues, or null between passes. */
  private @Nullable Position position;

  TombstoneSearch(ContentPages pages) {
    this.pages = pages;
  }

  /** Records that the store has a tombstone with this hybrid time. */
  void add(long time) {
    oldest = Math.min(oldest, time);
  }

  /** Returns whether {@link #next} would read cells. */
  boolean hasWork(long before) {
    return position != null || oldest < before;
  }

  /**
   * Runs one step, and returns tombstones from before a hybrid time. The caller must purge them, or
   * {@link #add} them again.
   */
  List<Cell> next(long before, LateDeletions late) {
    if (position == null) {
      position = ContentPages.BEGIN;
      oldest = Long.MAX_VALUE;
    }
    List<Cell> found = new ArrayList<>();
    SweepStep step = new SweepStep();
    step.scan(
        pages,
        position,
        cell -> true,
        (cell, header) -> {
          if (Cell.isRemoval(header)
              && Cell.endOf(header) < before
              && !late.holds(Cell.endOf(header))) {
            found.add(cell);
          } else if (Cell.isRemoval(header)) {
            // A late deletion stays although it is older than the limit. Recording its own time
            // would start the next pass at once, so it counts as being at the limit.
            add(Math.max(before, Cell.endOf(header)));
          }
        });
    position = step.next();
    return found;
  }
}
