package dev.quoin.kv.consensus.raft.loop;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftNodeStatus;
import io.microraft.RaftRole;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.log.RaftLog;
import io.microraft.impl.state.FollowerState;
import io.microraft.impl.state.LeaderState;
import io.microraft.impl.state.RaftState;
import io.microraft.impl.task.FlushTask;
import io.microraft.impl.task.HeartbeatTask;
import io.microraft.impl.task.LeaderElectionTimeoutTask;
import io.microraft.impl.util.ArrayRingbuffer;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * What a Raft node keeps to itself and its adapters must know: the one place that depends on how
 * MicroRaft 0.7 works inside, and not only on what it says. For the loop's thread.
 */
final class NodeState {
  private final RaftNodeImpl node;
  private Runnable flushed = () -> {};

  NodeState(RaftNode node) {
    this.node = (RaftNodeImpl) node;
  }

  /** Returns whether a task asks for a flush, and is none that has to be run. */
  static boolean isFlush(Runnable task) {
    return task instanceof FlushTask;
  }

  /** Returns whether a task is to end an election that nobody has won. */
  static boolean isElectionTimeout(Runnable task) {
    return task instanceof LeaderElectionTimeoutTask;
  }

  /** Returns whether a task is the one in which a leader looks whether it still has followers. */
  static boolean isHeartbeat(Runnable task) {
    return task instanceof HeartbeatTask;
  }

  int term() {
    return state().term();
  }

  /** Returns whether a vote that is written down makes this node the leader, without another. */
  boolean electsItself(@Nullable RaftEndpoint vote) {
    RaftState state = state();
    return state.leaderState() == null
        && state.localEndpoint().equals(vote)
        && state.remoteVotingMembers().isEmpty();
  }

  /**
   * Steps down if fewer than a majority of those that vote, itself included, were there within the
   * time-out of a leader. MicroRaft counts learners as well.
   */
  void stepDownWithoutMajority() {
    RaftState state = state();
    LeaderState leader = state.leaderState();
    if (leader == null) {
      return;
    }
    long timeout = SECONDS.toMillis(node.getConfig().getLeaderHeartbeatTimeoutSecs());
    long now = node.getClock().millis();
    int there = state.isVotingMember(state.localEndpoint()) ? 1 : 0;
    for (RaftEndpoint voter : state.remoteVotingMembers()) {
      if (now - leader.getFollowerState(voter).responseTimestamp() < timeout) {
        there++;
      }
    }
    if (there < state.leaderElectionQuorumSize()) {
      node.toFollower(term());
    }
  }

  long commitIndex() {
    return state().commitIndex();
  }

  long snapshotIndex() {
    return log().snapshotIndex();
  }

  int snapshotTerm() {
    return log().snapshotEntry().getTerm();
  }

  long lastIndex() {
    return log().lastLogOrSnapshotIndex();
  }

  boolean contains(long index) {
    return index > 0 && log().containsLogEntry(index);
  }

  boolean contains(long index, int term) {
    return contains(index) && log().getLogEntry(index).getTerm() == term;
  }

  /** Returns the term of the snapshot, or of an entry after it. */
  int termAt(long index) {
    return index == snapshotIndex() ? snapshotTerm() : log().getLogEntry(index).getTerm();
  }

  /** Returns the first entry after the snapshot whose term is later than this one, or null. */
  @Nullable LogEntry firstEntryAfter(int term) {
    long index = lastIndex();
    while (index > snapshotIndex() && termAt(index) > term) {
      index--;
    }
    return index == lastIndex() ? null : log().getLogEntry(index + 1);
  }

  void forgetLeader(RaftEndpoint supposed) {
    if (supposed.equals(state().leader())) {
      node.leader(null);
    }
  }

  boolean isLeaderlessLearner() {
    return state().role() == RaftRole.LEARNER && state().leader() == null && !isTerminal();
  }

  /** Returns the index of the last change of members, committed or not. */
  long membersIndex() {
    return state().effectiveGroupMembers().getLogIndex();
  }

  /**
   * Drops the entries from {@code index} on, which can never be committed, and undoes the change of
   * members among them, as MicroRaft does when entries conflict.
   */
  void undoChange(long index) {
    log().truncateEntriesFrom(index);
    state().invalidateFuturesFrom(index, node.newNotLeaderException());
    node.setStatus(RaftNodeStatus.ACTIVE);
    node.revertGroupMembers();
  }

  /**
   * Empties the log in memory in one step, if it is about to be cut beyond its end. MicroRaft
   * clears a slot for every index up to the cut, which holds up all groups for a minute at some
   * billions.
   */
  void skipLogTo(long index) {
    if (index <= lastIndex()) {
      return;
    }
    ArrayRingbuffer<?> entries = entries();
    entries.clear();
    entries.setHeadSequence(index);
    entries.setTailSequence(index - 1);
  }

  /** Drops the entries up to an index that the snapshot covers; MicroRaft keeps thousands. */
  void dropUpTo(long index) {
    ArrayRingbuffer<?> entries = entries();
    long last = Math.min(index, snapshotIndex());
    for (long sequence = entries.headSequence(); sequence < last; sequence++) {
      entries.set(sequence, null);
      entries.setHeadSequence(sequence + 1);
    }
    try {
      state().store().truncateLogEntriesUntil(last);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * After a snapshot MicroRaft has its log begin a fixed distance before it, even where those
   * entries were dropped earlier.
   */
  void skipDroppedEntries() {
    ArrayRingbuffer<?> entries = entries();
    while (entries.headSequence() < snapshotIndex()
        && entries.read(entries.headSequence()) == null) {
      entries.setHeadSequence(entries.headSequence() + 1);
    }
  }

  /** The sequence of an entry is its index less one. */
  private ArrayRingbuffer<?> entries() {
    try {
      Field field = RaftLog.class.getDeclaredField("log");
      field.setAccessible(true);
      return (ArrayRingbuffer<?>) field.get(log());
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("MicroRaft has no RaftLog.log (expected: version 0.7)", e);
    }
  }

  /**
   * Returns whether this node leads a member that lacks an entry, or a learner, for which MicroRaft
   * keeps nothing when it takes a snapshot.
   */
  boolean leadsMemberBehind(long index, Collection<? extends RaftEndpoint> except) {
    LeaderState leader = state().leaderState();
    return leader != null
        && state().remoteMembers().stream()
            .filter(member -> !except.contains(member))
            .anyMatch(
                member ->
                    !state().isVotingMember(member)
                        || leader.getFollowerState(member).matchIndex() < index);
  }

  boolean isTerminal() {
    return RaftNodeStatus.isTerminal(node.getStatus());
  }

  /**
   * Ends the asking for pre-votes, if a leader of this term was found meanwhile: the node would
   * never ask again.
   */
  void endPreVote() {
    RaftState state = state();
    RaftEndpoint leader = state.leader();
    if (state.preCandidateState() != null && leader != null) {
      state.toFollower(state.term());
      state.leader(leader);
    }
  }

  /**
   * Ends the candidacy of a term, if it still lasts, and asks for pre-votes again.
   *
   * <p>MicroRaft's own task does not know which election it belongs to, and begins another one at
   * once: one that is left over from an earlier candidacy ends the next too soon, and from then on
   * there are two of them. With a few, no election lasts until the votes are here.
   */
  void endCandidacy(int term) {
    if (state().role() == RaftRole.CANDIDATE && term() == term && !isTerminal()) {
      node.toFollower(term);
      node.runPreVote();
    }
  }

  /** Returns whether this node leads, and more voters than two, in an even number. */
  boolean leadsEvenVoters() {
    int voters = state().votingMemberCount();
    return state().leaderState() != null && voters > 2 && voters % 2 == 0;
  }

  Collection<RaftEndpoint> otherVoters() {
    return state().remoteVotingMembers();
  }

  int majority() {
    return state().leaderElectionQuorumSize();
  }

  /** Returns up to where this leader counts its own log. */
  long flushedIndex() {
    LeaderState leader = state().leaderState();
    return leader == null ? 0 : leader.flushedLogIndex();
  }

  /** Has somebody told when this leader counts more of its own log, on the loop. */
  void onFlushed(Runnable task) {
    flushed = task;
  }

  /**
   * Forgets which snapshot it was offered, while none of that is here: the next leader's may be an
   * older one.
   */
  void forgetOffer() {
    state().snapshotChunkCollector(null);
  }

  /**
   * Settles what a sync that begins now will cover.
   *
   * <p>MicroRaft's own task counts whatever is in the log when it runs, which after a sync beside
   * the loop would be too much.
   *
   * @return what to run when the sync has ended: counts it as flushed, if the node is still the
   *     leader it was; null if it is none now
   */
  @Nullable Runnable beginFlush() {
    log().flush();
    LeaderState leader = state().leaderState();
    if (leader == null || isTerminal()) {
      return null;
    }
    leader.flushTaskSubmitted(false);
    long last = lastIndex();
    return () -> endFlush(leader, last);
  }

  private void endFlush(LeaderState leader, long index) {
    // A leader never cuts its log, so what it had then it still has.
    if (state().leaderState() == leader && !isTerminal() && index > leader.flushedLogIndex()) {
      leader.flushedLogIndex(index);
      node.tryAdvanceCommitIndex();
      flushed.run();
    }
  }

  /**
   * Has the leader go on with a follower from {@code next}, if it still waits for an answer to what
   * it sent from {@code rejected} and {@code next} is a step back.
   *
   * @return whether it does
   */
  boolean stepBack(RaftEndpoint follower, long rejected, long next) {
    LeaderState leader = state().leaderState();
    FollowerState sent = leader == null ? null : leader.getFollowerStateOrNull(follower);
    if (sent == null
        || sent.nextIndex() != rejected
        || next >= rejected
        || next <= sent.matchIndex()) {
      return false;
    }
    sent.nextIndex(next);
    return true;
  }

  /**
   * Sends a follower the entries that were appended while it answered a request without any, as for
   * a read. MicroRaft goes on only after an answer that acknowledges something new, so they would
   * wait for the next heartbeat.
   */
  void resumeAppending(AppendEntriesSuccessResponse answer) {
    LeaderState leader = state().leaderState();
    FollowerState follower =
        leader == null ? null : leader.getFollowerStateOrNull(answer.getSender());
    long index = answer.getLastLogIndex();
    // Index 0 is an EarlyAck, of a follower that cannot take more yet.
    if (follower != null
        && index > 0
        && index == follower.matchIndex()
        && index < lastIndex()
        && !isTerminal()) {
      node.sendAppendEntriesRequest(answer.getSender());
    }
  }

  private RaftState state() {
    return node.state();
  }

  private RaftLog log() {
    return node.state().log();
  }
}
