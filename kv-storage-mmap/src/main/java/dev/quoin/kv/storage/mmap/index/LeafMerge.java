package dev.quoin.kv.storage.mmap.index;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Merges part of a {@link KeyRun} into one leaf, producing zero or more new leaves. */
final class LeafMerge {
  /** Target number of entries per leaf after a split, which leaves room for inserts. */
  static final int FILL = 192;

  /** The prefix is extended when all heads share at least this many leading bytes. */
  private static final int MIN_PREFIX_GAIN = 4;

  private final KeyRun run;
  private final Keys keys;

  private byte[] prefix = new byte[0];
  private long[] heads = new long[0];
  private long[] addresses = new long[0];
  private int keyLength;
  private int size;

  LeafMerge(KeyRun run, Keys keys) {
    this.run = run;
    this.keys = keys;
  }

  /** Merges the run's entries in [from, to) with {@code leaf}, and returns the resulting leaves. */
  List<Leaf> merge(Leaf leaf, int from, int to) {
    start(leaf, from, to);
    long[] old = leaf.headsForPrefix(prefix.length);
    int leafIndex = 0;
    boolean fresh = leaf.size() == 0;
    for (int i = from; i < to; i++) {
      int keyStart = run.keyStart(i);
      int length = run.keyEnd(i) - keyStart;
      long head = Keys.head(run.keyArray(), keyStart + prefix.length, keyStart + length);
      int smaller = firstNotBelow(old, leafIndex, head);
      copy(old, leaf, leafIndex, smaller);
      leafIndex = smaller;
      int order = -1;
      while (leafIndex < leaf.size() && (order = compare(leaf, old, leafIndex, head, i)) < 0) {
        add(old[leafIndex], leaf.addresses[leafIndex]);
        leafIndex++;
      }
      if (leafIndex < leaf.size() && order == 0) {
        leafIndex++;
      }
      if (!run.isRemoval(i)) {
        add(head, run.address(i));
        keyLength = fresh || keyLength == length ? length : -1;
        fresh = false;
      }
    }
    copy(old, leaf, leafIndex, leaf.size());
    return split(leaf);
  }

  private static int firstNotBelow(long[] heads, int from, long head) {
    int at = from;
    while (at < heads.length && Long.compareUnsigned(heads[at], head) < 0) {
      at++;
    }
    return at;
  }

  /** Keeps the leaf's entries in [from, to), whose heads for the new prefix are in {@code old}. */
  private void copy(long[] old, Leaf leaf, int from, int to) {
    System.arraycopy(old, from, heads, size, to - from);
    System.arraycopy(leaf.addresses, from, addresses, size, to - from);
    size += to - from;
  }

  private void start(Leaf leaf, int from, int to) {
    int shared =
        leaf.size() > 0
            ? Math.min(run.shared(from, leaf.prefix), run.shared(to - 1, leaf.prefix))
            : Keys.shared(
                run.keyArray(),
                run.keyStart(from),
                run.keyEnd(from),
                run.keyArray(),
                run.keyStart(to - 1),
                run.keyEnd(to - 1));
    int keyStart = run.keyStart(from);
    prefix = Arrays.copyOfRange(run.keyArray(), keyStart, keyStart + shared);
    keyLength = leaf.keyLength;
    heads = new long[leaf.size() + to - from];
    addresses = new long[heads.length];
    size = 0;
  }

  private int compare(Leaf leaf, long[] old, int leafIndex, long head, int runIndex) {
    int order = Long.compareUnsigned(old[leafIndex], head);
    if (order != 0) {
      return order;
    }
    int length = run.keyEnd(runIndex) - run.keyStart(runIndex);
    if (leaf.isDecidedByHead(length) && leaf.keyLength <= prefix.length + 8) {
      return 0;
    }
    long address = leaf.addresses[leafIndex];
    int start = run.keyStart(runIndex);
    order = keys.compare(address, run.keyArray(), start, length);
    if (order <= 0) {
      return order;
    }
    // A corrupt key must not end the search, because the entries after it would get out of order.
    byte[] key = keys.key(address);
    return Arrays.compareUnsigned(key, 0, key.length, run.keyArray(), start, start + length);
  }

  private void add(long head, long address) {
    heads[size] = head;
    addresses[size] = address;
    size++;
  }

  private List<Leaf> split(Leaf old) {
    List<Leaf> leaves = new ArrayList<>();
    int parts = size <= Leaf.CAPACITY ? Math.min(size, 1) : Math.ceilDiv(size, FILL);
    for (int part = 0; part < parts; part++) {
      int from = (int) ((long) size * part / parts);
      int to = (int) ((long) size * (part + 1) / parts);
      leaves.add(leaf(old, from, to));
    }
    return leaves;
  }

  private Leaf leaf(Leaf old, int from, int to) {
    int shared = Long.numberOfLeadingZeros(heads[from] ^ heads[to - 1]) / 8;
    if (shared >= MIN_PREFIX_GAIN) {
      Leaf shifted = shifted(from, to);
      if (shifted != null) {
        return shifted;
      }
    }
    if (to - from == heads.length) {
      return new Leaf(prefix, heads, addresses, keyLength);
    }
    // Overwrites change no head, and sharing the heads halves the cost of an old version.
    boolean hasOldHeads = Arrays.equals(heads, from, to, old.heads, 0, old.heads.length);
    return new Leaf(
        prefix,
        hasOldHeads ? old.heads : Arrays.copyOfRange(heads, from, to),
        Arrays.copyOfRange(addresses, from, to),
        keyLength);
  }

  /** Returns a leaf with a longer prefix, or null if the prefix cannot be extended. */
  private @Nullable Leaf shifted(int from, int to) {
    byte[] first = key(from);
    byte[] last = key(to - 1);
    int longer =
        to - from == 1
            ? Math.max(prefix.length, first.length - 8)
            : Keys.shared(first, 0, first.length, last, 0, last.length);
    if (longer <= prefix.length) {
      return null;
    }
    long[] further = new long[to - from];
    for (int i = from; i < to; i++) {
      byte[] key = key(i);
      if (key.length < longer) {
        return null;
      }
      further[i - from] = Keys.head(key, longer, key.length);
    }
    return new Leaf(
        Arrays.copyOf(first, longer), further, Arrays.copyOfRange(addresses, from, to), keyLength);
  }

  /** Returns a key, reading its segment only if the prefix and head do not contain all of it. */
  private byte[] key(int i) {
    if (keyLength < prefix.length || keyLength > prefix.length + Long.BYTES) {
      return keys.key(addresses[i]);
    }
    return Arrays.copyOf(
        ByteBuffer.allocate(prefix.length + Long.BYTES).put(prefix).putLong(heads[i]).array(),
        keyLength);
  }
}
