package dev.quoin.kv.testkit.simulation;

import dev.quoin.kv.consensus.raft.loop.GroupOptions;

/**
 * When a simulated node cuts its logs.
 *
 * @param bytes the size of the log that the node's groups share
 * @param groups says after how many commits a group takes a snapshot
 */
record LogLimits(long bytes, GroupOptions groups) {
  /** So small that logs are cut by size, and a follower that was briefly away needs a snapshot. */
  static final LogLimits TIGHT =
      new LogLimits(64 << 10, GroupOptions.defaults().snapshotEvery(100));
}
