package dev.quoin.kv.opener;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.spi.internal.Units;
import org.jspecify.annotations.Nullable;

/** Parses the settings of a cache's capacity. */
public final class Capacities {
  private static final String NONE = "none";

  private Capacities() {}

  /**
   * Returns the capacity that the settings {@code max-entries} and {@code max-bytes} select, or
   * null if neither is set.
   *
   * @param prefix what precedes those names, for error messages
   * @param defaults supplies the limit that is not set
   * @throws IllegalArgumentException if a value is malformed or not positive
   */
  public static @Nullable Capacity parse(
      String prefix, @Nullable String entries, @Nullable String bytes, Capacity defaults) {
    if (entries == null && bytes == null) {
      return null;
    }
    return new Capacity(
        entries == null ? defaults.entries() : entries(prefix, entries.strip()),
        bytes == null ? defaults.bytes() : bytes(prefix, bytes.strip()));
  }

  private static long entries(String prefix, String text) {
    if (text.equalsIgnoreCase(NONE)) {
      return Long.MAX_VALUE;
    } else if (!text.matches("[1-9]\\d{0,17}")) {
      throw new IllegalArgumentException(
          "%smax-entries: %s (expected: a positive integer, or none)".formatted(prefix, text));
    }
    return Long.parseLong(text);
  }

  private static long bytes(String prefix, String text) {
    Long bytes = text.equalsIgnoreCase(NONE) ? Long.valueOf(Long.MAX_VALUE) : Units.bytes(text);
    if (bytes == null || bytes < 1) {
      throw new IllegalArgumentException(
          "%smax-bytes: %s (expected: a positive size such as 500MiB, or none)"
              .formatted(prefix, text));
    }
    return bytes;
  }
}
