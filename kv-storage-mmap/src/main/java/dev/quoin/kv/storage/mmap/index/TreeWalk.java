package dev.quoin.kv.storage.mmap.index;

import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A bidirectional iterator over a table's tree, positioned between two entries. Not thread-safe.
 *
 * <p>It keeps only its current leaf, and finds the next one by key in the view that its supplier
 * returns then. It therefore pins no version of the tree. If the tree changes, the walk still
 * returns every unchanged entry once.
 */
public final class TreeWalk {
  private final Supplier<View> views;
  private final int table;
  private Leaf leaf = Leaf.EMPTY;

  /** The separators around the leaf, or null at the ends of the tree. */
  private byte @Nullable [] low;

  private byte @Nullable [] high;

  /** The index in the current leaf of the entry that {@link #next} returns. */
  private int at;

  public TreeWalk(Supplier<View> views, int table) {
    this.views = views;
    this.table = table;
  }

  /** Moves before the first entry at or after {@code key}, or to the start if it is null. */
  public void seek(byte @Nullable [] key, int from, int to) {
    View view = views.get();
    descend(view, key, from, to, false);
    at = key == null ? 0 : leaf.lowerBound(key, from, to, view.keys());
  }

  /**
   * Returns the address of the entry before or after the position of a {@link #seek}, if the seek
   * relied on the key in its record, or else 0. A corrupt key that misleads a binary search always
   * ends up next to its result.
   */
  public long tiedNeighbour(boolean after, byte[] key, int from, int to) {
    int i = after ? at : at - 1;
    return i >= 0 && i < leaf.size() && leaf.isTied(i, key, from, to) ? leaf.addresses[i] : 0;
  }

  /** Returns whether the {@link #seek} of this key has found it. */
  boolean isAt(byte[] key, int from, int to) {
    return leaf.hasKeyAt(at, key, from, to, views.get().keys());
  }

  public void seekEnd() {
    descend(views.get(), null, 0, 0, true);
    at = leaf.size();
  }

  /** Advances and returns the address of the next entry, or 0 at the end. */
  public long next() {
    while (at >= leaf.size()) {
      if (!cross(high, false)) {
        return 0;
      }
    }
    return leaf.addresses[at++];
  }

  /** Moves back and returns the address of the previous entry, or 0 at the start. */
  public long previous() {
    while (at == 0) {
      if (!cross(low, true)) {
        return 0;
      }
    }
    return leaf.addresses[--at];
  }

  /** Returns the current leaf, and moves to the start of the next one if there is any. */
  Leaf takeLeaf() {
    Leaf taken = leaf;
    cross(high, false);
    return taken;
  }

  /** Moves to the other side of a separator. Returns false at the end of the tree. */
  private boolean cross(byte @Nullable [] separator, boolean backward) {
    if (separator == null) {
      return false;
    }
    View view = views.get();
    descend(view, separator, 0, separator.length, backward);
    if (Arrays.equals(separator, backward ? high : low)) {
      at = backward ? leaf.size() : 0;
    } else {
      at = leaf.lowerBound(separator, 0, separator.length, view.keys()); // leaves were joined
    }
    return true;
  }

  /**
   * Finds the leaf of a key, or of the keys just before it. A null key selects an end of the tree.
   */
  private void descend(View view, byte @Nullable [] key, int from, int to, boolean before) {
    low = null;
    high = null;
    Node node = view.root(table);
    while (node instanceof Inner inner) {
      int last = inner.separators.length;
      int child = key != null ? inner.childOf(key, from, to) : before ? last : 0;
      if (before && child > 0 && Arrays.equals(key, inner.separators[child - 1])) {
        child--;
      }
      low = child > 0 ? inner.separators[child - 1] : low;
      high = child < last ? inner.separators[child] : high;
      node = inner.children[child];
    }
    leaf = (Leaf) node;
  }
}
