package dev.quoin.kv.consensus.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.replica.TracedEntry;
import dev.quoin.kv.consensus.replica.snapshot.SnapshotPeer;
import dev.quoin.kv.core.history.HistoryPage;
import java.util.concurrent.CompletableFuture;

/** What the replicas of a group ask of each other beside Raft. Nodes go by their names. */
public interface GroupPeers {
  /**
   * Asks a node that is thought to lead a group for an index by which a read is linearizable.
   *
   * @return as {@link LocalShard#readIndex}; a failure is a KvException, NOT_APPLIED
   */
  CompletableFuture<Long> readIndex(String node, long group, long deadlineNanos);

  /** Tells another replica of the traces of an entry, which may come to nothing. */
  default void traced(String node, long group, TracedEntry entry) {}

  /** Asks a node for its last changes up to a position, as {@link LocalShard#history}. */
  default CompletableFuture<HistoryPage> history(
      String node, long group, long position, long deadlineNanos) {
    return CompletableFuture.completedFuture(new HistoryPage(position, position, Bytes.EMPTY));
  }

  /** Returns the way to the state of a group's replica on another node. */
  SnapshotPeer snapshots(String node, long group);
}
