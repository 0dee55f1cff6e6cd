package dev.quoin.kv.storage.mmap.index;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges a sorted run into a tree. Only the affected leaves and their ancestors are copied; all
 * other nodes are shared with the old tree, which is not modified.
 */
public final class TreeMerge {
  /** Adjacent leaves with at most this many entries in total are joined. */
  private static final int JOIN = Leaf.CAPACITY / 2;

  private final KeyRun run;
  private final Keys keys;
  private long replacedBytes;

  TreeMerge(KeyRun run, Keys keys) {
    this.run = run;
    this.keys = keys;
  }

  /** The nodes of one tree level, each with the separator that precedes it. */
  private static final class Row {
    final List<Node> nodes = new ArrayList<>();
    final List<byte[]> separators = new ArrayList<>();

    void add(byte[] separator, Node node) {
      separators.add(separator);
      nodes.add(node);
    }
  }

  /** Returns the root of a tree that results from applying the run to {@code root}. */
  public static Node merge(Node root, KeyRun run, Keys keys) {
    return run.size() == 0 ? root : new TreeMerge(run, keys).merge(root, 0, run.size());
  }

  /** Applies the run's entries in [from, to), of which there is at least one. */
  Node merge(Node root, int from, int to) {
    return buildRoot(mergeInto(root, new byte[0], from, to));
  }

  /** Returns the size of the leaves that this merge has replaced. */
  long replacedBytes() {
    return replacedBytes;
  }

  /** Builds a tree from leaves that are in key order. */
  public static Node build(List<Leaf> leaves, Keys keys) {
    Row row = new Row();
    Leaf before = null;
    for (Leaf leaf : leaves) {
      row.add(before == null ? new byte[0] : Leaf.separator(before, leaf, keys), leaf);
      before = leaf;
    }
    return buildRoot(row);
  }

  private static Node buildRoot(Row lowest) {
    Row row = lowest;
    while (row.nodes.size() > 1) {
      row = pack(row);
    }
    Node root = row.nodes.isEmpty() ? Leaf.EMPTY : row.nodes.get(0);
    while (root instanceof Inner inner && inner.children.length == 1) {
      root = inner.children[0];
    }
    return root;
  }

  private Row mergeInto(Node node, byte[] low, int from, int to) {
    return node instanceof Inner inner
        ? mergeInner(inner, low, from, to)
        : mergeLeaf((Leaf) node, low, from, to);
  }

  private Row mergeLeaf(Leaf leaf, byte[] low, int from, int to) {
    replacedBytes += leaf.bytes();
    Row row = new Row();
    Leaf before = null;
    for (Leaf fresh : new LeafMerge(run, keys).merge(leaf, from, to)) {
      row.add(before == null ? low : Leaf.separator(before, fresh, keys), fresh);
      before = fresh;
    }
    return row;
  }

  private Row mergeInner(Inner inner, byte[] low, int from, int to) {
    Row row = new Row();
    int next = from;
    for (int i = 0; i < inner.children.length; i++) {
      byte[] before = i == 0 ? low : inner.separators[i - 1];
      int end = i == inner.separators.length ? to : run.lowerBound(inner.separators[i], next, to);
      if (next == end) {
        append(row, before, inner.children[i]);
      } else {
        Row fresh = mergeInto(inner.children[i], before, next, end);
        for (int j = 0; j < fresh.nodes.size(); j++) {
          append(row, fresh.separators.get(j), fresh.nodes.get(j));
        }
      }
      next = end;
    }
    return pack(row);
  }

  /** Appends a node to a row, joining it with the previous node if both are small leaves. */
  private static void append(Row row, byte[] separator, Node node) {
    int last = row.nodes.size() - 1;
    if (last >= 0
        && node instanceof Leaf right
        && row.nodes.get(last) instanceof Leaf left
        && left.size() + right.size() <= JOIN) {
      row.nodes.set(last, join(left, right));
    } else {
      row.add(separator, node);
    }
  }

  private static Leaf join(Leaf left, Leaf right) {
    int shared =
        Keys.shared(left.prefix, 0, left.prefix.length, right.prefix, 0, right.prefix.length);
    long[] heads = concat(left.headsForPrefix(shared), right.headsForPrefix(shared));
    long[] addresses = concat(left.addresses, right.addresses);
    int keyLength = left.keyLength == right.keyLength ? left.keyLength : -1;
    return new Leaf(Arrays.copyOf(left.prefix, shared), heads, addresses, keyLength);
  }

  private static long[] concat(long[] a, long[] b) {
    long[] both = Arrays.copyOf(a, a.length + b.length);
    System.arraycopy(b, 0, both, a.length, b.length);
    return both;
  }

  /** Groups the nodes of a row under new inner nodes, and returns that parent level. */
  private static Row pack(Row row) {
    int count = row.nodes.size();
    int parts = Math.ceilDiv(count, Inner.FANOUT);
    Row above = new Row();
    for (int part = 0; part < parts; part++) {
      int from = (int) ((long) count * part / parts);
      int to = (int) ((long) count * (part + 1) / parts);
      Node[] children = row.nodes.subList(from, to).toArray(new Node[0]);
      byte[][] separators = row.separators.subList(from + 1, to).toArray(new byte[0][]);
      above.add(row.separators.get(from), new Inner(children, separators));
    }
    return above;
  }

  static Leaf leafOf(Node root, byte[] key, int from, int to) {
    Node node = root;
    while (node instanceof Inner inner) {
      node = inner.children[inner.childOf(key, from, to)];
    }
    return (Leaf) node;
  }

  /** Returns the address of a key's record, or 0 if the tree does not contain the key. */
  public static long find(@Nullable Node root, byte[] key, int from, int to, Keys keys) {
    return root == null ? 0 : leafOf(root, key, from, to).find(key, from, to, keys);
  }
}
