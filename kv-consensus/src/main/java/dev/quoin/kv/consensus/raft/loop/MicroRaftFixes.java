package dev.quoin.kv.consensus.raft.loop;

import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites a node's inbound and outbound messages to work around bugs in MicroRaft 0.7. Confined to
 * the loop thread, which handles a message and its response in one step.
 *
 * <p><b>Responses from an older term</b> are dropped. MicroRaft would count such a success for the
 * current term and commit entries that the follower does not have.
 *
 * <p><b>A previous index below the snapshot.</b> A restarted node has no entries up to its
 * snapshot, so it rejects forever any request whose previous index lies there, unless its log ends
 * at the snapshot. But those entries are committed and the current leader has them, so the request
 * is rewritten to start after the snapshot. If the log ends at the snapshot, the snapshot index
 * becomes the previous index. Otherwise the previous index becomes 0, which MicroRaft does not
 * check, and the index in the response is shifted to match. In that case the request carries no
 * commit index, and therefore only one entry: MicroRaft adopts just the first uncommitted
 * membership change of a request.
 *
 * <p><b>A request that ends below the commit index</b> loses its commit index. MicroRaft would
 * lower its own to the end of the request.
 *
 * <p><b>Backtracking by one entry per round trip.</b> A follower's rejection now carries its last
 * index, or its commit index if the terms conflict, and the leader jumps there directly.
 *
 * <p><b>A pre-vote that never ends.</b> Every node starts with a pre-vote. If it then finds a
 * leader in its current term, it remains a pre-candidate and starts no new pre-vote when that
 * leader dies. With two such nodes out of three, no leader is ever elected.
 *
 * <p><b>A higher term in a pre-vote rejection</b> is not adopted. With the third node down, the
 * node with the longer log is then rejected forever for its term, and the other for its log. The
 * rejection is turned into a vote request that its sender cannot win, which makes the node adopt
 * the term unless it has a leader.
 *
 * <p><b>A learner's vote</b> is dropped. MicroRaft asks only voters, but counts the response of any
 * member, so that two candidates could win one term. Learners of earlier releases send such votes.
 *
 * <p><b>A snapshot over an uncommitted membership change.</b> MicroRaft assumes that a snapshot's
 * membership is at least as new as its own. If not, it aborts the installation halfway and never
 * applies another entry; with assertions off, a learner whose promotion was overwritten stays a
 * voter. So a change that the snapshot proves overwritten is reverted first, and a node whose log
 * matches the snapshot commits its own entries instead.
 *
 * <p><b>An offer of an older snapshot</b> replaces the current offer, whose leader may be dead.
 * MicroRaft would ignore it, and the follower would never catch up.
 *
 * <p><b>An offer of a snapshot below the commit index</b> becomes an empty AppendEntries request.
 * MicroRaft would not respond, and the leader would repeat the offer until the next election.
 *
 * <p><b>A snapshot chunk from a deposed leader</b> is dropped. MicroRaft would send the
 * acknowledgement to the current leader, even if there is none.
 *
 * <p><b>Entries after a conflicting snapshot</b> are truncated. MicroRaft keeps them, so the node
 * would vote as if its log ended in a term older than its snapshot.
 */
final class MicroRaftFixes {
  private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

  private final NodeState state;

  /** The amount to add to the index in the response to the current request. */
  private long indexOffset;

  MicroRaftFixes(NodeState state) {
    this.state = state;
  }

  /** Returns the message to deliver in place of {@code message}, or null to drop it. */
  @Nullable RaftMessage inbound(RaftMessage message) {
    if (message instanceof AppendEntriesRequest request) {
      return keepCommitIndex(skipSnapshotPrefix(request));
    }
    if (message instanceof InstallSnapshotRequest request) {
      if (!request.isSenderLeader()) {
        return null;
      }
      if (request.getSnapshotIndex() < state.commitIndex()) {
        return inbound(asAppend(request));
      }
      if (request.getTerm() >= state.term()) {
        state.forgetOfferAfter(request.getSnapshotIndex());
      }
      return resolveConflicts(request);
    }
    if (message instanceof PreVoteResponse response
        && !response.isGranted()
        && response.getTerm() > state.term() + 1) {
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
    if (message instanceof VoteResponse && !state.otherVoters().contains(message.getSender())) {
      return null;
    }
    if (isResponse(message) && message.getTerm() < state.term()) {
      return null;
    }
    if (message instanceof RejectedAppend rejected && rejected.term() == state.term()) {
      return applyRetryHint(rejected);
    }
    return message;
  }

  /** Called after the node has handled a message. */
  void delivered() {
    indexOffset = 0;
    state.endPreVote();
  }

  /** Returns the message to send in place of {@code message}. */
  RaftMessage outbound(RaftMessage message) {
    if (message instanceof AppendEntriesFailureResponse rejection) {
      return RejectedAppend.of(rejection, retryFrom(rejection.getExpectedNextIndex() - 1));
    }
    if (indexOffset > 0 && message instanceof AppendEntriesSuccessResponse success) {
      return MODELS
          .createAppendEntriesSuccessResponseBuilder()
          .setGroupId(success.getGroupId())
          .setSender(success.getSender())
          .setTerm(success.getTerm())
          .setLastLogIndex(success.getLastLogIndex() + indexOffset)
          .setQuerySequenceNumber(success.getQuerySequenceNumber())
          .setFlowControlSequenceNumber(success.getFlowControlSequenceNumber())
          .build();
    }
    return message;
  }

  private static boolean isResponse(RaftMessage message) {
    return message instanceof AppendEntriesSuccessResponse
        || message instanceof AppendEntriesFailureResponse
        || message instanceof InstallSnapshotResponse;
  }

  /** Returns the highest previous index below the rejected one that this follower may accept. */
  private long retryFrom(long rejectedIndex) {
    long last = state.lastIndex();
    long candidate = rejectedIndex > last ? last : state.commitIndex();
    return Math.max(0, Math.min(candidate, rejectedIndex - 1));
  }

  /** Sets {@code nextIndex} so that MicroRaft's decrement by one lands on the follower's hint. */
  private RaftMessage applyRetryHint(RejectedAppend rejected) {
    long next = rejected.retryFrom() + 2;
    return state.stepBack(rejected.sender(), rejected.expectedNextIndex(), next)
        ? rejected.expecting(next)
        : rejected;
  }

  /**
   * Handles a snapshot chunk that conflicts with the log or its last membership change. The
   * preceding snapshot offer has already made this node a follower in the sender's term.
   */
  private RaftMessage resolveConflicts(InstallSnapshotRequest request) {
    long index = request.getSnapshotIndex();
    if (request.getSnapshotChunk() == null
        || request.getTerm() != state.term()
        || index <= state.commitIndex()) {
      return request;
    }
    boolean lacksChange = state.hasChangeMissingFrom(request.getGroupMembersView());
    if (!state.contains(index, request.getSnapshotTerm())) {
      // Earlier entries may be committed, so they must stay until the snapshot is durable.
      state.truncateFrom(lacksChange ? Math.min(index, state.membersIndex()) : index);
      return request;
    }
    if (!lacksChange) {
      return request;
    }
    state.forgetOffer();
    return asAppend(request);
  }

  /** Returns an empty request that commits the entries which a snapshot covers. */
  private static RaftMessage asAppend(InstallSnapshotRequest request) {
    long index = request.getSnapshotIndex();
    return MODELS
        .createAppendEntriesRequestBuilder()
        .setGroupId(request.getGroupId())
        .setSender(request.getSender())
        .setTerm(request.getTerm())
        .setPreviousLogIndex(index)
        .setPreviousLogTerm(request.getSnapshotTerm())
        .setCommitIndex(index)
        .setLogEntries(List.of())
        .setQuerySequenceNumber(request.getQuerySequenceNumber())
        .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
        .build();
  }

  private AppendEntriesRequest keepCommitIndex(AppendEntriesRequest request) {
    if (request.getPreviousLogIndex() + request.getLogEntries().size() >= state.commitIndex()) {
      return request;
    }
    return MODELS
        .createAppendEntriesRequestBuilder()
        .setGroupId(request.getGroupId())
        .setSender(request.getSender())
        .setTerm(request.getTerm())
        .setPreviousLogIndex(request.getPreviousLogIndex())
        .setPreviousLogTerm(request.getPreviousLogTerm())
        .setCommitIndex(0)
        .setLogEntries(request.getLogEntries())
        .setQuerySequenceNumber(request.getQuerySequenceNumber())
        .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
        .build();
  }

  private AppendEntriesRequest skipSnapshotPrefix(AppendEntriesRequest request) {
    long previous = request.getPreviousLogIndex();
    long snapshot = state.snapshotIndex();
    if (snapshot == 0
        || previous > snapshot
        || request.getTerm() < state.term()
        || previous == state.lastIndex()
        || state.contains(previous)) {
      return request;
    }
    int covered = (int) Math.min(snapshot - previous, request.getLogEntries().size());
    List<LogEntry> entries = request.getLogEntries();
    boolean endsAtSnapshot = state.lastIndex() == snapshot;
    int end = endsAtSnapshot ? entries.size() : Math.min(covered + 1, entries.size());
    indexOffset = endsAtSnapshot ? 0 : snapshot;
    return MODELS
        .createAppendEntriesRequestBuilder()
        .setGroupId(request.getGroupId())
        .setSender(request.getSender())
        .setTerm(request.getTerm())
        .setPreviousLogIndex(endsAtSnapshot ? snapshot : 0)
        .setPreviousLogTerm(endsAtSnapshot ? state.snapshotTerm() : 0)
        .setCommitIndex(endsAtSnapshot ? request.getCommitIndex() : 0)
        .setLogEntries(entries.subList(covered, end))
        .setQuerySequenceNumber(request.getQuerySequenceNumber())
        .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
        .build();
  }
}
