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
  private final @Nullable Segment[] segments;
  private final Keys keys;

  public View(long position, Map<Integer, Node> roots, @Nullable Segment[] segments) {
    this.position = position;
    this.roots = roots;
    this.segments = segments;
    this.keys = new Keys(segments);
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
    return new View(position, more, segments);
  }

  View withPosition(long newPosition) {
    return new View(newPosition, roots, segments);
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
}
