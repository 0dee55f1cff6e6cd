package dev.quoin.kv.consensus.raft.loop;

import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites a node's inbound and outbound messages to work around bugs in MicroRaft. Confined to the
 * loop thread.
 *
 * <p><b>Backtracking by one entry per round trip.</b> A follower's rejection carries its last
 * index, or its commit index if the terms conflict, and the leader jumps there directly.
 *
 * <p><b>A follower that has lost acknowledged entries</b>, because it was started from an old copy
 * of its directory, would never be sent them again. The leader forgets its acknowledgements.
 *
 * <p><b>A higher term in a pre-vote rejection</b> is not adopted. With the third node down, the
 * node with the longer log is then rejected forever for its term, and the other for its log. The
 * rejection is turned into a vote request that its sender cannot win, which makes the node adopt
 * the term unless it has a leader.
 *
 * <p><b>An offer of a snapshot below the commit index</b> becomes an empty AppendEntries request,
 * to which the follower responds with its commit index. MicroRaft would not respond, and the leader
 * would repeat the offer until the next election.
 *
 * <p><b>A snapshot chunk from a deposed leader</b> is dropped. MicroRaft would respond to the
 * current leader, even if there is none, and would ignore that leader's offer of an older snapshot.
 */
final class MicroRaftFixes {
  private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();
  private static final System.Logger LOG = System.getLogger(MicroRaftFixes.class.getName());

  private final NodeState state;

  MicroRaftFixes(NodeState state) {
    this.state = state;
  }

  /** Returns the message to deliver in place of {@code message}, or null to drop it. */
  @Nullable RaftMessage inbound(RaftMessage message) {
    if (message instanceof InstallSnapshotRequest request) {
      if (!request.isSenderLeader()) {
        return null;
      }
      return request.getSnapshotIndex() < state.commitIndex() ? asAppend(request) : request;
    }
    if (message instanceof PreVoteResponse response
        && !response.isGranted()
        && response.getTerm() > state.term() + 1) {
      return asHopelessVoteRequest(response);
    }
    if (message instanceof RejectedAppend rejected && rejected.term() == state.term()) {
      return applyRetryHint(rejected);
    }
    return message;
  }

  /** Returns the message to send in place of {@code message}. */
  RaftMessage outbound(RaftMessage message) {
    return message instanceof AppendEntriesFailureResponse rejection
        ? RejectedAppend.of(rejection, retryFrom(rejection.getExpectedNextIndex() - 1))
        : message;
  }

  /** Returns the highest previous index below the rejected one that this follower may accept. */
  private long retryFrom(long rejectedIndex) {
    long last = state.lastIndex();
    long candidate = rejectedIndex > last ? last : state.commitIndex();
    return Math.max(0, Math.min(candidate, rejectedIndex - 1));
  }

  /** Sets {@code nextIndex} so that MicroRaft's decrement by one lands on the follower's hint. */
  private RaftMessage applyRetryHint(RejectedAppend rejected) {
    if (state.forgetLostEntries(rejected)) {
      LOG.log(
          System.Logger.Level.WARNING,
          "group {0}: replica {1} lacks entries that it has acknowledged, and gets them again; its"
              + " node was started from an old copy of its directory, or its disk lost writes",
          String.valueOf(rejected.groupId()),
          rejected.sender());
    }
    long next = rejected.retryFrom() + 2;
    return state.stepBack(rejected.sender(), rejected.expectedNextIndex(), next)
        ? rejected.expecting(next)
        : rejected;
  }

  private static RaftMessage asHopelessVoteRequest(PreVoteResponse response) {
    return MODELS
        .createVoteRequestBuilder()
        .setGroupId(response.getGroupId())
        .setSender(response.getSender())
        .setTerm(response.getTerm())
        // Older than an empty log, so that no node grants the vote.
        .setLastLogTerm(-1)
        .setLastLogIndex(0)
        .setSticky(true)
        .build();
  }

  private static RaftMessage asAppend(InstallSnapshotRequest request) {
    return MODELS
        .createAppendEntriesRequestBuilder()
        .setGroupId(request.getGroupId())
        .setSender(request.getSender())
        .setTerm(request.getTerm())
        .setPreviousLogIndex(request.getSnapshotIndex())
        .setPreviousLogTerm(request.getSnapshotTerm())
        .setLogEntries(List.of())
        .setQuerySequenceNumber(request.getQuerySequenceNumber())
        .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
        .build();
  }
}
