package dev.quoin.kv.client;

import java.time.Duration;

/**
 * How gets, puts and deletes of many callers travel together. Those that come while others are
 * under way to the same node wait for them, and then go as one; each has its own answer. Pays where
 * many threads make small calls; a call that is alone is sent at once. Immutable.
 *
 * @param maxCalls how many travel together at most; 128 unless told otherwise
 * @param maxBytes how many bytes of keys and values travel together at most, and how large a call
 *     may be to travel with others; 256 KiB unless told otherwise
 * @param sends how many such sends to a node are under way at once before calls wait; 2 unless told
 *     otherwise
 * @param linger how long a call waits for company though nothing is under way; 0 unless told
 *     otherwise
 */
public record BatcherOptions(int maxCalls, int maxBytes, int sends, Duration linger) {
  private static final BatcherOptions DEFAULTS =
      new BatcherOptions(128, 256 << 10, 2, Duration.ZERO);

  /** Refuses what makes no sense: INVALID_ARGUMENT. */
  public BatcherOptions {
    Settings.atLeast("maxCalls", maxCalls, 1);
    Settings.atLeast("maxBytes", maxBytes, 1);
    Settings.atLeast("sends", sends, 1);
    Settings.atLeast("linger", linger.toNanos(), 0);
  }

  /** Returns what holds unless told otherwise. */
  public static BatcherOptions defaults() {
    return DEFAULTS;
  }

  /** Returns the same options with another number of sends under way. */
  public BatcherOptions sends(int inFlight) {
    return new BatcherOptions(maxCalls, maxBytes, inFlight, linger);
  }

  /** Returns the same options with a time that calls wait for company. */
  public BatcherOptions linger(Duration time) {
    return new BatcherOptions(maxCalls, maxBytes, sends, time);
  }
}
