package dev.quoin.kv.cluster.shard.state;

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
 * A cache of the last write of about 2,000 recently written keys, so that writing them again needs
 * no engine read. Not thread-safe.
 */
final class RecentWrites {
  private static final int SLOTS = 2_048;

  /**
   * The last write of a key.
   *
   * @param rank see {@link Cell#rank}
   * @param weight its contribution to the digest
   * @param batch the number of the engine batch that contains it
   */
  record LastWrite(
      int keyspace, Bytes key, long index, int ordinal, long rank, long weight, long batch) {
    /** Returns the record for a cell whose header has been verified. */
    static LastWrite of(Cell cell, ValueHeader header, long weight, long batch) {
      long rank = Cell.rank(header, cell.stored());
      // Copy the key, because a view would keep its whole network message in memory.
      Bytes key = UnsafeBytes.wrap(cell.key().toByteArray());
      return new LastWrite(
          cell.keyspace(), key, header.index(), header.ordinal(), rank, weight, batch);
    }

    boolean isOf(int otherKeyspace, Bytes otherKey) {
      return keyspace == otherKeyspace && key.equals(otherKey);
    }

    /** Compares as {@link Cell#orNewer} does: negative if the other write is newer, 0 if equal. */
    int compareTo(ValueHeader other, Bytes stored) {
      int order = Long.compareUnsigned(index, other.index());
      order = order != 0 ? order : Integer.compareUnsigned(ordinal, other.ordinal());
      return order != 0 ? order : Long.compare(rank, Cell.rank(other, stored));
    }
  }

  private final @Nullable LastWrite[] slots = new LastWrite[SLOTS];

  /** The hash of each slot's key, which rules out most other keys without a CPU cache miss. */
  private final long[] hashes = new long[SLOTS];

  /** Writes of the current batch that lost their slot and are not yet in the engine. */
  private final Map<Bytes, List<LastWrite>> displaced = new HashMap<>();

  /** Returns the last write of a key, or null if it is not cached. */
  @Nullable LastWrite find(long hash, int keyspace, Bytes key) {
    LastWrite last = slots[slot(hash)];
    if (hashes[slot(hash)] == hash && last != null && last.isOf(keyspace, key)) {
      return last;
    }
    for (LastWrite each : displaced.getOrDefault(key, List.of())) {
      if (each.isOf(keyspace, key)) {
        return each;
      }
    }
    return null;
  }

  void put(long hash, LastWrite last) {
    LastWrite before = slots[slot(hash)];
    if (before != null && before.batch == last.batch && !before.isOf(last.keyspace, last.key)) {
      List<LastWrite> sameKey = displaced.computeIfAbsent(before.key, none -> new ArrayList<>());
      sameKey.removeIf(each -> each.keyspace == before.keyspace);
      sameKey.add(before);
    }
    slots[slot(hash)] = last;
    hashes[slot(hash)] = hash;
  }

  /** Called after the current batch was written. */
  void written() {
    displaced.clear();
  }

  private static int slot(long hash) {
    return (int) hash & (SLOTS - 1);
  }

  /** Clears the cache, when it may no longer match the engine. */
  void clear() {
    Arrays.fill(slots, null);
    displaced.clear();
  }
}
