package dev.quoin.kv.cluster;

import dev.quoin.kv.spi.internal.Internal;

/**
 * The time of a cluster, as seen from one node.
 *
 * @param millis the wall-clock time that the majority agrees on, in epoch milliseconds
 * @param skewMillis how far this node's system clock is ahead of {@code millis}; negative if it is
 *     behind
 * @param leadMillis how far the latest hybrid time of any shard is ahead of {@code millis}
 * @param maxSpreadMillis how far apart two clocks can be while the cluster accepts both
 */
@Internal
public record ClusterTime(long millis, long skewMillis, long leadMillis, long maxSpreadMillis) {
  /** Returns the approximate latest hybrid time of any shard, in epoch milliseconds. */
  public long latestMillis() {
    return millis + leadMillis;
  }
}
