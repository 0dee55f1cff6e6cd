package dev.quoin.kv.cluster;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.replica.Completion;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.SnapshotQuery;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.PoolMode;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One shard of a cluster, served by a local replica or by the nodes that hold one. Thread-safe and
 * non-blocking. Deadlines are on the platform's monotonic clock. Futures fail with {@link
 * dev.quoin.kv.KvException}, and their callbacks must not block.
 */
@Internal
public interface Shard {
  /** Returns the shard's group number. */
  long group();

  /** Returns the name of the node that leads the group, or null if none is known. */
  @Nullable String leader();

  /** Returns whether the shard accepts writes without a leader; see {@link PoolMode#EVENTUAL}. */
  default boolean isEventual() {
    return false;
  }

  /**
   * Returns a view for callers that do their own routing. If this node is not the leader, commands
   * and reads fail with UNAVAILABLE instead of being forwarded. They still wait for locks and for
   * the cutover of a split.
   */
  Shard here();

  /**
   * Returns a view for one write that the client has stamped. See {@link
   * dev.quoin.kv.spi.message.RequestContext#stamp}.
   *
   * @throws KvException SESSION_EXPIRED unless the shard is eventual
   */
  default Shard stamped(long stamp) {
    throw KvException.notApplied(
        ErrorCode.SESSION_EXPIRED,
        "group "
            + group()
            + " is not in an eventual pool and does not accept stamped writes; fetch the shard map"
            + " again");
  }

  /**
   * Submits a command to the shard's leader. Retries by this node never make it take effect twice.
   *
   * @return the command's result; a failure says whether it may have been applied, as for {@link
   *     dev.quoin.kv.cluster.shard.replica.Replica#submit}
   */
  CompletableFuture<Applied> submit(Submission submission, long deadlineNanos);

  /**
   * Adds a put or delete to the shard's next log entry if this node is the leader. The write is
   * never forwarded or retried. If a transaction has locked its key, it fails with CONFLICT.
   *
   * @return false if the caller must use {@link #submit}; {@code completion} is then not called
   */
  default boolean trySubmit(Submission write, long deadlineNanos, Completion completion) {
    return false;
  }

  /** Like {@link #submit}, but completes only when a majority of the replicas has the write. */
  default CompletableFuture<Applied> submitStrongly(Submission submission, long deadlineNanos) {
    return submit(submission, deadlineNanos);
  }

  /**
   * Polls for changes on a replica whose history still covers the query. Completes as soon as there
   * are changes or the query's wait time expires. Cancelling the future ends the wait.
   */
  CompletableFuture<Response.Changes.Part> changes(Query.ReadChanges query, long deadlineNanos);

  /** Executes a query on the replica of one node, without waiting or retrying. */
  default CompletableFuture<ReadResult> readAt(
      String node, SnapshotQuery query, long deadlineNanos) {
    return read(query, Consistency.EVENTUAL, 0, deadlineNanos);
  }

  /**
   * Executes a query.
   *
   * @param consistency LINEARIZABLE, SEQUENTIAL or EVENTUAL for a Raft shard; LOCAL or QUORUM for
   *     an eventual shard
   * @param seen the minimum log index that a SEQUENTIAL read must reflect
   * @return the query's result; a failure is always NOT_APPLIED
   */
  CompletableFuture<ReadResult> read(
      Query query, Consistency consistency, long seen, long deadlineNanos);
}
