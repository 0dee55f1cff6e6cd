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
import io.microraft.impl.state.LeadershipTransferState;
import io.microraft.impl.state.RaftState;
import io.microraft.impl.task.FlushTask;
import io.microraft.impl.task.HeartbeatTask;
import io.microraft.impl.task.LeaderElectionTimeoutTask;
import io.microraft.impl.task.TransferLeadershipTask;
import io.microraft.impl.util.ArrayRingbuffer;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Exposes the internal state of a MicroRaft node to the adapters. It depends on the implementation
 * of the version that {@link MicroRaftVersion} requires. Confined to the loop thread.
 */
final class NodeState {
  private static final Field HEARTBEAT_TIME =
      field(RaftNodeImpl.class, "lastLeaderHeartbeatTimestamp");
  private static final Field ENTRIES = field(RaftLog.class, "log");

  private final RaftNodeImpl node;
  private Runnable flushed = () -> {};

  NodeState(RaftNode node) {
    this.node = (RaftNodeImpl) node;
  }

  private static Field field(Class<?> owner, String name) {
    try {
      Field field = owner.getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      throw new LinkageError("MicroRaft lacks the field " + owner.getSimpleName() + "." + name, e);
    }
  }

  /** Initializes this class, which throws a LinkageError if a private field is not accessible. */
  static void resolveFields() {}

  /** Returns whether a task is MicroRaft's flush task, which the loop's sync replaces. */
  static boolean isFlush(Runnable task) {
    return task instanceof FlushTask;
  }

  static boolean isElectionTimeout(Runnable task) {
    return task instanceof LeaderElectionTimeoutTask;
  }

  /** Returns whether a task is the heartbeat task, in which a leader checks its quorum. */
  static boolean isHeartbeat(Runnable task) {
    return task instanceof HeartbeatTask;
  }

  /** Returns whether a task retries a leadership transfer. MicroRaft schedules it as a lambda. */
  static boolean isTransferRetry(Runnable task) {
    return task.getClass().getNestHost() == TransferLeadershipTask.class;
  }

  int term() {
    return state().term();
  }

  boolean isLeader() {
    return state().leaderState() != null;
  }

  /** Returns the leader if it is another node and a committed member, or else null. */
  @Nullable RaftEndpoint followed() {
    RaftEndpoint leader = state().leader();
    return leader != null && !isLeader() && state().committedGroupMembers().isKnownMember(leader)
        ? leader
        : null;
  }

  /**
   * Returns this node's position, from 0, among the voters that could replace a leader. The order
   * differs between groups, so that the leaderships of a failed node spread over the others.
   */
  int electionSlot(RaftEndpoint leader) {
    List<RaftEndpoint> voters = new ArrayList<>(state().effectiveGroupMembers().getVotingMembers());
    voters.remove(leader);
    voters.sort(Comparator.comparing(voter -> voter.getId().toString()));
    int position = voters.indexOf(state().localEndpoint());
    return position < 0 ? 0 : Math.floorMod(position + node.getGroupId().hashCode(), voters.size());
  }

  long heartbeatTimeoutNanos() {
    return SECONDS.toNanos(node.getConfig().getLeaderHeartbeatTimeoutSecs());
  }

  boolean hasLeaderTimedOut() {
    return node.isLeaderHeartbeatTimeoutElapsed();
  }

  /** Forgets when the leader was last heard, until its next request. */
  void timeOutLeader() {
    try {
      HEARTBEAT_TIME.setLong(node, 0);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot reset the heartbeat time of MicroRaft's RaftNodeImpl", e);
    }
  }

  /** Starts a pre-vote if this is a voter that has heard of no leader or candidate since a term. */
  void preVoteIfTimedOut(int term) {
    if (!isTerminal()
        && state().role() == RaftRole.FOLLOWER
        && term() == term
        && hasLeaderTimedOut()
        && majority() > 1) {
      if (hasLeader()) {
        node.leader(null);
      }
      node.runPreVote();
    }
  }

  /** Returns whether persisting this vote makes the node leader because it is the only voter. */
  boolean electsItself(@Nullable RaftEndpoint vote) {
    RaftState state = state();
    return state.leaderState() == null
        && state.localEndpoint().equals(vote)
        && state.remoteVotingMembers().isEmpty();
  }

  /**
   * Steps down unless a majority of the voters, including this leader, has responded within the
   * heartbeat timeout. MicroRaft's own check wrongly counts learners.
   */
  void stepDownWithoutMajority() {
    RaftState state = state();
    LeaderState leader = state.leaderState();
    if (leader == null) {
      return;
    }
    long timeout = SECONDS.toMillis(node.getConfig().getLeaderHeartbeatTimeoutSecs());
    long now = node.getClock().millis();
    int responsive = state.isVotingMember(state.localEndpoint()) ? 1 : 0;
    for (RaftEndpoint voter : state.remoteVotingMembers()) {
      if (now - leader.getFollowerState(voter).responseTimestamp() < timeout) {
        responsive++;
      }
    }
    if (responsive < state.leaderElectionQuorumSize()) {
      node.toFollower(term());
    }
  }

  long commitIndex() {
    return state().commitIndex();
  }

  long snapshotIndex() {
    return log().snapshotIndex();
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

  /** Returns the term at {@code index}, which must not be before the snapshot index. */
  int termAt(long index) {
    return index == snapshotIndex()
        ? log().snapshotEntry().getTerm()
        : log().getLogEntry(index).getTerm();
  }

  /** Returns the first entry after the snapshot with a term greater than {@code term}, or null. */
  @Nullable LogEntry firstEntryAfter(int term) {
    long index = lastIndex();
    while (index > snapshotIndex() && termAt(index) > term) {
      index--;
    }
    return index == lastIndex() ? null : log().getLogEntry(index + 1);
  }

  void forgetLeader(RaftEndpoint presumed) {
    if (presumed.equals(state().leader())) {
      node.leader(null);
    }
  }

  boolean hasLeader() {
    return state().leader() != null;
  }

  boolean isLeaderlessLearner() {
    return state().role() == RaftRole.LEARNER && !hasLeader() && !isTerminal();
  }

  /**
   * Clears the in-memory log in one step if {@code index} is past its end. MicroRaft would visit
   * every index up to there, which stalls all groups for a minute if the index is in the billions.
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

  /** Drops the entries up to {@code index} that the snapshot covers. MicroRaft keeps thousands. */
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
   * Advances the log's start past dropped entries. After a snapshot, MicroRaft sets the start to a
   * fixed distance before the snapshot, even if those entries are gone.
   */
  void skipDroppedEntries() {
    ArrayRingbuffer<?> entries = entries();
    while (entries.headSequence() < snapshotIndex()
        && entries.read(entries.headSequence()) == null) {
      entries.setHeadSequence(entries.headSequence() + 1);
    }
  }

  /** Returns MicroRaft's in-memory log, in which an entry's sequence is its index minus one. */
  private ArrayRingbuffer<?> entries() {
    try {
      return (ArrayRingbuffer<?>) ENTRIES.get(log());
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot access the field RaftLog.log of MicroRaft", e);
    }
  }

  /**
   * Returns whether this node is the leader and some member not in {@code except} lacks entry
   * {@code index} or is a learner. MicroRaft retains no entries for learners when it takes a
   * snapshot.
   */
  boolean leadsMemberBehind(long index, Collection<? extends RaftEndpoint> except) {
    LeaderState leader = state().leaderState();
    return leader != null
        && state().remoteMembers().stream()
            .filter(member -> !except.contains(member))
            .anyMatch(member ->
                !state().isVotingMember(member)
                    || leader.getFollowerState(member).matchIndex() < index);
  }

  boolean isTerminal() {
    return RaftNodeStatus.isTerminal(node.getStatus());
  }

  /**
   * Ends the candidacy in {@code term}, if it is still running, and starts a new pre-vote.
   *
   * <p>MicroRaft's timeout task does not know which election it belongs to, and immediately starts
   * another. A task left from an earlier candidacy thus ends the next one early, and such tasks
   * accumulate until no election lasts long enough to collect its votes.
   */
  void endCandidacy(int term) {
    if (state().role() == RaftRole.CANDIDATE && term() == term && !isTerminal()) {
      node.toFollower(term);
      node.runPreVote();
    }
  }

  /**
   * Binds a retry to the current leadership transfer, and fails the transfer if its target has been
   * removed by then. MicroRaft would throw a NullPointerException.
   */
  Runnable duringTransfer(Runnable retry) {
    LeadershipTransferState transfer = state().leadershipTransferState();
    return () -> {
      if (state().leadershipTransferState() != transfer) {
        return;
      }
      if (state().isVotingMember(transfer.endpoint())) {
        retry.run();
      } else {
        state()
            .completeLeadershipTransfer(
                new IllegalStateException(
                    "cannot transfer leadership to %s, which was removed from the group"
                        .formatted(transfer.endpoint())));
      }
    };
  }

  /** Returns whether this node is the leader of an even number of voters greater than two. */
  boolean leadsEvenVoters() {
    int voters = state().votingMemberCount();
    return state().leaderState() != null && voters > 2 && voters % 2 == 0;
  }

  Collection<RaftEndpoint> voters() {
    return state().votingMembers();
  }

  /** Returns the voters of the snapshot, or the initial ones if there is no snapshot. */
  Collection<RaftEndpoint> snapshotVoters() {
    return snapshotIndex() == 0
        ? state().initialMembers().getVotingMembers()
        : log().snapshotEntry().getGroupMembersView().getVotingMembers();
  }

  /** Returns the voters that an entry sets, or null if it is not a membership change. */
  @Nullable Collection<RaftEndpoint> votersSetAt(long index) {
    return log().getLogEntry(index).getOperation() instanceof UpdateRaftGroupMembersOp change
        ? change.getVotingMembers()
        : null;
  }

  Collection<RaftEndpoint> otherVoters() {
    return state().remoteVotingMembers();
  }

  int majority() {
    return state().leaderElectionQuorumSize();
  }

  /** Returns the last index that this leader has flushed, or 0 if the node is not the leader. */
  long flushedIndex() {
    LeaderState leader = state().leaderState();
    return leader == null ? 0 : leader.flushedLogIndex();
  }

  /** Sets a callback that runs on the loop whenever this leader's flushed index advances. */
  void onFlushed(Runnable task) {
    flushed = task;
  }

  /**
   * Captures the last index that a sync starting now will cover. MicroRaft's own flush task would
   * also count the entries appended while the sync runs.
   *
   * @return a task to run after the sync, which marks those entries as flushed if the node is still
   *     leader in the same term; or null if the node is not the leader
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
    // A leader never truncates its log, so it still has the entries that the sync covered.
    if (state().leaderState() == leader && !isTerminal() && index > leader.flushedLogIndex()) {
      leader.flushedLogIndex(index);
      node.tryAdvanceCommitIndex();
      flushed.run();
    }
  }

  /**
   * Lowers a follower's {@code nextIndex} from {@code rejected} to {@code next}, and returns true.
   * Returns false if {@code nextIndex} has changed since, or if {@code next} is not a valid step
   * back.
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
   * Forgets what a follower has acknowledged if its rejection shows that its log no longer reaches
   * that far, and returns whether it did. A new leader knows no more, so this is always safe.
   */
  boolean forgetLostEntries(RejectedAppend rejected) {
    LeaderState leader = state().leaderState();
    FollowerState sent = leader == null ? null : leader.getFollowerStateOrNull(rejected.sender());
    if (sent == null
        || sent.nextIndex() != rejected.expectedNextIndex()
        || sent.nextIndex() != sent.matchIndex() + 1
        || rejected.retryFrom() >= sent.matchIndex()) {
      return false;
    }
    sent.matchIndex(0);
    return true;
  }

  /**
   * Sends a follower the entries that were appended while an empty request, as for a read, was in
   * flight. MicroRaft only continues after a response that acknowledges new entries, so they would
   * wait for the next heartbeat.
   */
  void resumeAppending(AppendEntriesSuccessResponse response) {
    LeaderState leader = state().leaderState();
    FollowerState follower =
        leader == null ? null : leader.getFollowerStateOrNull(response.getSender());
    long index = response.getLastLogIndex();
    // Index 0 is an EarlyAck from a follower that cannot accept more entries yet.
    if (follower != null
        && index > 0
        && index == follower.matchIndex()
        && index < lastIndex()
        && !isTerminal()) {
      node.sendAppendEntriesRequest(response.getSender());
    }
  }

  private RaftState state() {
    return node.state();
  }

  private RaftLog log() {
    return node.state().log();
  }
}
