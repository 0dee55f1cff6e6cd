package dev.quoin.kv.core.entry;

import dev.quoin.kv.Expiry;
import java.time.Duration;
import java.time.Instant;

/**
 * Encodes the expiry of a write as one number: {@link ValueHeader#NEVER}, {@link #KEPT}, an
 * absolute time in milliseconds since 1970 if positive, or a time to live in milliseconds if
 * negative. A time to live is resolved against the write's timestamp, so all replicas agree.
 */
public final class Lifespan {
  /** Keeps the entry's current expiry. */
  public static final long KEPT = Long.MIN_VALUE;

  /** Must never be lowered: a logged batch with a larger lifespan would no longer decode. */
  private static final Duration MAX_DURATION = Duration.ofDays(365_000);

  private Lifespan() {}

  public static long of(Expiry expiry) {
    return switch (expiry) {
      case Expiry.Never _ -> ValueHeader.NEVER;
      case Expiry.Kept _ -> KEPT;
      case Expiry.After after -> {
        Duration time = after.time().compareTo(MAX_DURATION) < 0 ? after.time() : MAX_DURATION;
        yield -time.plusNanos(999_999).toMillis();
      }
      case Expiry.At at -> {
        long maxMillis = MAX_DURATION.toMillis();
        yield at.moment().getEpochSecond() > maxMillis / 1_000
            ? maxMillis
            : at.moment().getEpochSecond() <= 0 ? 1 : Math.max(1, at.moment().toEpochMilli());
      }
    };
  }

  /** Returns the expiry that {@link #of} encodes as the given lifespan. */
  public static Expiry toExpiry(long lifespan) {
    if (lifespan == ValueHeader.NEVER) {
      return Expiry.NEVER;
    } else if (lifespan == KEPT) {
      return Expiry.KEPT;
    }
    return lifespan < 0
        ? Expiry.after(Duration.ofMillis(-lifespan))
        : Expiry.at(Instant.ofEpochMilli(lifespan));
  }

  /** Returns whether a write with this lifespan adds a record to the expiry index. */
  public static boolean isIndexed(long lifespan) {
    return lifespan != ValueHeader.NEVER && lifespan != KEPT;
  }

  /** Returns the absolute expiry for a write at {@code now}, given the entry's current expiry. */
  static long resolve(long lifespan, long now, long current) {
    return lifespan == KEPT ? current : lifespan < 0 ? now - lifespan : lifespan;
  }
}
