package dev.quoin.kv.cluster.shard.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.replica.Completion;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.cluster.shard.replica.TracedEntry;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotPeer;
import dev.quoin.kv.core.history.HistoryPage;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Submission;
import java.util.concurrent.CompletableFuture;

/**
 * This node's replica of a shard, as exposed to other nodes. It rejects requests that it cannot
 * serve and never forwards them. Thread-safe and non-blocking. Deadlines use the platform's clock,
 * and futures fail with {@link dev.quoin.kv.KvException}.
 */
public interface LocalShard {
  /** Executes a command. Fails with UNAVAILABLE (NOT_APPLIED) if this replica is not the leader. */
  CompletableFuture<Applied> submit(Submission submission, long deadlineNanos);

  /**
   * Like {@link #submit}, for a put or delete that fails as NOT_APPLIED instead of waiting for a
   * lock.
   */
  default void submitWrite(Submission write, long deadlineNanos, Completion completion) {
    completion.failed(
        KvException.notApplied(ErrorCode.UNSUPPORTED, "only Raft replicas take shared calls"));
  }

  /** Executes a write on an eventual shard. The result's index is the write's hybrid timestamp. */
  default CompletableFuture<Applied> write(EventualWrite write, long deadlineNanos) {
    return submit(Submission.of(write.command()), deadlineNanos);
  }

  /**
   * Reads from this replica.
   *
   * @param consistency LINEARIZABLE, SEQUENTIAL or EVENTUAL; LOCAL or QUORUM for an eventual shard
   * @param seen the minimum index that a SEQUENTIAL read must observe
   */
  CompletableFuture<ReadResult> read(
      Query query, Consistency consistency, long seen, long deadlineNanos);

  /** Returns false for an eventual replica that rejects local reads, because it may be empty. */
  default boolean isFilled() {
    return true;
  }

  /**
   * Returns a read index: a read that began before this call is linearizable on any replica that
   * has applied that index. Fails with UNAVAILABLE if this replica is not the leader.
   */
  CompletableFuture<Long> readIndex();

  /** Returns this replica's current standing, for a read on another node. */
  default Standing standing() {
    return Standing.NONE;
  }

  /** Records the trace contexts of an entry that has not arrived yet. */
  default void traced(TracedEntry entry) {}

  /** Returns the most recent changes up to a position. See {@code ChangeHistory.before}. */
  default CompletableFuture<HistoryPage> history(long position) {
    return CompletableFuture.completedFuture(new HistoryPage(position, position, Bytes.EMPTY));
  }

  /** Returns committed entries of this replica's log, and keeps the later ones for a while. */
  default CompletableFuture<LogPage> entries(LogPage.Request request) {
    throw KvException.notApplied(ErrorCode.UNSUPPORTED, "only Raft replicas share their log");
  }

  /** Returns the source of this replica's snapshots. */
  SnapshotPeer snapshots();

  /** Returns this replica as a party to comparisons. Throws UNSUPPORTED for an eventual shard. */
  default ComparedReplica compared() {
    throw KvException.notApplied(ErrorCode.UNSUPPORTED, "only Raft replicas are compared");
  }
}
