package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.storage.mmap.segment.Address;
import dev.quoin.kv.storage.mmap.segment.WriteLock;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The entries that a {@link HashIndex} had at one moment, without a copy of the index.
 *
 * <p>They are the index's current entries for covered records, plus the covered entries that
 * writers have removed since. The snapshot keeps those until it has written their partition.
 */
final class HashSnapshot {
  private final HashIndex index;
  private final Coverage coverage;
  private final int[] counts;

  // Guarded by the write lock.
  private long[] @Nullable [] removed = new long[0][];
  private int[] removedCounts = new int[0];
  private int written;

  /** Creates a snapshot of the entries. Requires the write lock, and no unsettled overwrites. */
  HashSnapshot(HashIndex index, Coverage coverage) {
    this.index = index;
    this.coverage = coverage;
    this.counts = index.counts();
  }

  /** Keeps an entry that a writer is removing or replacing. Never throws. */
  void keep(int partition, long entry) {
    if (partition < written || !coverage.covers(entry & Address.MASK)) {
      return;
    }
    try {
      if (removed.length == 0) {
        removedCounts = new int[counts.length];
        removed = new long[counts.length][];
      }
      int count = removedCounts[partition];
      long[] kept = removed[partition];
      if (kept == null || count == kept.length) {
        kept = kept == null ? new long[8] : Arrays.copyOf(kept, 2 * count);
        removed[partition] = kept;
      }
      kept[count] = entry;
      removedCounts[partition]++;
    } catch (OutOfMemoryError e) {
      // The write is already in the log and must not fail. The save fails for the missing entry.
    }
  }

  /**
   * Writes the counts and the entries, holding the lock only to copy one partition at a time.
   * Returns false if entries are missing, as they are after the table was dropped.
   */
  boolean writeTo(BlockWriter out, WriteLock lock) throws IOException {
    for (int count : counts) {
      out.putLong(count);
    }
    long[] buffer = new long[0];
    for (int p = 0; p < counts.length; p++) {
      if (counts[p] == 0) {
        continue;
      }
      int size;
      lock.lock();
      try {
        long[] slots = index.slotsAt(p);
        long[] kept = removed.length == 0 ? null : removed[p];
        size = slots.length + (kept == null ? 0 : removedCounts[p]);
        buffer = buffer.length < size ? new long[size + size / 4] : buffer;
        System.arraycopy(slots, 0, buffer, 0, slots.length);
        if (kept != null) {
          System.arraycopy(kept, 0, buffer, slots.length, removedCounts[p]);
          removed[p] = null;
        }
        written = p + 1;
      } finally {
        lock.unlock();
      }
      size = coverage.retain(buffer, HashIndex.pack(buffer, size));
      if (size > counts[p]) {
        size = distinct(buffer, size); // an entry displaced by a hash collision has returned
      }
      if (size != counts[p]) {
        return false;
      }
      out.putLongs(buffer, size);
    }
    return true;
  }

  private static int distinct(long[] entries, int size) {
    long[] distinct = Arrays.stream(entries, 0, size).distinct().toArray();
    System.arraycopy(distinct, 0, entries, 0, distinct.length);
    return distinct.length;
  }
}
