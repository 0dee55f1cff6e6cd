package dev.quoin.kv.core.entry;

import dev.quoin.kv.Expiry;
import java.time.Duration;

/**
 * How a command says when an entry expires, in one number: {@link ValueHeader#NEVER}; the
 * millisecond since 1970 if it is positive; so many milliseconds after the write if it is negative;
 * or {@link #KEPT}. Whoever orders the write makes a moment of it, so that all replicas have the
 * same.
 */
public final class Lifespan {
  /** The entry keeps the expiry it has. */
  public static final long KEPT = Long.MIN_VALUE;

  private static final Duration LONGEST = Duration.ofDays(365_000);

  private Lifespan() {}

  /** Returns the number for an expiry. */
  public static long of(Expiry expiry) {
    if (expiry instanceof Expiry.After after) {
      Duration time = after.time().compareTo(LONGEST) < 0 ? after.time() : LONGEST;
      return -time.plusNanos(999_999).toMillis();
    } else if (expiry instanceof Expiry.At at) {
      long most = LONGEST.toMillis();
      return at.moment().getEpochSecond() > most / 1_000
          ? most
          : at.moment().getEpochSecond() <= 0 ? 1 : Math.max(1, at.moment().toEpochMilli());
    }
    return expiry instanceof Expiry.Kept ? KEPT : ValueHeader.NEVER;
  }

  /** Returns whether a write with this lifespan adds a record to the expiry index. */
  public static boolean isIndexed(long lifespan) {
    return lifespan != ValueHeader.NEVER && lifespan != KEPT;
  }

  /** Returns the moment that a number stands for, of a write in the millisecond {@code now}. */
  static long resolve(long lifespan, long now, long current) {
    return lifespan == KEPT ? current : lifespan < 0 ? now - lifespan : lifespan;
  }
}
