package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.storage.mmap.segment.Segment;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An immutable, ordered view of all tables with the segments that hold their records. The trees
 * have the first {@link #position} writes, and the {@link SortedWrites} have the rest up to {@link
 * #end}. Only a lease from {@code OpenViews} keeps those segments mapped after compaction has
 * retired them.
 */
public final class View {
  private final long position;
  private final Map<Integer, Node> roots;
  private final long bytes;
  private final Keys keys;
  private final @Nullable SortedWrites sorted;

  public View(long position, Map<Integer, Node> roots, @Nullable Segment[] segments) {
    this(position, roots, new Keys(segments));
  }

  public View(long position, Map<Integer, Node> roots, Keys keys) {
    this(position, roots, roots.values().stream().mapToLong(Node::bytes).sum(), keys, null);
  }

  private View(
      long position,
      Map<Integer, Node> roots,
      long bytes,
      Keys keys,
      @Nullable SortedWrites sorted) {
    this.position = position;
    this.roots = roots;
    this.bytes = bytes;
    this.keys = keys;
    this.sorted = sorted;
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
    Node old = root == null ? more.remove(table) : more.put(table, root);
    long growth = (root == null ? 0 : root.bytes()) - (old == null ? 0 : old.bytes());
    return new View(position, more, bytes + growth, keys, sorted);
  }

  View withPosition(long newPosition) {
    return new View(
        newPosition, roots, bytes, keys, sorted == null ? null : sorted.from(newPosition));
  }

  public View withSegments(@Nullable Segment[] newSegments) {
    return new View(position, roots, bytes, new Keys(newSegments), sorted);
  }

  /** Returns a view that also has the sorted writes from {@link #end} to {@code newEnd}. */
  View withSorted(long newEnd, Map<Integer, KeyRun> runs) {
    return new View(
        position,
        roots,
        bytes,
        keys,
        new SortedWrites(end(), newEnd, runs, sorted).balanced(position));
  }

  long end() {
    return sorted == null ? position : sorted.end();
  }

  /** Returns the sorted writes of a table, newest first. */
  List<KeyRun> runs(int table) {
    return sorted == null ? List.of() : sorted.runsOf(table);
  }

  long sortedBytes() {
    return sorted == null ? 0 : sorted.bytesNotIn(null);
  }

  /** Returns the address of a key's record, or 0 if the key is absent. */
  public long find(int table, byte[] key, int from, int to) {
    for (KeyRun run : runs(table)) {
      int i = run.lowerBound(Arrays.copyOfRange(key, from, to), 0, run.size());
      if (i < run.size() && run.compare(i, key, from, to) == 0) {
        return run.isRemoval(i) ? 0 : run.address(i);
      }
    }
    return TreeMerge.find(root(table), key, from, to, keys);
  }

  long entries() {
    long entries = 0;
    for (Node root : roots.values()) {
      entries += root.entries();
    }
    return entries;
  }

  public long bytes() {
    return bytes;
  }

  /** Returns the memory that this view takes in addition to a newer one. */
  long bytesNotIn(View newer) {
    long bytes = sorted == null ? 0 : sorted.bytesNotIn(newer.sorted);
    for (Map.Entry<Integer, Node> root : roots.entrySet()) {
      bytes += TreeDifference.bytes(root.getValue(), newer.root(root.getKey()));
    }
    return bytes;
  }
}
