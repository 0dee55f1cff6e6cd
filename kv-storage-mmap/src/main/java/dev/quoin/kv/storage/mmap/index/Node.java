package dev.quoin.kv.storage.mmap.index;

/** An immutable node of the ordered index, a copy-on-write B+-tree. */
public abstract class Node {
  /** Returns the number of entries in this subtree. */
  public abstract long entries();

  /** Returns the approximate memory usage of this subtree, in bytes. */
  public abstract long bytes();
}
