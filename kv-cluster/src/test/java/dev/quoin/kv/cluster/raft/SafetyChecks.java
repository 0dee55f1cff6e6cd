package dev.quoin.kv.cluster.raft;

import dev.quoin.kv.cluster.shard.log.GroupLog;
import dev.quoin.kv.cluster.shard.log.SnapshotMetadata;
import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import dev.quoin.kv.spi.consensus.LoggedEntry;
import dev.quoin.kv.spi.consensus.NodeId;
import io.microraft.RaftEndpoint;
import io.microraft.RaftRole;
import io.microraft.impl.state.RaftState;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks Raft's safety properties after every turn of every replica. It keeps the first violation
 * instead of throwing it, because MicroRaft catches what its callbacks throw.
 */
final class SafetyChecks {
  /** An index and a term, which identify an entry and the whole log before it. */
  private record Position(long index, int term) {}

  /**
   * A committed entry, as the first replica applied it.
   *
   * @param hash the state after the entry
   * @param knownInTerm the term of that replica; no leader of this or a later term may lack it
   */
  private record Committed(int term, int hash, int knownInTerm) {}

  /** The committed entries by index, starting with the empty log. */
  private final List<Committed> committed = new ArrayList<>(List.of(new Committed(0, 0, 0)));

  private final Map<Position, Set<RaftEndpoint>> votersAt = new HashMap<>();
  private final Map<Integer, NodeId> leaders = new HashMap<>();
  private final Map<SimulatedReplica, Long> commitIndices = new HashMap<>();
  private @Nullable AssertionError violation;
  private int installedSnapshots;
  private long lastCommand;

  SafetyChecks(List<NodeId> founders) {
    votersAt.put(new Position(0, 0), RaftId.wrap(founders));
  }

  /** Returns the highest index that any replica has committed. */
  long commitIndex() {
    return committed.size() - 1L;
  }

  /** Returns the index of the last committed entry that is no membership change. */
  long lastCommand() {
    return lastCommand;
  }

  /** Returns how many snapshots replicas have received from a leader. */
  int installedSnapshots() {
    return installedSnapshots;
  }

  int leaderCount() {
    return leaders.size();
  }

  void applied(SimulatedReplica replica, long index) {
    int term = termAt(replica.log, index);
    if (index == committed.size()) {
      committed.add(new Committed(term, replica.machine.hash(), replica.member.term()));
      lastCommand = replica.log.entry(index).kind() == RaftCodec.COMMAND ? index : lastCommand;
      // Read the entry now, because a snapshot may replace it before the turn ends.
      var _ = votersAt(replica.log, index);
    }
    checkCommitted(replica, index, term);
  }

  void installed(SimulatedReplica replica, long index) {
    installedSnapshots += commitIndices.containsKey(replica) ? 1 : 0;
    checkCommitted(replica, index, termAt(replica.log, index));
  }

  private void checkCommitted(SimulatedReplica replica, long index, int term) {
    if (!isCommitted(index, term) || committed.get((int) index).hash != replica.machine.hash()) {
      fail("%s committed another entry at index %s than the others".formatted(replica.id, index));
    }
  }

  private boolean isCommitted(long index, int term) {
    return index < committed.size() && committed.get((int) index).term == term;
  }

  void afterTurn(SimulatedReplica replica) {
    RaftState state = replica.state();
    if (replica.lastIndex() != state.log().lastLogOrSnapshotIndex()
        || replica.snapshotIndex() != state.log().snapshotIndex()
        || termAt(replica.log, replica.lastIndex()) != state.log().lastLogOrSnapshotTerm()
        || replica.log.state().term() != state.term()
        || (replica.log.state().vote() == null) != (state.votedEndpoint() == null)) {
      fail("the store of " + replica.id + " differs from its memory");
      return;
    }
    checkCommitIndex(replica);
    checkVoters(replica);
    if (state.role() == RaftRole.LEADER) {
      checkLeader(replica);
    }
  }

  private void checkCommitIndex(SimulatedReplica replica) {
    long index = replica.commitIndex();
    Long before = commitIndices.put(replica, index);
    if (before != null && index < before) {
      fail("the commit index of %s fell from %s to %s".formatted(replica.id, before, index));
    } else if (index != replica.state().lastApplied()) {
      fail(replica.id + " did not apply its committed entries");
    } else if (index > replica.lastIndex() || !isCommitted(index, termAt(replica.log, index))) {
      fail("%s replaced its committed entry %s".formatted(replica.id, index));
    }
  }

  private void checkVoters(SimulatedReplica replica) {
    RaftState state = replica.state();
    Set<RaftEndpoint> logged = votersAt(replica.log, replica.lastIndex());
    if (logged.size() != state.votingMemberCount() || !logged.containsAll(state.votingMembers())) {
      fail("the voters of %s differ from those in its log, %s".formatted(replica.id, logged));
    } else if (logged.contains(new RaftId(replica.id)) == (state.role() == RaftRole.LEARNER)) {
      fail("the role of " + replica.id + " contradicts its voters");
    }
  }

  private void checkLeader(SimulatedReplica replica) {
    int term = replica.member.term();
    NodeId other = leaders.putIfAbsent(term, replica.id);
    if (other != null && !other.equals(replica.id)) {
      fail("%s and %s both lead term %s".formatted(other, replica.id, term));
    }
    int index = committed.size() - 1;
    if (term >= committed.get(index).knownInTerm
        && (replica.lastIndex() < index || !isCommitted(index, termAt(replica.log, index)))) {
      fail("%s leads without the committed entry %s".formatted(replica.id, index));
    }
  }

  /** Returns the voters of the last membership change up to an index, reading each entry once. */
  private Set<RaftEndpoint> votersAt(GroupLog log, long index) {
    long known = index;
    Set<RaftEndpoint> voters = votersAt.get(new Position(known, termAt(log, known)));
    while (voters == null) {
      known--;
      voters = votersAt.get(new Position(known, termAt(log, known)));
    }
    for (long next = known + 1; next <= index; next++) {
      LoggedEntry entry = log.entry(next);
      if (entry.term() < termAt(log, next - 1)) {
        fail("the term of entry " + next + " is older than that of the entry before it");
      }
      if (RaftCodec.decode(entry.kind(), entry.data()) instanceof UpdateRaftGroupMembersOp change) {
        voters = Set.copyOf(change.getVotingMembers());
      }
      votersAt.put(new Position(next, entry.term()), voters);
    }
    return voters;
  }

  private static int termAt(GroupLog log, long index) {
    SnapshotMetadata snapshot = log.state().snapshot();
    return index == snapshot.index() ? snapshot.term() : log.term(index);
  }

  void fail(String what) {
    fail(what, null);
  }

  void fail(String what, @Nullable Throwable cause) {
    if (violation == null) {
      violation = new AssertionError(what, cause);
    }
  }

  @Nullable AssertionError violation() {
    return violation;
  }
}
