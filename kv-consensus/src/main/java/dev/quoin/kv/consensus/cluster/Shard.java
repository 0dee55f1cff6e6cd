package dev.quoin.kv.consensus.cluster;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.replica.Applied;
import dev.quoin.kv.consensus.replica.ReadResult;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.PoolMode;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One shard of a cluster, as this node reaches it: by a replica of its own or over the nodes that
 * have one. Thread-safe; nothing blocks. Deadlines are on the platform's clock, and futures fail
 * with {@link dev.quoin.kv.KvException}s, on threads that must not be held up.
 */
public interface Shard {
  /** Returns the number of the group. */
  long group();

  /** Returns the name of the node that leads the group, or null if none is known. */
  @Nullable String leader();

  /** Returns whether its replicas take writes without a leader: see {@link PoolMode#EVENTUAL}. */
  default boolean isEventual() {
    return false;
  }

  /**
   * Returns the shard for callers who can ask other nodes themselves: commands and LINEARIZABLE
   * reads fail at once, UNAVAILABLE and NOT_APPLIED, where this node does not lead, in place of
   * waiting here and being sent on.
   */
  Shard here();

  /**
   * Returns the shard for one write that the client has stamped. See {@link
   * dev.quoin.kv.spi.message.RequestContext#stamp}.
   *
   * @throws KvException SESSION_EXPIRED unless the shard is eventual
   */
  default Shard stamped(long stamp) {
    throw KvException.notApplied(
        ErrorCode.SESSION_EXPIRED,
        "group "
            + group()
            + " is not in an eventual pool and takes no stamped writes; fetch the shard map again");
  }

  /**
   * Has a command carried out, by whatever node leads; from here it goes there at most once.
   *
   * @return its result; a failure says whether it may have happened, as {@link
   *     dev.quoin.kv.consensus.replica.Replica#submit}
   */
  CompletableFuture<Applied> submit(Submission submission, long deadlineNanos);

  /** As {@link #submit}; a majority of the replicas has the change when it is answered. */
  default CompletableFuture<Applied> submitStrongly(Submission submission, long deadlineNanos) {
    return submit(submission, deadlineNanos);
  }

  /**
   * Answers what has changed, by a replica that still knows, as soon as there is something or the
   * time of the query is up. Cancelling the answer ends the waiting.
   */
  CompletableFuture<Response.Changes.Part> changes(Query.ReadChanges query, long deadlineNanos);

  /**
   * Reads.
   *
   * @param consistency LINEARIZABLE, SEQUENTIAL or EVENTUAL; of an eventual shard LOCAL or QUORUM
   * @param seen the index up to which a SEQUENTIAL read must have come at least
   * @return what was found; a failure is NOT_APPLIED
   */
  CompletableFuture<ReadResult> read(
      Query query, Consistency consistency, long seen, long deadlineNanos);
}
