package dev.quoin.kv.client;

import java.time.Duration;

/**
 * Options for batching the gets, puts and deletes of concurrent callers. Immutable.
 *
 * <p>These options replace the {@linkplain KvClientBuilder#batching automatic batching} of a
 * client. Once {@code sends} requests are in flight to a shard, further gets wait for a response,
 * for at most 50 ms, and then go as one read. Unconditional puts and deletes likewise go as one
 * write, in nodes that support it. Each call keeps its own result, error and metrics. A call may
 * fail up to a sixty-fourth of its timeout early, because a batch has one deadline. With the
 * default {@code linger}, a call to an idle shard is sent at once. Traced calls and calls to
 * eventual pools are not batched.
 *
 * <p>Without these options, the client of a cluster applies the same rules once more than 64 gets,
 * or 64 unconditional puts and deletes, are in flight to one shard of a keyspace.
 *
 * <p>If a key is forbidden or too large, only its own call fails. A key that a transaction has
 * locked delays the other gets of its batch, but does not fail them: after half of their timeout,
 * the client sends them separately.
 *
 * <p>Batching saves CPU time on a standalone node too, but the reads of a batch wait for each other
 * if the disk is slow.
 *
 * @param maxCalls the maximum number of calls in a batch; 1 turns batching off; 512 by default
 * @param maxBytes the maximum total size of the keys and values in a batch; a larger call is sent
 *     by itself; 256 KiB by default
 * @param sends the number of requests in flight at which calls wait, for each shard, keyspace and
 *     kind of call. All waiting calls are sent when fewer are in flight; 1 by default
 * @param linger how long to wait for more calls before sending a batch that is not full; zero by
 *     default
 */
public record BatcherOptions(int maxCalls, int maxBytes, int sends, Duration linger) {
  private static final BatcherOptions DEFAULTS =
      new BatcherOptions(512, 256 << 10, 1, Duration.ZERO);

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

  /** Returns options with which every call is sent by itself. */
  public static BatcherOptions never() {
    return new BatcherOptions(1, DEFAULTS.maxBytes, DEFAULTS.sends, Duration.ZERO);
  }

  /** Returns a copy with the given number of requests in flight at which calls wait. */
  public BatcherOptions sends(int inFlight) {
    return new BatcherOptions(maxCalls, maxBytes, inFlight, linger);
  }

  /** Returns a copy with the given time to wait for more calls before sending a batch. */
  public BatcherOptions linger(Duration time) {
    return new BatcherOptions(maxCalls, maxBytes, sends, time);
  }
}
