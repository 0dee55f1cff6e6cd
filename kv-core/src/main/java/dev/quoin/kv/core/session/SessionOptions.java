package dev.quoin.kv.core.session;

import java.time.Duration;

/**
 * The limits on sessions. Immutable.
 *
 * @param idle how long a session lives without a write; 1 hour by default
 * @param limit the maximum number of sessions; 65,536 by default
 */
public record SessionOptions(Duration idle, int limit) {
  private static final SessionOptions DEFAULTS = new SessionOptions(Duration.ofHours(1), 1 << 16);

  /** Throws an IllegalArgumentException unless both options are positive. */
  public SessionOptions {
    if (idle.isNegative() || idle.isZero()) {
      throw new IllegalArgumentException("idle: " + idle + " (expected: > 0)");
    }
    if (limit < 1) {
      throw new IllegalArgumentException("limit: " + limit + " (expected: >= 1)");
    }
  }

  /** Returns the default options. */
  public static SessionOptions defaults() {
    return DEFAULTS;
  }

  /** Returns a copy with the given idle timeout. */
  public SessionOptions idle(Duration other) {
    return new SessionOptions(other, limit);
  }

  /** Returns a copy with the given maximum number of sessions. */
  public SessionOptions limit(int other) {
    return new SessionOptions(idle, other);
  }
}
