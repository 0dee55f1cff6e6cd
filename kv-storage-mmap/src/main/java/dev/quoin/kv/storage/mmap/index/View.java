package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.storage.mmap.segment.Segment;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An immutable, ordered view of all tables after the first {@code position} writes, with the
 * segments that hold their records. A view keeps those segments mapped even after compaction has
 * deleted their files.
 */
public final class View {
  private final long position;
  private final @Nullable Node[] roots;
  private final @Nullable Segment[] segments;
  private final Keys keys;

  public View(long position, @Nullable Node[] roots, @Nullable Segment[] segments) {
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
    Node root = table < roots.length ? roots[table] : null;
    return root == null ? Leaf.EMPTY : root;
  }

  public View withRoot(int table, @Nullable Node root) {
    @Nullable Node[] more = Arrays.copyOf(roots, Math.max(roots.length, table + 1));
    more[table] = root;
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
    for (Node root : roots) {
      entries += root == null ? 0 : root.entries();
    }
    return entries;
  }

  public long bytes() {
    long bytes = roots.length * 8L;
    for (Node root : roots) {
      bytes += root == null ? 0 : root.bytes();
    }
    return bytes;
  }
}
