package dev.quoin.kv.testkit.simulation;

import dev.quoin.kv.core.session.SessionOptions;

/**
 * The thresholds at which a simulated node compacts its logs and ends sessions.
 *
 * @param bytes the size of the log that the node's groups share
 * @param snapshotEvery the number of commits between the snapshots of a group
 */
record NodeLimits(long bytes, int snapshotEvery, SessionOptions sessions) {
  /** Limits so low that size triggers compaction and a briefly absent follower needs a snapshot. */
  static final NodeLimits TIGHT = new NodeLimits(64 << 10, 100);

  NodeLimits(long bytes, int snapshotEvery) {
    this(bytes, snapshotEvery, SessionOptions.defaults());
  }
}
