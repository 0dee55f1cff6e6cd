package dev.quoin.kv;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

/**
 * An immutable specification of when an entry expires. From that time on, every operation treats
 * the entry as absent; its disk space is reclaimed shortly afterwards. Time is measured by the
 * clock of the store (in a cluster, of the node that orders the write), not of the client.
 */
public sealed interface Expiry {
  /** The entry never expires. Any existing expiration time is cleared. */
  Expiry NEVER = new Never();

  /** The entry keeps its current expiration time. A newly created entry never expires. */
  Expiry KEPT = new Kept();

  /**
   * Returns an expiry at {@code time} after the write (a time to live).
   *
   * @throws IllegalArgumentException if {@code time} is zero or negative
   */
  static Expiry after(Duration time) {
    return new After(time);
  }

  /** Returns an expiry at the given instant. If it is in the past, the entry expires at once. */
  static Expiry at(Instant moment) {
    return new At(moment);
  }

  /** The type of {@link #NEVER}. */
  record Never() implements Expiry {}

  /** The type of {@link #KEPT}. */
  record Kept() implements Expiry {}

  /**
   * An expiry relative to the time of the write; see {@link #after}.
   *
   * @param time the time to live, which the store rounds up to whole milliseconds
   */
  record After(Duration time) implements Expiry {
    /** Creates an expiry, throwing {@link IllegalArgumentException} unless the time is positive. */
    public After {
      if (time.isNegative() || time.isZero()) {
        throw new IllegalArgumentException(
            "the time until expiry must be positive, but is " + time);
      }
    }

    /** Returns the time in milliseconds, rounded up and capped at {@code Long.MAX_VALUE}. */
    public long millis() {
      Duration rest = Duration.ofMillis(Long.MAX_VALUE);
      return time.compareTo(rest) >= 0 ? Long.MAX_VALUE : time.plusNanos(999_999).toMillis();
    }
  }

  /**
   * An expiry at a fixed instant; see {@link #at}.
   *
   * @param moment the expiration time, which the store rounds down to whole milliseconds
   */
  record At(Instant moment) implements Expiry {
    /** Creates an expiry, throwing {@link NullPointerException} if the instant is null. */
    public At {
      Objects.requireNonNull(moment, "moment");
    }

    /** Returns the instant in milliseconds since the epoch, clamped to the range of a long. */
    public long epochMillis() {
      if (moment.compareTo(Instant.ofEpochMilli(Long.MAX_VALUE)) >= 0) {
        return Long.MAX_VALUE;
      }
      return moment.compareTo(Instant.ofEpochMilli(Long.MIN_VALUE)) <= 0
          ? Long.MIN_VALUE
          : moment.toEpochMilli();
    }
  }
}
