package dev.quoin.kv.consensus.raft;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.concurrent.Futures;
import io.microraft.exception.CannotReplicateException;
import io.microraft.exception.IndeterminateStateException;
import io.microraft.exception.MismatchingRaftGroupMembersCommitIndexException;
import io.microraft.exception.NotLeaderException;
import io.microraft.exception.RaftException;
import java.util.concurrent.TimeoutException;

/** Translates MicroRaft's exceptions into {@link KvException}s with the right outcome. */
final class RaftFailures {
  private RaftFailures() {}

  /** Returns the exception to report for a future that MicroRaft has failed. */
  static KvException of(long group, Throwable thrown) {
    Throwable failure = Futures.unwrap(thrown);
    Throwable cause = failure.getCause();
    if (failure instanceof KvException known) {
      return known;
    }
    if (failure instanceof NotLeaderException notLeader) {
      return unavailable(
          group,
          "this node is not the leader (known leader: " + notLeader.getLeader() + ")",
          failure);
    }
    if (failure instanceof CannotReplicateException) {
      return unavailable(
          group,
          "too many requests are pending, or a membership or leader change is in progress; retry"
              + " later",
          failure);
    }
    if (failure instanceof MismatchingRaftGroupMembersCommitIndexException) {
      return unavailable(group, "the membership was changed concurrently", failure);
    }
    if (failure instanceof IllegalStateException) {
      return unavailable(group, String.valueOf(failure.getMessage()), failure);
    }
    if (failure instanceof IllegalArgumentException) {
      return KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "group " + group + ": " + failure.getMessage(), failure);
    }
    if (failure instanceof RaftException && !(failure instanceof IndeterminateStateException)) {
      // MicroRaft failed internally during the operation.
      return KvException.inDoubt(
          ErrorCode.UNAVAILABLE,
          "group " + group + ": the local Raft node failed: " + (cause == null ? failure : cause),
          failure);
    }
    boolean outcomeUnknown =
        failure instanceof IndeterminateStateException || failure instanceof TimeoutException;
    return KvException.inDoubt(
        outcomeUnknown ? ErrorCode.UNAVAILABLE : ErrorCode.INTERNAL,
        outcomeUnknown
            ? "group " + group + ": the leader changed before the outcome was known"
            : "group " + group + ": " + failure,
        failure);
  }

  private static KvException unavailable(long group, String why, Throwable cause) {
    return KvException.notApplied(ErrorCode.UNAVAILABLE, "group " + group + ": " + why, cause);
  }

  static KvException halted(Throwable cause) {
    return KvException.inDoubt(ErrorCode.UNAVAILABLE, "the Raft loop has halted: " + cause, cause);
  }
}
