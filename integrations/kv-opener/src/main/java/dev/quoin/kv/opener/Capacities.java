package dev.quoin.kv.opener;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.Units;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses the settings of a cache's capacity, and finds capacities where none belongs. */
public final class Capacities {
  private static final String NONE = "none";

  private Capacities() {}

  /**
   * Returns the capacity that the settings {@code max-entries} and {@code max-bytes} select, or
   * null if neither is set. A blank value counts as not set.
   *
   * @param prefix what precedes those names, for error messages
   * @param defaults supplies the limit that is not set
   * @throws IllegalArgumentException if a value is malformed or not positive
   */
  public static @Nullable Capacity parse(
      String prefix, @Nullable String entries, @Nullable String bytes, Capacity defaults) {
    String count = Objects.requireNonNullElse(entries, "").strip();
    String size = Objects.requireNonNullElse(bytes, "").strip();
    if (count.isEmpty() && size.isEmpty()) {
      return null;
    }
    return new Capacity(
        count.isEmpty() ? defaults.entries() : entries(prefix, count),
        size.isEmpty() ? defaults.bytes() : bytes(prefix, size));
  }

  /**
   * Returns whether a keyspace is known to evict entries. If a store that has capacities cannot
   * answer, logs a warning and returns false.
   */
  public static boolean isBounded(Kv kv, String keyspace) {
    try {
      return !kv.capacity(keyspace).isUnlimited();
    } catch (KvException e) {
      if (!e.isUnsupportedOperation()) {
        System.getLogger(Capacities.class.getName())
            .log(
                System.Logger.Level.WARNING,
                "Cannot check that the keyspace %s has no capacity: %s"
                    .formatted(keyspace, e.getMessage()));
      }
      return false;
    }
  }

  /** Returns whether a later attempt to read or set a capacity may succeed. */
  public static boolean isTransient(KvException failure) {
    boolean isFailedHandshake =
        failure.code() == ErrorCode.UNSUPPORTED && !failure.isUnsupportedOperation();
    return isFailedHandshake
        || Set.of(ErrorCode.UNAVAILABLE, ErrorCode.DEADLINE_EXCEEDED, ErrorCode.OVERLOADED)
            .contains(failure.code());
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
