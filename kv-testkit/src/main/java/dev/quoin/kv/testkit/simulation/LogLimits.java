package dev.quoin.kv.testkit.simulation;

import dev.quoin.kv.consensus.raft.loop.GroupOptions;

/**
 * The thresholds at which a simulated node compacts its logs.
 *
 * @param bytes the size of the log that the node's groups share
 * @param groups sets the number of commits between the snapshots of a group
 */
record LogLimits(long bytes, GroupOptions groups) {
  /** Limits so low that size triggers compaction and a briefly absent follower needs a snapshot. */
  static final LogLimits TIGHT =
      new LogLimits(64 << 10, GroupOptions.defaults().snapshotEvery(100));

  /** A small log with the default Raft options, so that requests carry up to 250 entries. */
  static final LogLimits FULL_REQUESTS = new LogLimits(64 << 10, GroupOptions.defaults());

  /** Returns the limits for a seed. Two of five seeds have requests of the default size. */
  static LogLimits of(long seed) {
    return Math.floorMod(seed, 5) < 2 ? FULL_REQUESTS : TIGHT;
  }
}
