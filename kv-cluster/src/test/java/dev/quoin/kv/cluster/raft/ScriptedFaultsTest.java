package dev.quoin.kv.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.cluster.raft.Network.Packet;
import dev.quoin.kv.consensus.raft.loop.GroupOptions;
import dev.quoin.kv.spi.consensus.NodeId;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.VoteResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Schedules of crashes and lost messages that a group with the default options must survive. {@link
 * SafetyChecks} runs throughout each of them.
 */
class ScriptedFaultsTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final NodeId D = new NodeId("d");

  /** Long enough for a few heartbeats, and too short for an election. */
  private static final Duration MOMENT = Duration.ofMillis(250);

  private final SimulatedGroup group =
      new SimulatedGroup(GroupOptions.defaults(), 1, List.of(A, B, C));
  private final Network network = group.network;

  @AfterEach
  void close() {
    group.close();
  }

  @Test
  void learnerThatIsRemovedAndAddedAgainCatchesUpAndRestarts() {
    group.start(D);
    group.onLeader("D to be added", leader -> leader.member.consensus().addLearner(D));
    group.onLeader("D to be given up", leader -> leader.member.consensus().remove(D));
    group.onLeader("D to be added again", leader -> leader.member.consensus().addLearner(D));
    group.awaitCaughtUp();

    group.kill(D);
    group.start(D);
    group.onLeader("D to be promoted", leader -> leader.member.consensus().addVoter(D));

    assertThat(group.elect(D).member.voters()).containsExactlyInAnyOrder(A, B, C, D);
  }

  @Test
  void removedVoterCannotElectARestartedReplicaThatMissedTheMembershipChange() {
    SimulatedReplica first = group.elect(B);
    group.awaitCaughtUp();
    compact(first);
    // The entry after B's snapshot conflicts with the next leader's log.
    network.isolate(B);
    var _ = group.propose(first);
    group.run(MOMENT);
    group.kill(B);
    network.heal();
    addVoter(D);
    SimulatedReplica leader = group.elect(C);
    group.onLeader("the removal of A", current -> current.member.consensus().remove(A));

    SimulatedReplica restarted = group.start(B);
    group.await("B to receive the move", () -> restarted.lastIndex() == leader.lastIndex());
    assertThat(restarted.member.voters()).containsExactlyInAnyOrder(B, C, D);

    network.isolate(A, B);
    group.commit(1);
    group.run(Duration.ofSeconds(5));
    assertThat(group.leader()).isSameAs(leader);
  }

  @Test
  void restartingReplicaEndsUpWithTheCurrentVoterSetEvenIfEntriesArriveDuringStartup() {
    group.elect(A);
    addVoter(D);
    group.awaitCaughtUp();
    group.kill(B);
    SimulatedReplica restarting = group.open(B);

    group.commit(1);
    group.run(MOMENT);
    restarting.start();

    group.awaitCaughtUp();
    assertThat(restarting.member.voters()).containsExactlyInAnyOrder(A, B, C, D);
  }

  @Test
  void delayedAppendRequestDoesNotLowerTheCommitIndexOfAFollower() {
    group.elect(A);
    group.awaitCaughtUp();
    group.kill(C);
    group.commit(3 * group.options.maxPerRequest());
    SimulatedReplica follower = group.start(C);
    Packet late =
        intercept(packet ->
            packet.to().equals(C)
                && packet.message() instanceof AppendEntriesRequest request
                && !request.getLogEntries().isEmpty());
    long lateEnd = follower.lastIndex() + group.options.maxPerRequest() + 1;
    group.await(
        "C to commit more than the late request holds", () -> follower.commitIndex() > lateEnd);
    network.isolate(C);
    long committed = follower.commitIndex();
    assertThat(((AppendEntriesRequest) late.message()).getCommitIndex()).isGreaterThan(committed);

    network.deliver(late);
    group.run(MOMENT);

    assertThat(follower.commitIndex()).isEqualTo(committed);
  }

  @Test
  void followerAcceptsAnOlderSnapshotAfterTheLeaderThatOfferedANewerOneDied() {
    SimulatedReplica first = group.elect(A);
    group.kill(C);
    group.commit(10);
    group.awaitCaughtUp();
    compact(group.replica(B));
    group.commit(10);
    group.awaitCaughtUp();
    compact(first, C);
    SimulatedReplica follower = group.start(C);
    var _ = intercept(packet -> packet.message() instanceof InstallSnapshotResponse);
    group.kill(A);

    group.commit(1);

    assertThat(follower.snapshotIndex())
        .isEqualTo(group.replica(B).snapshotIndex())
        .isLessThan(first.snapshotIndex());
  }

  @Test
  void followerCatchesUpWhenOfferedASnapshotBelowItsCommitIndex() {
    SimulatedReplica leader = group.elect(A);
    SimulatedReplica follower = group.replica(C);
    group.awaitCaughtUp();
    // C receives and commits entries, but the leader does not learn of it.
    network.drop(packet -> packet.from().equals(C));
    group.commit(10);
    leader.compactUpTo(1, C);
    group.commit(10);
    group.awaitCaughtUp();
    leader.compactUpTo(leader.snapshotIndex(), C);
    group.commit(1);
    assertThat(follower.commitIndex()).isGreaterThan(leader.snapshotIndex());
    int term = leader.member.term();

    network.heal();
    group.awaitCaughtUp();

    assertThat(follower.member.term()).as("no election was needed").isEqualTo(term);
  }

  @Test
  void followerIgnoresASnapshotChunkFromADeposedLeader() {
    SimulatedReplica first = group.elect(A);
    group.kill(C);
    group.commit(10);
    compact(first, C);
    SimulatedReplica follower = group.start(C);
    Packet lastChunkRequest =
        intercept(packet ->
            packet.message() instanceof InstallSnapshotResponse
                && !follower.state().snapshotChunkCollector().getChunks().isEmpty());
    network.drop(packet -> true);
    group.await(
        "A to step down, and C to notice",
        () -> !first.member.leads() && follower.member.leader() == null);

    network.drop(packet -> !(packet.message() instanceof InstallSnapshotRequest));
    network.deliver(lastChunkRequest);
    group.run(MOMENT);

    assertThat(follower.snapshotIndex()).isZero();
    network.heal();
    group.commit(1);
    group.awaitCaughtUp();
  }

  @Test
  void powerLossDuringASnapshotInstallLeavesNoConflictingLogEntries() {
    SimulatedReplica deposed = group.elect(A);
    network.isolate(A);
    for (int i = 0; i < 30; i++) {
      var _ = group.propose(deposed);
    }
    SimulatedReplica leader = group.elect(B);
    group.commit(10);
    compact(leader, A);
    assertThat(deposed.lastIndex()).isGreaterThan(leader.snapshotIndex());
    int recordsBefore = deposed.disk.size();
    network.heal();
    group.await("A to install the snapshot", () -> deposed.snapshotIndex() > 0);
    network.isolate(A);

    for (int records = recordsBefore; records <= deposed.disk.size(); records++) {
      group.kill(A);
      group.replaceDisk(A, deposed.disk.prefix(records));
      SimulatedReplica restarted = group.start(A);
      if (restarted.snapshotIndex() > 0) {
        assertThat(restarted.lastIndex()).isEqualTo(leader.snapshotIndex());
      }
    }
    assertThat(group.replica(A).snapshotIndex()).isEqualTo(leader.snapshotIndex());
  }

  @Test
  void voterInALaterTermIsElectedAfterALearnersPromotionWasOverwrittenOnTheLearnerOnly() {
    SimulatedReplica promoter = group.elect(A);
    SimulatedReplica learner = group.start(D);
    group.onLeader("the addition of D", leader -> leader.member.consensus().addLearner(D));
    group.awaitCaughtUp();
    long common = learner.lastIndex();
    // Only A stores the promotion. B is elected next, and its entries reach only D.
    Predicate<Packet> lost =
        packet ->
            packet.from().equals(A)
                || packet.to().equals(A)
                || (packet.from().equals(C) && packet.message() instanceof PreVoteRequest)
                || (packet.to().equals(C) && packet.message() instanceof AppendEntriesRequest);
    network.drop(lost);
    var _ = promoter.member.consensus().addVoter(D);
    group.await("D to receive an entry of B", () -> learner.lastIndex() > common);
    int overwritingTerm = learner.state().term();
    network.drop(lost.or(packet -> packet.message() instanceof VoteResponse));
    group.await("a failed election", () -> group.replica(C).state().term() > overwritingTerm);
    group.kill(B);
    network.isolate(D);
    group.await("A to learn its term", () -> promoter.state().term() > overwritingTerm);
    assertThat(promoter.state().votingMembers()).hasSize(4);

    network.heal();
    group.commit(1);

    assertThat(group.leader()).isSameAs(promoter);
    assertThat(promoter.member.voters()).containsExactlyInAnyOrder(A, B, C);
  }

  @ParameterizedTest
  @CsvSource({"b, 0", "c, 0", "b, 70", "c, 70"})
  void followersReplaceALeaderThatRefusesConnectionsBeforeItsTimeout(
      String behind, int lateMillis) {
    group.elect(A);
    NodeId shorter = new NodeId(behind);
    NodeId longer = shorter.equals(B) ? C : B;
    network.isolate(shorter);
    group.commit(1);
    group.kill(A);
    network.heal();

    network.refuse(longer, A);
    group.run(Duration.ofMillis(lateMillis));
    network.refuse(shorter, A);
    group.run(Duration.ofMillis(100));

    assertThat(group.leader()).isSameAs(group.replica(longer));
  }

  @Test
  void followersElectALeaderEvenIfEverySyncTakesASecond() {
    group.elect(A);
    group.replicas().forEach(replica -> replica.syncDelayNanos = Duration.ofSeconds(1).toNanos());
    group.kill(A);

    group.commit(1);

    assertThat(group.leader()).isIn(group.replica(B), group.replica(C));
  }

  @Test
  void liveLeaderStaysWhenItRefusesTheConnectionsOfOneFollower() {
    SimulatedReplica leader = group.elect(A);
    int term = leader.member.term();

    for (int i = 0; i < 20; i++) {
      network.refuse(B, A);
      group.run(Duration.ofMillis(70));
    }
    group.run(MOMENT);

    assertThat(group.leader()).isSameAs(leader);
    assertThat(group.replica(B).member.leader()).isEqualTo(A);
    assertThat(group.replica(B).member.term()).isEqualTo(term);
  }

  @Test
  void replicaHaltsWhenItsStoreRejectsAnEntry() {
    SimulatedReplica leader = group.elect(A);

    var _ = leader.raft.node().replicate("not an Operation");

    assertThatThrownBy(() -> group.run(MOMENT)).hasMessageContaining("MicroRaft logged");
    assertThat(leader.raft.loop().haltedBy()).hasMessageContaining("the Raft node failed");
  }

  @Test
  void leadershipTransferFailsWhenItsTargetIsRemoved() {
    SimulatedReplica leader = group.elect(A);
    addVoter(D);
    // The transfer waits for this entry, and looks at its target again after a heartbeat period.
    var _ = group.propose(leader);
    CompletableFuture<Void> transfer = leader.member.consensus().transferLeadership(B);
    group.onLeader("the removal of B", current -> current.member.consensus().remove(B));

    group.await("the transfer to end", transfer::isDone);

    assertThat(transfer).isCompletedExceptionally();
    group.commit(1);
    assertThat(group.leader()).isSameAs(leader);
  }

  private void addVoter(NodeId id) {
    group.start(id);
    group.onLeader("the addition of " + id, leader -> leader.member.consensus().addLearner(id));
    group.awaitCaughtUp();
    group.onLeader("the promotion of " + id, leader -> leader.member.consensus().addVoter(id));
  }

  /** Replaces a replica's committed entries by a snapshot. */
  private void compact(SimulatedReplica replica, NodeId... absent) {
    long index = replica.commitIndex();
    replica.compactUpTo(index, absent);
    group.await(replica.id + " to take a snapshot", () -> replica.snapshotIndex() == index);
  }

  /** Waits for a matching packet and returns it undelivered. Leaves the network healed. */
  private Packet intercept(Predicate<Packet> condition) {
    List<Packet> held = new ArrayList<>();
    network.drop(packet -> condition.test(packet) && held.add(packet));
    group.await("a matching packet", () -> !held.isEmpty());
    network.heal();
    return held.get(0);
  }
}
