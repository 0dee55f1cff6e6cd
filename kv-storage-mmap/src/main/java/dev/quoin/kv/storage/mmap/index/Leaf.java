package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.storage.mmap.segment.Address;
import java.util.Arrays;

/**
 * A B+-tree leaf with up to {@value #CAPACITY} entries in key order. It stores the common prefix of
 * its keys once and, per entry, the next 8 bytes of the key (the head) and the record's address. A
 * full key is read from its segment only when two heads are equal.
 */
public final class Leaf extends Node {
  static final int CAPACITY = 256;

  public static final Leaf EMPTY = new Leaf(new byte[0], new long[0], new long[0], -1);

  final byte[] prefix;
  final long[] heads;
  final long[] addresses;

  /** The length shared by all keys, or -1 if the lengths differ or are unknown. */
  final int keyLength;

  Leaf(byte[] prefix, long[] heads, long[] addresses, int keyLength) {
    this.prefix = prefix;
    this.heads = heads;
    this.addresses = addresses;
    this.keyLength = keyLength;
  }

  int size() {
    return addresses.length;
  }

  @Override
  public long entries() {
    return addresses.length;
  }

  @Override
  public long bytes() {
    return 88 + prefix.length + addresses.length * 16L;
  }

  /** Returns a leaf with only the entries for covered records. This leaf is unusable afterwards. */
  Leaf retaining(Coverage coverage) {
    int kept = 0;
    for (int i = 0; i < size(); i++) {
      if (coverage.covers(addresses[i])) {
        heads[kept] = heads[i];
        addresses[kept++] = addresses[i];
      }
    }
    return kept == size()
        ? this
        : new Leaf(prefix, Arrays.copyOf(heads, kept), Arrays.copyOf(addresses, kept), keyLength);
  }

  /** Returns whether, for a key of the given length, equal heads imply equal keys. */
  boolean isDecidedByHead(int otherLength) {
    return otherLength == keyLength && keyLength <= prefix.length + 8;
  }

  /** Returns the index of the first entry whose key is greater than or equal to {@code key}. */
  int lowerBound(byte[] key, int from, int to, Keys keys) {
    int shared = Keys.shared(prefix, 0, prefix.length, key, from, to);
    if (shared < prefix.length) {
      boolean before = from + shared == to || (key[from + shared] & 0xFF) < (prefix[shared] & 0xFF);
      return before ? 0 : size();
    }
    long head = Keys.head(key, from + shared, to);
    int low = 0;
    int high = size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      int order = Long.compareUnsigned(heads[middle], head);
      if (order == 0 && !isDecidedByHead(to - from)) {
        order = keys.compare(addresses[middle], key, from, to - from);
      }
      if (order < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Returns the address of the entry with this key, or 0 if there is none. */
  long find(byte[] key, int from, int to, Keys keys) {
    int at = lowerBound(key, from, to, keys);
    if (at < size() && keys.compare(addresses[at], key, from, to - from) == 0) {
      return addresses[at];
    }
    checkNeighbours(at, key, from, to, keys);
    return 0;
  }

  /**
   * Like {@link #find} at the key's {@link #lowerBound}, but reads no record if the heads decide.
   */
  boolean hasKeyAt(int at, byte[] key, int from, int to, Keys keys) {
    if (Keys.shared(prefix, 0, prefix.length, key, from, to) < prefix.length) {
      return false;
    }
    return isDecidedByHead(to - from)
        ? at < size() && heads[at] == Keys.head(key, from + prefix.length, to)
        : find(key, from, to, keys) != 0;
  }

  /** Verifies adjacent records with the same head, so that a corrupt key does not appear absent. */
  private void checkNeighbours(int at, byte[] key, int from, int to, Keys keys) {
    long head = Keys.head(key, Math.min(from + prefix.length, to), to);
    for (int i = Math.max(0, at - 1); i <= at && i < size(); i++) {
      if (heads[i] == head) {
        keys.segment(addresses[i]).read(Address.offset(addresses[i]));
      }
    }
  }

  /** Returns whether comparing entry {@code i} with a key needs the entry's record. */
  boolean isTied(int i, byte[] key, int from, int to) {
    return !isDecidedByHead(to - from)
        && heads[i] == Keys.head(key, Math.min(from + prefix.length, to), to);
  }

  /** Returns the heads recomputed for a prefix shortened to {@code shorter} bytes. */
  long[] headsForPrefix(int shorter) {
    int cut = prefix.length - shorter;
    if (cut == 0) {
      return heads;
    }
    long[] shifted = new long[heads.length];
    long front = Keys.head(prefix, shorter, prefix.length);
    for (int i = 0; i < shifted.length; i++) {
      shifted[i] = cut >= 8 ? front : front | (heads[i] >>> (8 * cut));
    }
    return shifted;
  }

  /**
   * Returns the shortest byte string that is greater than the last key of {@code left} and at most
   * the first key of {@code right}. Reads the full keys only if their prefixes and heads do not
   * distinguish them.
   */
  static byte[] separator(Leaf left, Leaf right, Keys keys) {
    byte[] last = left.knownPrefix(left.size() - 1);
    byte[] first = right.knownPrefix(0);
    int at = Arrays.mismatch(last, first);
    if (at < 0 || at >= Math.min(last.length, first.length)) {
      last = keys.checkedKey(left.addresses[left.size() - 1]);
      first = keys.checkedKey(right.addresses[0]);
      at = Arrays.mismatch(last, first);
    }
    return Arrays.copyOf(first, at + 1);
  }

  /** Returns the prefix and the head of an entry: the start of its key, padded with zeros. */
  byte[] knownPrefix(int i) {
    byte[] knownPrefix = Arrays.copyOf(prefix, prefix.length + 8);
    for (int b = 0; b < 8; b++) {
      knownPrefix[prefix.length + b] = (byte) (heads[i] >>> (56 - 8 * b));
    }
    return knownPrefix;
  }
}
