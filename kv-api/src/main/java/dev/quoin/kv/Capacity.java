package dev.quoin.kv;

/**
 * The size above which a keyspace evicts its oldest entries; see {@link Kv#setCapacity}. Both
 * limits apply, and {@link Long#MAX_VALUE} stands for no limit.
 *
 * @param entries the number of entries
 * @param bytes the total size of the keys and values
 */
public record Capacity(long entries, long bytes) {
  /** The capacity of an ordinary keyspace, which never evicts. */
  public static final Capacity UNLIMITED = new Capacity(Long.MAX_VALUE, Long.MAX_VALUE);

  /** Throws an IllegalArgumentException unless both limits are positive. */
  public Capacity {
    if (entries < 1) {
      throw new IllegalArgumentException("entries: " + entries + " (expected: >= 1)");
    }
    if (bytes < 1) {
      throw new IllegalArgumentException("bytes: " + bytes + " (expected: >= 1)");
    }
  }

  /** Returns a capacity that limits only the number of entries. */
  public static Capacity ofEntries(long entries) {
    return new Capacity(entries, Long.MAX_VALUE);
  }

  /** Returns a capacity that limits only the total size of the keys and values. */
  public static Capacity ofBytes(long bytes) {
    return new Capacity(Long.MAX_VALUE, bytes);
  }

  /** Returns whether this is {@link #UNLIMITED}. */
  public boolean isUnlimited() {
    return entries == Long.MAX_VALUE && bytes == Long.MAX_VALUE;
  }
}
