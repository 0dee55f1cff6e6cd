package dev.quoin.kv.core.operation;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The number and size of entries by the index of their version, in bounded memory. Buckets start
 * one index wide, and double in width whenever too many are in use. Not thread-safe.
 */
final class AgeHistogram {
  private static final int MAX_BUCKETS = 4096;

  private Map<Long, Bucket> buckets = new HashMap<>();
  private int shift;

  private static final class Bucket {
    long entries;
    long bytes;
  }

  void add(long index, long bytes) {
    add(index >>> shift, 1, bytes);
    while (buckets.size() > MAX_BUCKETS) {
      Map<Long, Bucket> narrow = buckets;
      buckets = new HashMap<>();
      shift++;
      narrow.forEach((number, bucket) -> add(number >>> 1, bucket.entries, bucket.bytes));
    }
  }

  private void add(long number, long entries, long bytes) {
    Bucket bucket = buckets.computeIfAbsent(number, absent -> new Bucket());
    bucket.entries += entries;
    bucket.bytes += bytes;
  }

  /** Selects the fewest old entries that amount to both {@code entries} and {@code bytes}. */
  Oldest oldest(long entries, long bytes) {
    Oldest oldest = new Oldest(Math.max(0, entries), Math.max(0, bytes));
    for (Map.Entry<Long, Bucket> each : new TreeMap<>(buckets).entrySet()) {
      Bucket bucket = each.getValue();
      oldest.lastBucket = each.getKey();
      if (bucket.entries >= oldest.entries && bucket.bytes >= oldest.bytes) {
        break;
      }
      oldest.entries -= bucket.entries;
      oldest.bytes -= bucket.bytes;
    }
    return oldest;
  }

  /** All entries before one bucket, and a part of that bucket. */
  final class Oldest {
    private long lastBucket;

    // What is still to be taken from the last bucket.
    private long entries;
    private long bytes;

    private Oldest(long entries, long bytes) {
      this.entries = entries;
      this.bytes = bytes;
    }

    /** Returns whether an entry belongs to the selection. Call it once for each entry. */
    boolean take(long index, long size) {
      long bucket = index >>> shift;
      if (bucket != lastBucket || (entries <= 0 && bytes <= 0)) {
        return bucket < lastBucket;
      }
      entries--;
      bytes -= size;
      return true;
    }
  }
}
