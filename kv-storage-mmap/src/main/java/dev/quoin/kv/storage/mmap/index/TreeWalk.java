package dev.quoin.kv.storage.mmap.index;

import org.jspecify.annotations.Nullable;

/** A bidirectional iterator over a tree, positioned between two entries. Not thread-safe. */
public final class TreeWalk {
  private static final int MAX_HEIGHT = 16;

  private final Node root;
  private final Keys keys;
  private final Inner[] path = new Inner[MAX_HEIGHT];
  private final int[] child = new int[MAX_HEIGHT];
  private int depth;
  private Leaf leaf = Leaf.EMPTY;

  /** The index in the current leaf of the entry that {@link #next} returns. */
  private int at;

  public TreeWalk(Node root, Keys keys) {
    this.root = root;
    this.keys = keys;
  }

  /** Moves before the first entry at or after {@code key}, or to the start if it is null. */
  public void seek(byte @Nullable [] key, int from, int to) {
    depth = 0;
    Node node = root;
    while (node instanceof Inner inner) {
      int next = key == null ? 0 : inner.childOf(key, from, to);
      node = descend(inner, next);
    }
    leaf = (Leaf) node;
    at = key == null ? 0 : leaf.lowerBound(key, from, to, keys);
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

  public void seekEnd() {
    depth = 0;
    Node node = root;
    while (node instanceof Inner inner) {
      node = descend(inner, inner.children.length - 1);
    }
    leaf = (Leaf) node;
    at = leaf.size();
  }

  /** Advances and returns the address of the next entry, or 0 at the end. */
  public long next() {
    while (at >= leaf.size()) {
      if (!step(1)) {
        return 0;
      }
      at = 0;
    }
    return leaf.addresses[at++];
  }

  /** Moves back and returns the address of the previous entry, or 0 at the start. */
  public long previous() {
    while (at == 0) {
      if (!step(-1)) {
        return 0;
      }
      at = leaf.size();
    }
    return leaf.addresses[--at];
  }

  private boolean step(int by) {
    int level = depth - 1;
    while (level >= 0
        && (child[level] + by < 0 || child[level] + by >= path[level].children.length)) {
      level--;
    }
    if (level < 0) {
      return false;
    }
    depth = level;
    Node node = descend(path[level], child[level] + by);
    while (node instanceof Inner inner) {
      node = descend(inner, by > 0 ? 0 : inner.children.length - 1);
    }
    leaf = (Leaf) node;
    return true;
  }

  private Node descend(Inner inner, int next) {
    path[depth] = inner;
    child[depth] = next;
    depth++;
    return inner.children[next];
  }
}
