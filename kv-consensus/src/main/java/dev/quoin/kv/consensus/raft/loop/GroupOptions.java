package dev.quoin.kv.consensus.raft.loop;

import io.microraft.RaftConfig;

/**
 * The Raft settings of a group, which must be the same on all replicas. Immutable.
 *
 * @param snapshotEvery the number of commits between log compactions; 10,000 by default. The log
 *     keeps up to five times as many entries while a follower fetches a snapshot
 * @param maxPending the maximum number of uncommitted entries; 1,000 by default
 * @param maxPerRequest the maximum number of entries per AppendEntries request; 250 by default.
 *     Must be below a tenth of {@code snapshotEvery}, or followers get snapshots instead of entries
 */
public record GroupOptions(int snapshotEvery, int maxPending, int maxPerRequest) {
  /** The factor by which the log may outgrow {@code snapshotEvery} during a snapshot transfer. */
  private static final int CAPACITY_FACTOR = 5;

  private static final GroupOptions DEFAULTS = new GroupOptions(10_000, 1_000, 250);

  /** Throws IllegalArgumentException if a value is out of range. */
  public GroupOptions {
    if (maxPending < 1) {
      throw new IllegalArgumentException("maxPending: " + maxPending + " (expected: >= 1)");
    }
    if (maxPerRequest < 1 || maxPerRequest >= snapshotEvery / 10) {
      throw new IllegalArgumentException(
          "maxPerRequest: %s (expected: >= 1 and < snapshotEvery / 10 = %s)"
              .formatted(maxPerRequest, snapshotEvery / 10));
    }
  }

  public static GroupOptions defaults() {
    return DEFAULTS;
  }

  /** Returns a copy with the given snapshot interval and a request size that fits it. */
  public GroupOptions snapshotEvery(int commits) {
    int perRequest = Math.max(1, Math.min(DEFAULTS.maxPerRequest, commits / 10 - 1));
    return new GroupOptions(commits, maxPending, perRequest);
  }

  /** Returns MicroRaft's configuration. Durations are in Raft time; see {@link RaftClock}. */
  RaftConfig toConfig() {
    return RaftConfig.newBuilder()
        .setLeaderHeartbeatPeriodSecs(1)
        .setLeaderHeartbeatTimeoutSecs(5)
        .setLeaderElectionTimeoutMillis(2_000)
        .setCommitCountToTakeSnapshot(CAPACITY_FACTOR * snapshotEvery)
        .setMaxPendingLogEntryCount(maxPending)
        .setAppendEntriesRequestBatchSize(maxPerRequest)
        // Snapshot chunks are only meaningful on the node that took the snapshot.
        .setTransferSnapshotsFromFollowersEnabled(false)
        .setRaftNodeReportPublishPeriodSecs(60)
        .build();
  }
}
