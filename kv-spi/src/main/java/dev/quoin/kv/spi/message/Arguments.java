package dev.quoin.kv.spi.message;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.spi.routing.Names;
import java.time.Duration;

/**
 * Validates the names, keys, values and timeouts of calls. Clients and stores share these checks,
 * so that an invalid argument fails with the same message everywhere.
 */
public final class Arguments {
  private static final Duration MAX_DURATION = Duration.ofDays(36_500);
  private static final Duration MAX_SNAPSHOT_LIFETIME = Duration.ofHours(1);

  private Arguments() {}

  /** Throws INVALID_ARGUMENT unless {@code name} is a valid keyspace name. */
  public static void checkKeyspace(String name) {
    checkName("keyspace", name);
  }

  /**
   * Throws INVALID_ARGUMENT unless {@code name} is valid. Keyspaces, nodes and pools share one
   * syntax.
   *
   * @param what the kind of name, such as "node", for the message
   */
  public static void checkName(String what, String name) {
    Names.check(what, name);
  }

  /** Throws INVALID_ARGUMENT if a key is empty. */
  public static void checkKey(String keyspace, Bytes key) {
    if (key.isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "keyspace " + keyspace + ": empty key (expected: >= 1 byte)");
    }
  }

  /** Throws INVALID_ARGUMENT if a key is empty, or TOO_LARGE if it exceeds {@code limitBytes}. */
  public static void checkKey(String keyspace, Bytes key, int limitBytes) {
    checkKey(keyspace, key);
    int length = key.length();
    if (length > limitBytes) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "keyspace %s: key of %s bytes (expected: <= %s): %s; %s"
              .formatted(
                  keyspace,
                  length,
                  limitBytes,
                  key,
                  advice("key", length, SizeLimits.MAX.keyBytes())));
    }
  }

  /** Throws TOO_LARGE if a value exceeds {@code limitBytes}. */
  public static void checkValue(String keyspace, Bytes key, Bytes value, int limitBytes) {
    if (value.length() > limitBytes) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "keyspace %s, key %s: value of %s bytes (expected: <= %s); %s"
              .formatted(
                  keyspace,
                  key,
                  value.length(),
                  limitBytes,
                  advice("value", value.length(), SizeLimits.MAX.valueBytes())));
    }
  }

  private static String advice(String what, int length, int max) {
    return length > max
        ? "the highest %s-limit is %s bytes".formatted(what, max)
        : "raise the limit with 'kv keyspace limits' or Kv.raiseLimits, or set %s-limit for new keyspaces%s"
            .formatted(what, what.equals("key") ? " (not on lmdb)" : "");
  }

  /** Throws INVALID_ARGUMENT unless a keyspace with this name can have these limits. */
  public static void checkLimits(Request.RaiseLimits raise) {
    checkKeyspace(raise.name());
    checkLimit("key", raise.keyBytes(), SizeLimits.MAX.keyBytes());
    checkLimit("value", raise.valueBytes(), SizeLimits.MAX.valueBytes());
  }

  private static void checkLimit(String what, int bytes, int max) {
    if (bytes < 0 || bytes > max) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "%s limit: %s bytes (expected: 0 to %s)".formatted(what, bytes, max));
    }
  }

  /** Throws INVALID_ARGUMENT unless the timeout is positive. */
  public static void checkTimeout(Duration timeout) {
    if (timeout.isNegative() || timeout.isZero()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "timeout: " + timeout + " (expected: > 0)");
    }
  }

  /** Throws INVALID_ARGUMENT unless a snapshot has valid keyspaces and a valid lifetime. */
  public static void checkSnapshot(Request.OpenSnapshot open) {
    if (open.parts().isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "a snapshot needs at least one keyspace");
    }
    open.parts().forEach(part -> checkKeyspace(part.keyspace()));
    if (open.lifetimeMillis() < 1 || open.lifetimeMillis() > MAX_SNAPSHOT_LIFETIME.toMillis()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "lifetime of a snapshot: %s ms (expected: 1 ms to 1 hour)"
              .formatted(open.lifetimeMillis()));
    }
  }

  /** Converts a duration to nanoseconds, capped at 100 years so that deadlines do not overflow. */
  public static long nanos(Duration duration) {
    return (duration.compareTo(MAX_DURATION) < 0 ? duration : MAX_DURATION).toNanos();
  }
}
