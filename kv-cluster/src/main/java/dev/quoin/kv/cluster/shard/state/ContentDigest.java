package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.routing.KeyHash;
import java.util.Arrays;

/**
 * The digest of a replica's entries, as one sum for each of {@link #BUCKETS} hash buckets. Replicas
 * with equal sums have equal entries. Tombstones are not counted, so each replica can purge them
 * independently. Thread-safe.
 */
public final class ContentDigest {
  /** The number of buckets into which keys are hashed. */
  public static final int BUCKETS = 4096;

  private final long[] sums = new long[BUCKETS];

  ContentDigest() {}

  /** Pending changes to the sums. Not thread-safe. */
  static final class Changes {
    private int[] buckets = new int[64];
    private long[] sums = new long[64];
    private int count;

    void add(long hash, long change) {
      if (count == buckets.length) {
        buckets = Arrays.copyOf(buckets, 2 * count);
        sums = Arrays.copyOf(sums, 2 * count);
      }
      buckets[count] = bucket(hash);
      sums[count++] = change;
    }

    void clear() {
      count = 0;
    }
  }

  /** Returns the hash of a key, which determines its bucket. */
  static long hash(int keyspace, Bytes key) {
    return mix(KeyHash.of(key) + keyspace);
  }

  static int bucket(long hash) {
    return (int) (hash >>> 52);
  }

  /** Returns a 64-bit fingerprint of one write of a key. */
  static long fingerprint(long hash, ValueHeader header, Bytes stored) {
    long content = (long) ValueHeader.checksum(stored) << 32 ^ header.ordinal();
    return mix(hash ^ mix(header.index() ^ content));
  }

  /** Shortens a fingerprint to 32 bits. Different salts produce different collisions. */
  static int salted(long fingerprint, long salt) {
    return (int) mix(fingerprint ^ salt);
  }

  /** The finalizer of SplitMix64. */
  private static long mix(long value) {
    long z = value + 0x9E3779B97F4A7C15L;
    z = (z ^ z >>> 30) * 0xBF58476D1CE4E5B9L;
    z = (z ^ z >>> 27) * 0x94D049BB133111EBL;
    return z ^ z >>> 31;
  }

  synchronized void add(long hash, long change) {
    sums[bucket(hash)] += change;
  }

  synchronized void add(Changes changes) {
    for (int i = 0; i < changes.count; i++) {
      sums[changes.buckets[i]] += changes.sums[i];
    }
  }

  /** Adds another digest, or subtracts it if {@code sign} is -1. */
  synchronized void add(ContentDigest other, int sign) {
    long[] others = other.sums();
    for (int i = 0; i < BUCKETS; i++) {
      sums[i] += sign * others[i];
    }
  }

  synchronized void clear() {
    Arrays.fill(sums, 0);
  }

  /** Returns a copy of the current sums. */
  public synchronized long[] sums() {
    return sums.clone();
  }

  /** Combines all sums into one hash. */
  public static long total(long[] sums) {
    long total = 0;
    for (long sum : sums) {
      total = mix(total + sum);
    }
    return total;
  }
}
