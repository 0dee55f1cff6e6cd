package dev.quoin.kv.consensus.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.consensus.replica.Applied;
import dev.quoin.kv.consensus.replica.ReadResult;
import dev.quoin.kv.consensus.replica.TracedEntry;
import dev.quoin.kv.consensus.replica.snapshot.SnapshotPeer;
import dev.quoin.kv.core.command.Query;
import dev.quoin.kv.core.command.Submission;
import dev.quoin.kv.core.history.HistoryPage;
import java.util.concurrent.CompletableFuture;

/**
 * This node's replica of a shard, as other nodes use it: what it cannot do itself it refuses, and
 * never hands on. Thread-safe; nothing blocks. Deadlines are on the platform's clock, and futures
 * fail with {@link dev.quoin.kv.KvException}s.
 */
public interface LocalShard {
  /** Has a command carried out if this replica leads; UNAVAILABLE and NOT_APPLIED otherwise. */
  CompletableFuture<Applied> submit(Submission submission, long deadlineNanos);

  /**
   * Has a command carried out by this replica of an eventual shard.
   *
   * @return its result and, as the index, its hybrid time
   */
  default CompletableFuture<Applied> write(EventualWrite write, long deadlineNanos) {
    return submit(Submission.of(write.command()), deadlineNanos);
  }

  /**
   * Reads here.
   *
   * @param consistency LINEARIZABLE, SEQUENTIAL or EVENTUAL; of an eventual shard LOCAL or QUORUM
   * @param seen the index up to which a SEQUENTIAL read must have come at least
   */
  CompletableFuture<ReadResult> read(
      Query query, Consistency consistency, long seen, long deadlineNanos);

  /**
   * Returns, if this replica leads, an index by which a read is linearizable that began before this
   * call, wherever it is done; UNAVAILABLE otherwise.
   */
  CompletableFuture<Long> readIndex();

  /** Takes note that an entry which is yet to come is part of traces. */
  default void traced(TracedEntry entry) {}

  /** Returns the last changes up to a position, as {@code ChangeHistory.before}. */
  default CompletableFuture<HistoryPage> history(long position) {
    return CompletableFuture.completedFuture(new HistoryPage(position, position, Bytes.EMPTY));
  }

  /** Returns the way to this replica's state. */
  SnapshotPeer snapshots();
}
