package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.cluster.ClusterParts;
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
 * @param tombstoneGrace how long eventual replicas keep tombstones
 */
public record NodeLimits(
    long bytes,
    int snapshotEvery,
    SessionOptions sessions,
    @Nullable Duration clockSkew,
    Duration tombstoneGrace) {
  /** Limits so low that size triggers compaction and a briefly absent follower needs a snapshot. */
  public static final NodeLimits TIGHT = new NodeLimits(64 << 10, 100);

  public NodeLimits(long bytes, int snapshotEvery) {
    this(bytes, snapshotEvery, SessionOptions.defaults(), null);
  }

  public NodeLimits(
      long bytes, int snapshotEvery, SessionOptions sessions, @Nullable Duration clockSkew) {
    this(bytes, snapshotEvery, sessions, clockSkew, ClusterParts.DEFAULT_TOMBSTONE_GRACE);
  }

  /** Returns a copy with which eventual replicas purge their tombstones within half a minute. */
  public NodeLimits withShortGrace() {
    return new NodeLimits(bytes, snapshotEvery, sessions, clockSkew, Duration.ofSeconds(12));
  }

  public NodeLimits withClockSkew(Duration skew) {
    return new NodeLimits(bytes, snapshotEvery, sessions, skew, tombstoneGrace);
  }
}
