package dev.quoin.kv.consensus.raft.loop;

import io.microraft.RaftConfig;

/**
 * How a group is run; the same on all its replicas. Immutable; read as {@code
 * GroupOptions.usual().snapshotEvery(1_000)}.
 *
 * @param snapshotEvery after how many commits the log is cut; 10,000 unless told otherwise. Up to
 *     five times as many are kept while a replica takes the state of another one over
 * @param mostPending how many entries may wait to be committed; 1,000 unless told otherwise
 * @param mostPerRequest how many entries a request carries; 250 unless told otherwise, and less
 *     than a tenth of {@code snapshotEvery}, so that a follower is not sent a snapshot instead of
 *     entries
 */
public record GroupOptions(int snapshotEvery, int mostPending, int mostPerRequest) {
  /**
   * How many times as much log there is room for, while a replica takes the state over: then it is
   * not cut.
   */
  private static final int ROOM = 5;

  private static final GroupOptions USUAL = new GroupOptions(10_000, 1_000, 250);

  /** Refuses what makes no sense with an IllegalArgumentException. */
  public GroupOptions {
    if (mostPending < 1) {
      throw new IllegalArgumentException("mostPending: " + mostPending + " (expected: >= 1)");
    }
    if (mostPerRequest < 1 || mostPerRequest >= snapshotEvery / 10) {
      throw new IllegalArgumentException(
          "mostPerRequest: %s (expected: >= 1 and < snapshotEvery / 10 = %s)"
              .formatted(mostPerRequest, snapshotEvery / 10));
    }
  }

  /** Returns the options of a group of which nothing special is known. */
  public static GroupOptions usual() {
    return USUAL;
  }

  /** Returns the same options with another distance between snapshots, and requests to match. */
  public GroupOptions snapshotEvery(int commits) {
    int fitting = Math.max(1, Math.min(USUAL.mostPerRequest, commits / 10 - 1));
    return new GroupOptions(commits, mostPending, fitting);
  }

  /** Returns the same options with another bound for what waits to be committed. */
  public GroupOptions mostPending(int entries) {
    return new GroupOptions(snapshotEvery, entries, mostPerRequest);
  }

  /**
   * Returns whether a snapshot may be taken at an index. MicroRaft takes one of its own at every
   * multiple of the room, and keeps a tenth of that of the log below it: entries that are not there
   * any more if there was another one shortly before. Nodes of earlier releases, which may be sent
   * this snapshot, do not notice that.
   */
  boolean mayCutAt(long index) {
    long room = (long) ROOM * snapshotEvery;
    return room - index % room >= room / 10;
  }

  /** Whole seconds of Raft's time; the loop's scale makes tenths of them. */
  RaftConfig toConfig() {
    return RaftConfig.newBuilder()
        .setLeaderHeartbeatPeriodSecs(1)
        .setLeaderHeartbeatTimeoutSecs(5)
        .setLeaderElectionTimeoutMillis(2_000)
        .setCommitCountToTakeSnapshot(ROOM * snapshotEvery)
        .setMaxPendingLogEntryCount(mostPending)
        .setAppendEntriesRequestBatchSize(mostPerRequest)
        // Chunks are handles of the one who took the snapshot.
        .setTransferSnapshotsFromFollowersEnabled(false)
        .setRaftNodeReportPublishPeriodSecs(60)
        .build();
  }
}
