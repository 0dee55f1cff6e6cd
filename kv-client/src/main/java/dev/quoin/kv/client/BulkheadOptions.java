package dev.quoin.kv.client;

/**
 * Limits on the number of concurrent calls of a client. Immutable.
 *
 * <p>By default, any number of calls may wait. An asynchronous call then fails with {@code
 * OVERLOADED} only while the unfinished calls hold half of the {@linkplain
 * dev.quoin.kv.spi.runtime.ProcessMemory memory budget}. Leases and watches go ahead of the queue,
 * and calls to shards without a leader have further slots. A call that has waited for half of its
 * timeout lets newer ones pass, so that lasting overload does not make every call late.
 *
 * <p>With any other options, only their two numbers count, except that the renewals of leases,
 * snapshots and near caches never wait. Before a call is rejected, calls to shards that have had no
 * leader for 500 ms fail with {@code UNAVAILABLE}, to make room for calls to other shards.
 *
 * <p>A queued write gives up in time for a response. It fails as {@code NOT_APPLIED} instead of
 * being sent in the last 500 ms of a 10 s timeout, where it could end in doubt.
 *
 * @param maxCalls the maximum number of calls in flight; 4,096 by default
 * @param maxWaiting how many further calls may wait for a free slot, a read until its deadline and
 *     a write until shortly before; calls beyond that fail immediately with {@code OVERLOADED};
 *     {@link Integer#MAX_VALUE} by default
 */
public record BulkheadOptions(int maxCalls, int maxWaiting) {
  private static final BulkheadOptions DEFAULTS = new BulkheadOptions(4096, Integer.MAX_VALUE);

  /**
   * Validates the options.
   *
   * @throws dev.quoin.kv.KvException {@code INVALID_ARGUMENT} if a value is out of range
   */
  public BulkheadOptions {
    Settings.atLeast("maxCalls", maxCalls, 1);
    Settings.atLeast("maxWaiting", maxWaiting, 0);
  }

  /** Returns the default options. */
  public static BulkheadOptions defaults() {
    return DEFAULTS;
  }
}
