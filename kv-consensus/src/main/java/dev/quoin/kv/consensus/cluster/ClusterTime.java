package dev.quoin.kv.consensus.cluster;

/**
 * The time of a cluster, as one node sees it.
 *
 * @param millis the time of day that the majority agrees on, since 1970
 * @param skewMillis how far this node's system clock is ahead of that; negative if it is behind
 * @param leadMillis how far the latest hybrid time of any shard is ahead of that
 */
public record ClusterTime(long millis, long skewMillis, long leadMillis) {
  /** Returns about the latest hybrid time of any shard, in milliseconds since 1970. */
  public long latestMillis() {
    return millis + leadMillis;
  }
}
