package dev.quoin.kv.core.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.core.entry.ValueHeader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Which write of a key was the last one, for up to two thousand keys that were written lately: so
 * that whoever writes them again need not read the engine. For one thread.
 */
final class RecentWrites {
  private static final int SLOTS = 2_048;

  /**
   * The last write of a key.
   *
   * @param rank see {@link Cell#rank}
   * @param weight what it adds to the digest
   * @param batch the number of the batch with which it went to the engine
   */
  record Last(
      int keyspace, Bytes key, long index, int ordinal, long rank, long weight, long batch) {
    /** Returns that of a write with this header, which is known to be whole. */
    static Last of(Cell cell, ValueHeader header, long weight, long batch) {
      long rank = Cell.rank(header, cell.stored());
      // A view of the key would keep the whole message alive that it came in.
      Bytes key = UnsafeBytes.wrap(cell.key().toByteArray());
      return new Last(cell.keyspace(), key, header.index(), header.ordinal(), rank, weight, batch);
    }

    boolean isOf(int otherKeyspace, Bytes otherKey) {
      return keyspace == otherKeyspace && key.equals(otherKey);
    }

    /**
     * Is negative if another write is later, and 0 for the same write; see {@link Cell#orNewer}.
     */
    int compareTo(ValueHeader other, Bytes stored) {
      int order = Long.compareUnsigned(index, other.index());
      order = order != 0 ? order : Integer.compareUnsigned(ordinal, other.ordinal());
      return order != 0 ? order : Long.compare(rank, Cell.rank(other, stored));
    }
  }

  private final @Nullable Last[] slots = new Last[SLOTS];

  /** Tell most other keys apart without a cache miss for their slot. */
  private final long[] hashes = new long[SLOTS];

  /** Those of the batch that is being made which had to give way: the engine has them not yet. */
  private final Map<Bytes, List<Last>> displaced = new HashMap<>();

  /** Returns the last write of a key, or null if it is not known here. */
  @Nullable Last find(long hash, int keyspace, Bytes key) {
    Last last = slots[slot(hash)];
    if (hashes[slot(hash)] == hash && last != null && last.isOf(keyspace, key)) {
      return last;
    }
    for (Last each : displaced.getOrDefault(key, List.of())) {
      if (each.isOf(keyspace, key)) {
        return each;
      }
    }
    return null;
  }

  void put(long hash, Last last) {
    Last before = slots[slot(hash)];
    if (before != null && before.batch == last.batch && !before.isOf(last.keyspace, last.key)) {
      List<Last> those = displaced.computeIfAbsent(before.key, none -> new ArrayList<>());
      those.removeIf(each -> each.keyspace == before.keyspace);
      those.add(before);
    }
    slots[slot(hash)] = last;
    hashes[slot(hash)] = hash;
  }

  /** Says that the engine has the batch. */
  void written() {
    displaced.clear();
  }

  private static int slot(long hash) {
    return (int) hash & (SLOTS - 1);
  }

  /** Forgets all, as what was written last may not be in the engine. */
  void clear() {
    Arrays.fill(slots, null);
    displaced.clear();
  }
}
