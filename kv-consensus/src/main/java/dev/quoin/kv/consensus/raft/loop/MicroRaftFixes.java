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
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stands between a MicroRaft node and its messages, and makes good six defects of version 0.7. For
 * the loop's thread; an inbound message and what the node answers to it are seen together.
 *
 * <p><b>Answers of an older term</b> are dropped. MicroRaft would take a success of an earlier term
 * of its own for one of this term, and commit what the follower does not have.
 *
 * <p><b>A predecessor below the snapshot.</b> A node that was restarted has no entries up to its
 * snapshot, and so refuses every request whose predecessor lies there, for ever, unless the
 * snapshot is the last it has. But what the snapshot covers is committed, and a leader of this term
 * has it all: such a request is turned into one that begins after the snapshot. Where MicroRaft
 * looks at the last entry only, that one is the snapshot; where there are entries after it, the
 * request is made to begin at 0, which MicroRaft does not compare, and the index in the answer is
 * moved by as much. It then says nothing of what is committed: the next request will.
 *
 * <p><b>One step back per round trip.</b> A follower's refusal says where its own log ends, or what
 * is committed if the terms differ, and the leader goes there at once.
 *
 * <p><b>A pre-vote that never ends.</b> A node that asks for pre-votes, as each does when it
 * starts, and then hears of a leader of the term it is in, goes on counting as one that asks. When
 * that leader dies, it does not ask; two such nodes of three, and there is no leader any more.
 *
 * <p><b>A later term in the refusal of a pre-vote</b> is not taken over. A node with the longer log
 * and the earlier term is then refused for its term for ever, and the other one for its log: where
 * the third node is gone, nobody leads any more. The refusal is turned into the request for a vote
 * that its sender cannot win, whose term the node takes over unless it has a leader.
 *
 * <p><b>A snapshot over an uncommitted change of members.</b> MicroRaft assumes that a snapshot's
 * members are at least as new as its own. If they are not, it stops half-way through the
 * installation and never applies an entry again; with assertions off, a learner whose promotion was
 * overwritten keeps the role of a voter. So a change that the snapshot proves overwritten is undone
 * first, and a node whose log agrees with the snapshot commits its own entries instead.
 */
final class MicroRaftFixes {
  private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

  private final NodeState state;

  /** By how much the index in the answer to the current request is too small. */
  private long moved;

  MicroRaftFixes(NodeState state) {
    this.state = state;
  }

  /** Returns what the node is to be told instead of {@code message}, or null for nothing. */
  @Nullable RaftMessage inbound(RaftMessage message) {
    if (message instanceof AppendEntriesRequest request) {
      return afterSnapshot(request);
    }
    if (message instanceof InstallSnapshotRequest request) {
      return overChange(request);
    }
    if (message instanceof PreVoteResponse answer
        && !answer.isGranted()
        && answer.getTerm() > state.term() + 1) {
      return MODELS
          .createVoteRequestBuilder()
          .setGroupId(answer.getGroupId())
          .setSender(answer.getSender())
          .setTerm(answer.getTerm())
          .setLastLogTerm(0)
          .setLastLogIndex(0)
          .setSticky(true)
          .build();
    }
    if (isAnswer(message) && message.getTerm() < state.term()) {
      return null;
    }
    if (message instanceof RejectedAppend rejected && rejected.term() == state.term()) {
      return retried(rejected);
    }
    return message;
  }

  /** Is told that the node has dealt with a message. */
  void delivered() {
    moved = 0;
    state.endPreVote();
  }

  /** Returns what is to leave instead of {@code message}. */
  RaftMessage outbound(RaftMessage message) {
    if (message instanceof AppendEntriesFailureResponse refusal) {
      return RejectedAppend.of(refusal, retryFrom(refusal.getExpectedNextIndex() - 1));
    }
    if (moved > 0 && message instanceof AppendEntriesSuccessResponse success) {
      return MODELS
          .createAppendEntriesSuccessResponseBuilder()
          .setGroupId(success.getGroupId())
          .setSender(success.getSender())
          .setTerm(success.getTerm())
          .setLastLogIndex(success.getLastLogIndex() + moved)
          .setQuerySequenceNumber(success.getQuerySequenceNumber())
          .setFlowControlSequenceNumber(success.getFlowControlSequenceNumber())
          .build();
    }
    return message;
  }

  private static boolean isAnswer(RaftMessage message) {
    return message instanceof AppendEntriesSuccessResponse
        || message instanceof AppendEntriesFailureResponse
        || message instanceof InstallSnapshotResponse;
  }

  /** Returns the greatest predecessor below {@code refused} that may be accepted here. */
  private long retryFrom(long refused) {
    long last = state.lastIndex();
    long candidate = refused > last ? last : state.commitIndex();
    return Math.max(0, Math.min(candidate, refused - 1));
  }

  /** MicroRaft steps back by one: it is told so from where that leads to the hint. */
  private RaftMessage retried(RejectedAppend rejected) {
    long next = rejected.retryFrom() + 2;
    return state.stepBack(rejected.sender(), rejected.expectedNextIndex(), next)
        ? rejected.expecting(next)
        : rejected;
  }

  /** A chunk follows an offer, which has made this node a follower in the sender's term. */
  private RaftMessage overChange(InstallSnapshotRequest request) {
    long index = request.getSnapshotIndex();
    if (request.getSnapshotChunk() == null
        || request.getTerm() != state.term()
        || index <= state.commitIndex()
        || state.membersIndex() <= request.getGroupMembersView().getLogIndex()) {
      return request;
    }
    if (!state.contains(index, request.getSnapshotTerm())) {
      state.undoChange(Math.min(index, state.membersIndex()));
      return request;
    }
    state.forgetOffer();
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

  private RaftMessage afterSnapshot(AppendEntriesRequest request) {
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
    boolean alone = state.lastIndex() == snapshot;
    moved = alone ? 0 : snapshot;
    return MODELS
        .createAppendEntriesRequestBuilder()
        .setGroupId(request.getGroupId())
        .setSender(request.getSender())
        .setTerm(request.getTerm())
        .setPreviousLogIndex(alone ? snapshot : 0)
        .setPreviousLogTerm(alone ? state.snapshotTerm() : 0)
        .setCommitIndex(alone ? request.getCommitIndex() : 0)
        .setLogEntries(entries.subList(covered, entries.size()))
        .setQuerySequenceNumber(request.getQuerySequenceNumber())
        .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
        .build();
  }
}
