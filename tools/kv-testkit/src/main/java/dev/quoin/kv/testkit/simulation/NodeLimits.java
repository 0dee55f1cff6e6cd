package dev.quoin.kv.testkit.simulation;

import dev.quoin.kv.core.session.SessionOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The thresholds at which a simulated node compacts its logs, ends sessions and ignores its clock.
 *
 * @param bytes the size of the log that the node's groups share
 * @param snapshotEvery the number of commits between the snapshots of a group
 * @param clockSkew the maximum clock skew, within which the clocks then stay. If null, the nodes
 *     have the default, which their clocks often exceed
 */
record NodeLimits(
    long bytes, int snapshotEvery, SessionOptions sessions, @Nullable Duration clockSkew) {
  /** Limits so low that size triggers compaction and a briefly absent follower needs a snapshot. */
  static final NodeLimits TIGHT = new NodeLimits(64 << 10, 100);

  NodeLimits(long bytes, int snapshotEvery) {
    this(bytes, snapshotEvery, SessionOptions.defaults(), null);
  }

  NodeLimits withClockSkew(Duration skew) {
    return new NodeLimits(bytes, snapshotEvery, sessions, skew);
  }
}
