package dev.quoin.kv;

/**
 * The longest key and value that a keyspace accepts; see {@link Kv#raiseLimits}.
 *
 * @param keyBytes the maximum length of a key
 * @param valueBytes the maximum length of a value
 */
public record SizeLimits(int keyBytes, int valueBytes) {
  /** The limits of a new keyspace, unless the store has other settings: 480 bytes and 1 MiB. */
  public static final SizeLimits DEFAULT = new SizeLimits(480, 1 << 20);

  /** The highest limits that a keyspace can have: 4 KiB and 16 MiB. */
  public static final SizeLimits MAX = new SizeLimits(4 << 10, 16 << 20);
}
