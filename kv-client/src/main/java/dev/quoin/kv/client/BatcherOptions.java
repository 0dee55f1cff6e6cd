package dev.quoin.kv.client;

import java.time.Duration;

/**
 * Options for batching the gets, puts and deletes of concurrent callers. Immutable.
 *
 * <p>Once {@code sends} batches are in flight to a node, further calls to that node are queued and
 * then sent as one request. Each call still gets its own result. Batching helps when many threads
 * make small calls. With the default {@code linger}, it does not delay a call to an idle node.
 *
 * @param maxCalls the maximum number of calls in a batch; 128 by default
 * @param maxBytes the maximum total size of the keys and values in a batch; a larger call is sent
 *     by itself; 256 KiB by default
 * @param sends the maximum number of batches in flight to one node; 2 by default
 * @param linger how long to wait for more calls before sending a batch that is not full; zero by
 *     default
 */
public record BatcherOptions(int maxCalls, int maxBytes, int sends, Duration linger) {
  private static final BatcherOptions DEFAULTS =
      new BatcherOptions(128, 256 << 10, 2, Duration.ZERO);

  /**
   * Validates the options.
   *
   * @throws dev.quoin.kv.KvException {@code INVALID_ARGUMENT} if a value is out of range
   */
  public BatcherOptions {
    Settings.atLeast("maxCalls", maxCalls, 1);
    Settings.atLeast("maxBytes", maxBytes, 1);
    Settings.atLeast("sends", sends, 1);
    Settings.atLeast("linger", linger.toNanos(), 0);
  }

  /** Returns the default options. */
  public static BatcherOptions defaults() {
    return DEFAULTS;
  }

  /** Returns a copy with the given maximum number of batches in flight to one node. */
  public BatcherOptions sends(int inFlight) {
    return new BatcherOptions(maxCalls, maxBytes, inFlight, linger);
  }

  /** Returns a copy with the given time to wait for more calls before sending a batch. */
  public BatcherOptions linger(Duration time) {
    return new BatcherOptions(maxCalls, maxBytes, sends, time);
  }
}
