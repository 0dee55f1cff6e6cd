package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.storage.mmap.segment.Address;
import dev.quoin.kv.storage.mmap.segment.KeyHash;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import dev.quoin.kv.storage.mmap.segment.Segment;
import java.util.Arrays;
import java.util.Map;

/**
 * A run of records of one table to merge into its tree. Records are added in write order and then
 * sorted by key, keeping only the last record of each key. Keys are copied to the heap, because
 * sorting reads each one many times.
 */
public final class KeyRun {
  /** For fewer records, a merge sort is faster than the passes of a radix sort. */
  private static final int MIN_RADIX_COUNT = 256;

  private byte[] keys;
  private int[] ends;
  private long[] addresses;
  private boolean[] removals;
  private int count;

  /** The eight bytes of each key that follow the prefix common to all. Used only for sorting. */
  private long[] heads = new long[0];

  public KeyRun() {
    this(64, 1024);
  }

  private KeyRun(int records, int keyBytes) {
    keys = new byte[keyBytes];
    ends = new int[records];
    addresses = new long[records];
    removals = new boolean[records];
  }

  public void add(Segment segment, int offset, long address) {
    if (count == ends.length) {
      int more = count * 2;
      ends = Arrays.copyOf(ends, more);
      addresses = Arrays.copyOf(addresses, more);
      removals = Arrays.copyOf(removals, more);
    }
    int start = count == 0 ? 0 : ends[count - 1];
    int length = RecordFormat.keyLength(segment.shapeAt(offset));
    if (start + length > keys.length) {
      keys = Arrays.copyOf(keys, Math.max(start + length, keys.length * 2));
    }
    ends[count] = start + segment.copyKey(offset, keys, start);
    addresses[count] = address;
    removals[count] = segment.isTombstone(offset);
    count++;
  }

  /**
   * Adds records from the {@link Delta} to the runs of their tables, and returns the size of their
   * keys.
   */
  static int gather(long[] addresses, Keys keys, long seed, Map<Integer, KeyRun> runs) {
    int keyBytes = 0;
    KeyRun run = null;
    int runTable = -1;
    // A loop of its own, so that the CPU can overlap its cache misses.
    int[] tables = new int[addresses.length];
    for (int i = 0; i < addresses.length; i++) {
      long address = addresses[i] & Address.MASK;
      tables[i] = RecordFormat.table(keys.segment(address).shapeAt(Address.offset(address)));
    }
    for (int i = 0; i < addresses.length; i++) {
      long address = addresses[i] & Address.MASK;
      int table = tables[i];
      if (run == null || table != runTable) {
        run = runs.computeIfAbsent(table, id -> new KeyRun());
        runTable = table;
      }
      int before = run.keyBytes();
      run.add(keys.segment(address), Address.offset(address), address);
      if (addresses[i] != address && addresses[i] != (address | run.lastCheck(table, seed))) {
        throw keys.segment(address)
            .damaged(Address.offset(address), "the record has changed since it was written");
      }
      keyBytes += run.keyBytes() - before;
    }
    return keyBytes;
  }

  /** Returns the {@link Delta#check} bits of the record that was added last. */
  private long lastCheck(int table, long seed) {
    int start = keyStart(count - 1);
    return Delta.check(
        table, KeyHash.of(keys, start, ends[count - 1] - start, seed), removals[count - 1]);
  }

  int keyBytes() {
    return count == 0 ? 0 : ends[count - 1];
  }

  /**
   * Sorts the records by key, and drops all but the last record of each key. No record may be added
   * afterwards.
   */
  public void sort() {
    int shared = sharedByAll();
    heads = new long[count];
    int[] order = new int[count];
    for (int i = 0; i < count; i++) {
      heads[i] = Keys.head(keys, keyStart(i) + shared, ends[i]);
      order[i] = i;
    }
    if (count < MIN_RADIX_COUNT) {
      mergeSort(order.clone(), order, 0, count);
    } else {
      order = sortedByHead(order);
      sortEqualHeads(order);
    }
    int kept = 0;
    for (int i = 0; i < count; i++) {
      if (i + 1 == count || compare(order[i], order[i + 1]) != 0) {
        order[kept++] = order[i];
      }
    }
    rearrange(order, kept);
    heads = new long[0];
  }

  /** Returns the records of two sorted runs as one, with the newer record of each key. */
  static KeyRun union(KeyRun older, KeyRun newer) {
    KeyRun both = new KeyRun(older.count + newer.count, older.keyBytes() + newer.keyBytes());
    int i = 0;
    int j = 0;
    while (i < older.count || j < newer.count) {
      int order = i == older.count ? 1 : j == newer.count ? -1 : older.compare(i, newer, j);
      if (order < 0) {
        both.append(older, i++);
      } else {
        both.append(newer, j++);
        i += order == 0 ? 1 : 0;
      }
    }
    return both;
  }

  private void append(KeyRun source, int i) {
    int length = source.keyEnd(i) - source.keyStart(i);
    System.arraycopy(source.keys, source.keyStart(i), keys, keyBytes(), length);
    ends[count] = keyBytes() + length;
    addresses[count] = source.addresses[i];
    removals[count++] = source.removals[i];
  }

  /** Returns the memory that a sorted run takes. */
  long bytes() {
    return keys.length + (Integer.BYTES + Long.BYTES + 1L) * ends.length;
  }

  /** Moves the records into the given order, so that the merge reads memory sequentially. */
  private void rearrange(int[] order, int kept) {
    byte[] sortedKeys = new byte[keyBytes()];
    int[] sortedEnds = new int[kept];
    long[] sortedAddresses = new long[kept];
    boolean[] sortedRemovals = new boolean[kept];
    int end = 0;
    for (int i = 0; i < kept; i++) {
      int record = order[i];
      int length = keyEnd(record) - keyStart(record);
      System.arraycopy(keys, keyStart(record), sortedKeys, end, length);
      end += length;
      sortedEnds[i] = end;
      sortedAddresses[i] = addresses[record];
      sortedRemovals[i] = removals[record];
    }
    keys = sortedKeys;
    ends = sortedEnds;
    addresses = sortedAddresses;
    removals = sortedRemovals;
    count = kept;
  }

  private int sharedByAll() {
    int shared = count == 0 ? 0 : ends[0];
    for (int i = 1; i < count && shared > 0; i++) {
      shared = Keys.shared(keys, 0, shared, keys, keyStart(i), ends[i]);
    }
    return shared;
  }

  /** A stable radix sort, which skips the bytes in which all heads agree. Reuses its argument. */
  private int[] sortedByHead(int[] order) {
    long differing = 0;
    for (int i = 1; i < count; i++) {
      differing |= heads[i] ^ heads[0];
    }
    int[] source = order;
    int[] target = new int[count];
    for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
      if (digit(differing, shift) != 0) {
        distribute(source, target, shift);
        int[] sorted = target;
        target = source;
        source = sorted;
      }
    }
    return source;
  }

  private void distribute(int[] source, int[] target, int shift) {
    int[] next = new int[(1 << Byte.SIZE) + 1];
    for (int i = 0; i < count; i++) {
      next[digit(heads[i], shift) + 1]++;
    }
    for (int i = 1; i < next.length; i++) {
      next[i] += next[i - 1];
    }
    for (int record : source) {
      target[next[digit(heads[record], shift)]++] = record;
    }
  }

  private static int digit(long head, int shift) {
    return (int) (head >>> shift) & 0xFF;
  }

  private void sortEqualHeads(int[] order) {
    int[] copy = order.clone();
    int from = 0;
    for (int to = 1; to <= count; to++) {
      if (to == count || heads[order[to]] != heads[order[from]]) {
        mergeSort(copy, order, from, to);
        from = to;
      }
    }
  }

  /** The sort is stable, so the newest of several records with the same key stays last. */
  private void mergeSort(int[] source, int[] target, int from, int to) {
    if (to - from < 12) {
      insertionSort(target, from, to);
      return;
    }
    int middle = (from + to) >>> 1;
    mergeSort(target, source, from, middle);
    mergeSort(target, source, middle, to);
    if (compare(source[middle - 1], source[middle]) <= 0) {
      System.arraycopy(source, from, target, from, to - from);
      return;
    }
    int left = from;
    int right = middle;
    for (int i = from; i < to; i++) {
      boolean takeLeft =
          right == to || (left < middle && compare(source[left], source[right]) <= 0);
      target[i] = takeLeft ? source[left++] : source[right++];
    }
  }

  private void insertionSort(int[] target, int from, int to) {
    for (int i = from + 1; i < to; i++) {
      int moved = target[i];
      int j = i;
      while (j > from && compare(target[j - 1], moved) > 0) {
        target[j] = target[j - 1];
        j--;
      }
      target[j] = moved;
    }
  }

  private int compare(int a, int b) {
    int byHead = Long.compareUnsigned(heads[a], heads[b]);
    return byHead != 0
        ? byHead
        : Arrays.compareUnsigned(keys, keyStart(a), ends[a], keys, keyStart(b), ends[b]);
  }

  /** Compares key {@code i} of this run with key {@code j} of another. */
  int compare(int i, KeyRun other, int j) {
    return compare(i, other.keys, other.keyStart(j), other.keyEnd(j));
  }

  int compare(int i, byte[] key, int from, int to) {
    int byHead =
        Long.compareUnsigned(Keys.head(keys, keyStart(i), keyEnd(i)), Keys.head(key, from, to));
    return byHead != 0
        ? byHead
        : Arrays.compareUnsigned(keys, keyStart(i), keyEnd(i), key, from, to);
  }

  /** Returns the number of distinct keys. Valid only after {@link #sort}. */
  int size() {
    return count;
  }

  byte[] keyArray() {
    return keys;
  }

  int keyStart(int i) {
    return i == 0 ? 0 : ends[i - 1];
  }

  int keyEnd(int i) {
    return ends[i];
  }

  long address(int i) {
    return addresses[i];
  }

  boolean isRemoval(int i) {
    return removals[i];
  }

  /** Returns the index of the first key in [from, to) that is at least {@code bound}. */
  int lowerBound(byte[] bound, int from, int to) {
    int low = from;
    int high = to;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Arrays.compareUnsigned(keys, keyStart(middle), keyEnd(middle), bound, 0, bound.length)
          < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Returns the length of the common prefix of {@code prefix} and the key at a sorted index. */
  int shared(int sorted, byte[] prefix) {
    return Keys.shared(prefix, 0, prefix.length, keys, keyStart(sorted), keyEnd(sorted));
  }
}
