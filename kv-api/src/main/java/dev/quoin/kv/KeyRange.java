package dev.quoin.kv;

import org.jspecify.annotations.Nullable;

/**
 * A half-open range of keys, in the order of {@link Bytes#compareTo}.
 *
 * @param from the inclusive lower bound, or {@code null} for no lower bound
 * @param to the exclusive upper bound, or {@code null} for no upper bound
 */
public record KeyRange(@Nullable Bytes from, @Nullable Bytes to) {
  private static final KeyRange ALL = new KeyRange(null, null);

  /** Returns the range of all keys. */
  public static KeyRange all() {
    return ALL;
  }

  /** Returns the range from {@code from} (inclusive) to {@code to} (exclusive). */
  public static KeyRange of(Bytes from, Bytes to) {
    return new KeyRange(from, to);
  }

  /** Returns the range of keys that start with {@code prefix}. */
  public static KeyRange prefix(Bytes prefix) {
    return prefix.isEmpty() ? ALL : new KeyRange(prefix, prefix.afterPrefix());
  }

  /** Returns the range of keys greater than or equal to {@code from}. */
  public static KeyRange atLeast(Bytes from) {
    return new KeyRange(from, null);
  }

  /** Returns the range of keys less than {@code to}. */
  public static KeyRange lessThan(Bytes to) {
    return new KeyRange(null, to);
  }

  /** Returns the range that contains only {@code key}. */
  public static KeyRange single(Bytes key) {
    return new KeyRange(key, after(key));
  }

  /** Returns the smallest key greater than {@code key}, which is the key plus a zero byte. */
  public static Bytes after(Bytes key) {
    byte[] next = new byte[key.length() + 1];
    key.copyTo(next, 0);
    return UnsafeBytes.wrap(next);
  }

  /** Returns whether this range contains {@code key}. */
  public boolean contains(Bytes key) {
    return (from == null || key.compareTo(from) >= 0) && (to == null || key.compareTo(to) < 0);
  }

  /** Returns whether this range can contain no key, as when its bounds are equal or reversed. */
  public boolean isEmpty() {
    return to != null && (to.isEmpty() || (from != null && from.compareTo(to) >= 0));
  }
}
