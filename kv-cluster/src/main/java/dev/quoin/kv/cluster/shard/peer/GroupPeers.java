package dev.quoin.kv.cluster.shard.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.replica.TracedEntry;
import dev.quoin.kv.cluster.shard.snapshot.Provenance;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotPeer;
import dev.quoin.kv.core.history.HistoryPage;
import dev.quoin.kv.core.operation.Submission;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The calls between a group's replicas that are not part of Raft. Nodes are addressed by name. */
public interface GroupPeers {
  /** Calls {@link LocalShard#readIndex} on a group's presumed leader. Fails as NOT_APPLIED. */
  CompletableFuture<Long> readIndex(String node, long group, long deadlineNanos);

  /** Calls {@link LocalShard#submit} on a group's presumed leader. */
  CompletableFuture<Applied> submit(
      String node, long group, Submission submission, long deadlineNanos);

  /** Calls {@link LocalShard#standing} for several groups of a node. Fails as NOT_APPLIED. */
  CompletableFuture<List<Standing>> standings(String node, List<Long> groups, long deadlineNanos);

  /** Sends an entry's trace contexts to another replica, on a best-effort basis. */
  default void traced(String node, long group, TracedEntry entry) {}

  /** Fetches a node's most recent changes up to a position. See {@link LocalShard#history}. */
  default CompletableFuture<HistoryPage> history(
      String node, long group, long position, long deadlineNanos) {
    return CompletableFuture.completedFuture(new HistoryPage(position, position, Bytes.EMPTY));
  }

  /** Returns a client for fetching snapshots from the group's replica on another node. */
  SnapshotPeer snapshots(String node, long group);

  /** Calls {@link LocalShard#entries} on a node. */
  default CompletableFuture<LogPage> entries(String node, long group, LogPage.Request request) {
    return CompletableFuture.failedFuture(
        KvException.notApplied(ErrorCode.UNSUPPORTED, "node " + node + " does not share its log"));
  }

  /** Calls {@link ComparedReplica#provenance} on a node. */
  default CompletableFuture<Provenance> provenance(String node, long group) {
    return CompletableFuture.completedFuture(Provenance.UNKNOWN);
  }
}
