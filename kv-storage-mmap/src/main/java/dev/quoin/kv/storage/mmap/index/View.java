package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.storage.mmap.segment.Segment;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An immutable, ordered view of all tables after the first {@code position} writes, with the
 * segments that hold their records. Only a lease from {@code OpenViews} keeps those segments mapped
 * after compaction has retired them.
 */
public final class View {
  private final long position;
  private final Map<Integer, Node> roots;
  private final Keys keys;

  public View(long position, Map<Integer, Node> roots, @Nullable Segment[] segments) {
    this(position, roots, new Keys(segments));
  }

  public View(long position, Map<Integer, Node> roots, Keys keys) {
    this.position = position;
    this.roots = roots;
    this.keys = keys;
  }

  long position() {
    return position;
  }

  public Keys keys() {
    return keys;
  }

  public Node root(int table) {
    return roots.getOrDefault(table, Leaf.EMPTY);
  }

  public View withRoot(int table, @Nullable Node root) {
    Map<Integer, Node> more = new HashMap<>(roots);
    more.compute(table, (id, old) -> root);
    return new View(position, more, keys);
  }

  View withPosition(long newPosition) {
    return new View(newPosition, roots, keys);
  }

  public View withSegments(@Nullable Segment[] newSegments) {
    return new View(position, roots, newSegments);
  }

  long entries() {
    long entries = 0;
    for (Node root : roots.values()) {
      entries += root.entries();
    }
    return entries;
  }

  public long bytes() {
    long bytes = 0;
    for (Node root : roots.values()) {
      bytes += root.bytes();
    }
    return bytes;
  }

  /** Returns the memory that this view takes in addition to a newer one. */
  long bytesNotIn(View newer) {
    long bytes = 0;
    for (Map.Entry<Integer, Node> root : roots.entrySet()) {
      bytes += TreeDifference.bytes(root.getValue(), newer.root(root.getKey()));
    }
    return bytes;
  }
}
