package dev.quoin.kv;

import org.jspecify.annotations.Nullable;

/**
 * An immutable description of a range scan: its keys, direction, limit and page size. Methods that
 * change a property return a new scan, so calls can be chained: {@code
 * Scan.prefix(utf8("user:")).reversed().limit(10)}. Run a scan with {@link Keyspace#scan} or a
 * {@link ScanIterator}.
 */
public final class Scan {
  /** The default page size: 1 MiB of keys and values. */
  public static final int DEFAULT_PAGE_BYTES = 1 << 20;

  private static final int UNSET = 0;

  private static final Scan ALL =
      new Scan(KeyRange.all(), false, Long.MAX_VALUE, UNSET, false, ReadOptions.DEFAULT);

  private final KeyRange range;
  private final boolean reverse;
  private final long limit;
  private final int pageBytes;
  private final boolean keysOnly;
  private final ReadOptions readOptions;

  private Scan(
      KeyRange range,
      boolean reverse,
      long limit,
      int pageBytes,
      boolean keysOnly,
      ReadOptions readOptions) {
    this.range = range;
    this.reverse = reverse;
    this.limit = limit;
    this.pageBytes = pageBytes;
    this.keysOnly = keysOnly;
    this.readOptions = readOptions;
  }

  /** Returns an ascending scan of all keys. */
  public static Scan all() {
    return ALL;
  }

  /** Returns an ascending scan of the keys in {@code range}. */
  public static Scan range(KeyRange range) {
    return ALL.within(range);
  }

  /** Returns an ascending scan of the keys that start with {@code prefix}. */
  public static Scan prefix(Bytes prefix) {
    return ALL.within(KeyRange.prefix(prefix));
  }

  /** Returns a copy of this scan with its range replaced. */
  public Scan within(KeyRange newRange) {
    return new Scan(newRange, reverse, limit, pageBytes, keysOnly, readOptions);
  }

  /** Returns a copy of this scan that runs in the opposite direction. */
  public Scan reversed() {
    return new Scan(range, !reverse, limit, pageBytes, keysOnly, readOptions);
  }

  /**
   * Returns a copy of this scan that reads at most the given number of entries across all pages.
   *
   * @throws IllegalArgumentException if {@code entries} is negative
   */
  public Scan limit(long entries) {
    if (entries < 0) {
      throw new IllegalArgumentException("limit: " + entries + " (expected: >= 0)");
    }
    return new Scan(range, reverse, entries, pageBytes, keysOnly, readOptions);
  }

  /**
   * Returns a copy of this scan with pages of about the given size, counting keys and values. A
   * page may be smaller, so a scan is complete only when {@link Page#next} is null. An entry larger
   * than the page size is still returned whole.
   *
   * <p>If a scan has neither a page size nor a {@linkplain #limit(long) limit}, a stream that may
   * end early begins with a page of 4 KiB, and its pages grow to {@link #DEFAULT_PAGE_BYTES}.
   *
   * @throws IllegalArgumentException if {@code bytes} is not positive
   */
  public Scan pageBytes(int bytes) {
    if (bytes <= 0) {
      throw new IllegalArgumentException("pageBytes: " + bytes + " (expected: > 0)");
    }
    return new Scan(range, reverse, limit, bytes, keysOnly, readOptions);
  }

  /** Returns a copy of this scan that omits values, so every {@link Entry#value} is empty. */
  public Scan keysOnly() {
    return new Scan(range, reverse, limit, pageBytes, true, readOptions);
  }

  /** Returns a copy of this scan with the given read options. */
  public Scan with(ReadOptions options) {
    return new Scan(range, reverse, limit, pageBytes, keysOnly, options);
  }

  /** Returns the range of keys to scan. */
  public KeyRange range() {
    return range;
  }

  /** Returns whether the scan runs in descending key order. */
  public boolean isReverse() {
    return reverse;
  }

  /** Returns the maximum number of entries, or {@code Long.MAX_VALUE} if there is no limit. */
  public long limit() {
    return limit;
  }

  /** Returns the approximate page size, in bytes of keys and values. */
  public int pageBytes() {
    return pageBytes == UNSET ? DEFAULT_PAGE_BYTES : pageBytes;
  }

  /** Returns whether the caller has said how much to read, by a page size or a limit. */
  boolean hasSize() {
    return pageBytes != UNSET || limit != Long.MAX_VALUE;
  }

  /** Returns whether values are omitted. */
  public boolean isKeysOnly() {
    return keysOnly;
  }

  /** Returns the read options. */
  public ReadOptions readOptions() {
    return readOptions;
  }

  /**
   * Returns the remainder of this scan after a page of {@code count} entries whose final key is
   * {@code last}, or {@code null} if the limit is reached. This method is for implementations of
   * the API; applications use {@link Page#next}.
   */
  public @Nullable Scan after(Bytes last, long count) {
    long left = limit == Long.MAX_VALUE ? limit : limit - count;
    if (left <= 0) {
      return null;
    }
    KeyRange rest =
        reverse ? new KeyRange(range.from(), last) : new KeyRange(KeyRange.after(last), range.to());
    return new Scan(rest, reverse, left, pageBytes, keysOnly, readOptions);
  }

  @Override
  public String toString() {
    return "Scan[" + range + (reverse ? " reversed" : "") + ", limit " + limit + "]";
  }
}
