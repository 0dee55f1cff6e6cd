package dev.quoin.kv.consensus.group;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.Futures;
import io.microraft.exception.CannotReplicateException;
import io.microraft.exception.IndeterminateStateException;
import io.microraft.exception.MismatchingRaftGroupMembersCommitIndexException;
import io.microraft.exception.NotLeaderException;
import io.microraft.exception.RaftException;
import java.util.concurrent.TimeoutException;

/** What MicroRaft's exceptions say of what was asked. */
final class RaftFailures {
  private RaftFailures() {}

  /** Returns the failure that callers are told, of a future that MicroRaft has failed. */
  static KvException of(long group, Throwable thrown) {
    Throwable failure = Futures.unwrap(thrown);
    Throwable cause = failure.getCause();
    if (failure instanceof KvException known) {
      return known;
    }
    if (failure instanceof NotLeaderException elsewhere) {
      return unavailable(
          group, "this node does not lead it, but " + elsewhere.getLeader(), failure);
    }
    if (failure instanceof CannotReplicateException) {
      return unavailable(
          group,
          "it takes nothing for the moment, as too much is under way or it changes",
          failure);
    }
    if (failure instanceof MismatchingRaftGroupMembersCommitIndexException) {
      return unavailable(group, "its members have changed meanwhile", failure);
    }
    if (failure instanceof IllegalStateException) {
      return unavailable(group, String.valueOf(failure.getMessage()), failure);
    }
    if (failure instanceof IllegalArgumentException) {
      return KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "group " + group + ": " + failure.getMessage(), failure);
    }
    if (failure instanceof RaftException && cause instanceof RaftException store) {
      return of(group, store);
    }
    if (failure instanceof RaftException && !(failure instanceof IndeterminateStateException)) {
      // Its store has failed, or it was ended half-way.
      return KvException.inDoubt(
          ErrorCode.UNAVAILABLE,
          "group " + group + ": this node fails: " + (cause == null ? failure : cause),
          failure);
    }
    boolean lostSight =
        failure instanceof IndeterminateStateException || failure instanceof TimeoutException;
    return KvException.inDoubt(
        lostSight ? ErrorCode.UNAVAILABLE : ErrorCode.INTERNAL,
        lostSight
            ? "group " + group + ": the leader has changed before the outcome was known"
            : "group " + group + ": " + failure,
        failure);
  }

  private static KvException unavailable(long group, String why, Throwable cause) {
    return KvException.notApplied(ErrorCode.UNAVAILABLE, "group " + group + ": " + why, cause);
  }

  static KvException noRoom(long group) {
    return KvException.notApplied(
        ErrorCode.NO_SPACE,
        "group %s: the disk of this node is full (expected: some MiB; writes go on by themselves"
                .formatted(group)
            + " when there is room)");
  }
}
