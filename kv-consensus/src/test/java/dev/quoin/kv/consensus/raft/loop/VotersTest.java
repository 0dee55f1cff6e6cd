package dev.quoin.kv.consensus.raft.loop;

import static dev.quoin.kv.consensus.raft.loop.IsolatedReplica.A;
import static dev.quoin.kv.consensus.raft.loop.IsolatedReplica.B;
import static dev.quoin.kv.consensus.raft.loop.IsolatedReplica.C;
import static dev.quoin.kv.consensus.raft.loop.IsolatedReplica.append;
import static dev.quoin.kv.consensus.raft.loop.IsolatedReplica.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.consensus.raft.cluster.MemoryLog;
import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups with one voter, and with members that do not vote. */
class VotersTest {
  private static final RaftId LEARNER = new RaftId("d@7");

  private static IsolatedReplica alone(MemoryLog disk) {
    return new IsolatedReplica(disk, A, List.of(A), 10_000);
  }

  /** Power is lost as soon as the node leads, before any write has requested a sync. */
  @Test
  void soleVoterLeadsInANewTermAfterPowerLoss() {
    MemoryLog disk = new MemoryLog();
    IsolatedReplica first = alone(disk);
    assertThat(first.leads()).isTrue();
    disk.losePower();
    IsolatedReplica second = alone(disk);
    assertThat(second.leads()).isTrue();
    assertThat(second.term()).isGreaterThan(first.term());
    assertThat(second.lastIndex()).as("the entries of both terms").isEqualTo(2);
  }

  @Test
  void lastRemainingVoterSyncsItsTermBeforeLeading() {
    MemoryLog disk = new MemoryLog();
    IsolatedReplica first = new IsolatedReplica(disk, A, List.of(A, B), 10_000);
    first.receive(append(B, 1, 0, 0, 0, entry(1, 1), removal(2, B, A)));
    assertThat(disk.durableTerm(1)).isEqualTo(1);

    first.syncsHeld = true;
    for (int i = 0; i < 100 && !first.leads(); i++) {
      first.advance(Duration.ofMillis(50));
    }

    assertThat(first.leads()).isTrue();
    disk.losePower();
    IsolatedReplica second = new IsolatedReplica(disk, A, List.of(A, B), 10_000);
    assertThat(second.term()).isEqualTo(first.term());
    assertThat(second.lastIndex()).isEqualTo(3);
  }

  /** No leader sends two uncommitted changes, and MicroRaft adopts only the first. */
  @Test
  void followerHaltsWithoutAcknowledgingIfItsActiveVoterSetDisagreesWithItsLog() {
    IsolatedReplica node =
        new IsolatedReplica(new MemoryLog(), A, List.of(A, B, C, LEARNER), 10_000);
    node.sent.clear();

    node.receive(append(B, 1, 0, 0, 0, removal(1, LEARNER, A, B, C), removal(2, C, A, B)));

    assertThat(node.halts)
        .singleElement()
        .extracting(Throwable::getMessage)
        .asString()
        .contains("uses the voters [a, b, c], but its log has [a, b]");
    assertThat(node.sent).isEmpty();
    assertThat(new IsolatedReplica(node.log).group.node().getEffectiveMembers().getVotingMembers())
        .as("the voters after a restart")
        .containsOnly(A, B);
  }

  private static LogEntry removal(long index, RaftId removed, RaftEndpoint... remaining) {
    return RaftCodec.logEntry(
        index,
        1,
        IsolatedReplica.MODELS
            .createUpdateRaftGroupMembersOpBuilder()
            .setMembers(List.of(remaining))
            .setVotingMembers(List.of(remaining))
            .setEndpoint(removed)
            .setMode(MembershipChangeMode.REMOVE_MEMBER)
            .build());
  }

  @Test
  void soleVoterWithAFailedDiskHaltsInsteadOfLeading() {
    MemoryLog disk = new MemoryLog();
    disk.failSyncs();
    IsolatedReplica node = alone(disk);
    assertThat(node.leads()).isFalse();
    assertThat(node.halts).hasSize(1);
    assertThat(node.sent).isEmpty();
  }

  /** B and C are cut off, while the learner, if any, keeps responding. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void leaderWithoutAMajorityOfVotersStepsDown(boolean learner) {
    IsolatedReplica node = new IsolatedReplica(new MemoryLog());
    node.elect(B);
    respond(node, Set.of(B, C), 5);
    if (learner) {
      var _ = node.group.node().changeMembership(LEARNER, MembershipChangeMode.ADD_LEARNER, 0);
      respond(node, Set.of(B, C, LEARNER), 5);
    }
    respond(node, Set.of(B, LEARNER), 30);
    assertThat(node.leads()).as("the leader and B are a majority").isTrue();
    respond(node, Set.of(LEARNER), 7);
    assertThat(node.leads()).isFalse();
  }

  @Test
  void candidateDoesNotCountALearnersVote() {
    IsolatedReplica node = new IsolatedReplica(new MemoryLog());
    node.elect(B);
    respond(node, Set.of(B, C), 5);
    var added = node.group.node().changeMembership(LEARNER, MembershipChangeMode.ADD_LEARNER, 0);
    respond(node, Set.of(B, C, LEARNER), 5);
    assertThat(added).isCompleted();

    IsolatedReplica restarted = new IsolatedReplica(node.log);
    int term = restarted.term() + 1;
    restarted.receive(IsolatedReplica.preVote(B, term, true));
    restarted.receive(IsolatedReplica.grantedVote(LEARNER, term));
    assertThat(restarted.leads()).isFalse();
    restarted.receive(IsolatedReplica.grantedVote(B, term));
    assertThat(restarted.leads()).isTrue();
  }

  /** A group has four voters while a replica moves. */
  @Test
  void entryOnHalfOfTheVotersIsNotCommitted() {
    IsolatedReplica node = leaderOfFour();
    var write = node.propose("w");
    node.run();
    respond(node, Set.of(B));
    assertThat(node.commitIndex()).isEqualTo(1);
    respond(node, Set.of(C));
    assertThat(node.commitIndex()).isEqualTo(2);
    assertThat(write).isDone();
  }

  @Test
  void leaderOfFourVotersIgnoresAnAcknowledgementFromAnOlderTerm() {
    IsolatedReplica node = leaderOfFour();
    var write = node.propose("w");
    node.run();

    node.receive(IsolatedReplica.appended(C, node.term() - 1, node.lastIndex(), 1));
    respond(node, Set.of(B));

    assertThat(write).isNotDone();
  }

  @Test
  void leaderOfFourVotersCountsItsOwnLogEntryOnlyAfterFsync() {
    IsolatedReplica node = leaderOfFour();
    node.syncsHeld = true;
    var write = node.propose("w");
    node.run();
    respond(node, Set.of(B, C));
    assertThat(write).as("durable on only two of four voters").isNotDone();
    node.syncsHeld = false;
    node.run();
    assertThat(write).isDone();
  }

  @Test
  void exactlyHalfOfTheVotersIsNoQuorumForALinearizableRead() {
    IsolatedReplica node = leaderOfFour();
    var read = node.group.readIndex();
    node.run();
    respond(node, Set.of(B));
    respond(node, Set.of(B));
    assertThat(read).isNotDone();
    respond(node, Set.of(C));
    assertThat(read).isCompletedWithValue(1L);
  }

  /** Returns a leader whose first entry is committed. */
  private static IsolatedReplica leaderOfFour() {
    IsolatedReplica node =
        new IsolatedReplica(new MemoryLog(), A, List.of(A, B, C, new RaftId("d")), 10_000);
    node.receive(IsolatedReplica.preVote(B, 1, true));
    node.receive(IsolatedReplica.preVote(C, 1, true));
    node.receive(IsolatedReplica.grantedVote(B, 1));
    node.receive(IsolatedReplica.grantedVote(C, 1));
    assertThat(node.leads()).isTrue();
    respond(node, Set.of(B, C));
    respond(node, Set.of(B, C));
    assertThat(node.commitIndex()).isEqualTo(1);
    return node;
  }

  /** Responds as these members for some heartbeats, and drops the messages to the others. */
  private static void respond(IsolatedReplica node, Set<RaftId> members, int heartbeats) {
    for (int i = 0; i < heartbeats; i++) {
      node.advance(Duration.ofMillis(100));
      respond(node, members);
      node.sent.clear();
    }
  }

  /** Responds as these members to the requests that were sent to them. */
  private static void respond(IsolatedReplica node, Set<RaftId> members) {
    List<IsolatedReplica.Sent> requests = List.copyOf(node.sent);
    node.sent.removeIf(one -> members.contains(one.target()));
    for (IsolatedReplica.Sent one : requests) {
      if (members.contains(one.target()) && one.message() instanceof AppendEntriesRequest request) {
        node.receive(
            IsolatedReplica.MODELS
                .createAppendEntriesSuccessResponseBuilder()
                .setGroupId(1L)
                .setSender(one.target())
                .setTerm(request.getTerm())
                .setLastLogIndex(request.getPreviousLogIndex() + request.getLogEntries().size())
                .setQuerySequenceNumber(request.getQuerySequenceNumber())
                .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
                .build());
      }
    }
  }
}
