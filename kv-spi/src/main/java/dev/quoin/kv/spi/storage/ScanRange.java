package dev.quoin.kv.spi.storage;

import dev.quoin.kv.KeyRange;

/**
 * The range and direction of a {@link Cursor}.
 *
 * @param keys the keys to visit. The bounds may be empty, inverted or longer than any key.
 * @param reverse whether to visit them in descending order
 * @param keysOnly whether to skip reading values, leaving {@link Cursor#value} empty
 */
public record ScanRange(KeyRange keys, boolean reverse, boolean keysOnly) {
  /** Returns an ascending scan of all keys. */
  public static ScanRange all() {
    return forward(KeyRange.all());
  }

  /** Returns an ascending scan of {@code keys}. */
  public static ScanRange forward(KeyRange keys) {
    return new ScanRange(keys, false, false);
  }

  /** Returns a descending scan of {@code keys}. */
  public static ScanRange reverse(KeyRange keys) {
    return new ScanRange(keys, true, false);
  }

  /** Returns a keys-only copy of this scan. */
  public ScanRange withoutValues() {
    return new ScanRange(keys, reverse, true);
  }
}
