package dev.quoin.kv.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.raft.Network.Packet;
import dev.quoin.kv.cluster.shard.group.GroupMember;
import dev.quoin.kv.consensus.raft.loop.GroupOptions;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.message.ReplicaStatus.Role;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GroupMemberTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final NodeId D = new NodeId("d");

  /** Long enough for the delayed commit notices and the responses in flight. */
  private static final Duration MOMENT = Duration.ofMillis(20);

  private final SimulatedGroup group =
      new SimulatedGroup(GroupOptions.defaults(), 1, List.of(A, B, C));

  @AfterEach
  void close() {
    group.close();
  }

  private GroupMember at(NodeId id) {
    return group.replica(id).member;
  }

  private void awaitSuccess(CompletableFuture<?> call) {
    group.await("the call to complete", call::isDone);
    call.join();
  }

  private KvException awaitFailure(CompletableFuture<?> call) {
    group.await("the call to complete", call::isDone);
    return (KvException) catchThrowableOfType(CompletionException.class, call::join).getCause();
  }

  private static Predicate<Packet> between(NodeId one, NodeId other) {
    return packet -> Set.of(one, other).containsAll(List.of(packet.from(), packet.to()));
  }

  @Test
  void everyMemberLearnsTheLeaderAndTheCommitIndex() {
    SimulatedReplica leader = group.elect(A);
    group.awaitCaughtUp();
    for (SimulatedReplica replica : group.replicas()) {
      awaitSuccess(replica.member.refresh());
      assertThat(replica.member.leader()).isEqualTo(A);
      assertThat(replica.member.commitIndex()).isPositive().isEqualTo(leader.lastIndex());
      assertThat(replica.member.members()).hasSize(3);
      assertThat(replica.leaderChanges).last().isEqualTo(A + " in " + leader.member.term());
    }
    assertThat(leader.member.leads()).isTrue();
    assertThat(leader.member.role()).isEqualTo(Role.LEADER);
  }

  @Test
  void transferLeadershipMakesTheTargetTheLeader() {
    GroupMember old = group.elect(A).member;
    awaitSuccess(old.consensus().transferLeadership(B));
    group.await("B to lead", at(B)::leads);
    group.await("the old leader to know the new one", () -> B.equals(old.leader()));
    group.commit(1);
  }

  @Test
  void addingPromotingAndRemovingALearnerAreIdempotent() {
    GroupMember leader = group.elect(A).member;
    SimulatedReplica learner = group.start(D);
    awaitSuccess(leader.consensus().addLearner(D));
    awaitSuccess(leader.consensus().addLearner(D));
    assertThat(leader.voters()).hasSize(3).doesNotContain(D);
    group.awaitCaughtUp();
    assertThat(learner.machine.hash()).isEqualTo(group.replica(A).machine.hash());
    group.run(MOMENT);
    awaitSuccess(leader.refresh());
    assertThat(leader.matchIndex(D)).isPositive().isEqualTo(leader.commitIndex());
    assertThat(learner.member.role()).isEqualTo(Role.LEARNER);
    awaitSuccess(leader.consensus().addVoter(D));
    awaitSuccess(leader.consensus().addVoter(D));
    assertThat(leader.voters()).hasSize(4).contains(D);
    awaitSuccess(leader.consensus().remove(D));
    awaitSuccess(leader.consensus().remove(D));
    assertThat(leader.members()).hasSize(3).doesNotContain(D);
  }

  @Test
  void followerRejectsMemberRemovalAndLeaderRejectsLeadershipTransferToANonMember() {
    GroupMember leader = group.elect(A).member;
    KvException refused = awaitFailure(at(B).consensus().remove(A));
    assertThat(refused.code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(refused.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    assertThat(awaitFailure(leader.consensus().transferLeadership(new NodeId("x"))).code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }

  @Test
  void writeProposedDuringALinearizableReadCommitsWithoutWaitingForAHeartbeat() {
    SimulatedReplica leader = group.elect(A);
    // With instant messages and syncs, time passes only if a replica waits for a timer.
    group.network.delay(packet -> 0);
    group.replicas().forEach(replica -> replica.syncBoundNanos = 1);
    group.run(MOMENT);
    long began = group.time.nanos();
    CompletableFuture<Long> read = leader.raft.readIndex();
    awaitSuccess(group.propose(leader));
    assertThat(read).isCompleted();
    assertThat(group.time.nanos() - began).isZero();
  }

  @Test
  void raftGroupElectsALeaderAfterAnUncommittedLearnerPromotionIsOverwritten() {
    SimulatedReplica old = group.elect(A);
    group.start(D);
    awaitSuccess(old.member.consensus().addLearner(D));
    group.run(Duration.ofSeconds(1));

    Predicate<Packet> lost = between(A, B).or(between(A, C));
    group.network.drop(lost);
    var _ = old.member.consensus().addVoter(D);
    group.await("the learner to receive its promotion", () -> at(D).role() != Role.LEARNER);
    group.kill(D);
    long common = group.replica(B).lastIndex();
    group.await(
        "B and C to store the first entry of another leader",
        () -> group.replica(B).lastIndex() > common && group.replica(C).lastIndex() > common);
    group.network.drop(lost.or(between(B, C)));
    NodeId next = at(B).leads() ? B : C;
    group.start(D);
    group.run(Duration.ofSeconds(1));
    assertThat(at(D).role()).isEqualTo(Role.LEARNER);

    group.losePower(next);
    group.network.heal();
    group.commit(1);
    assertThat(old.leaderChanges).noneMatch(change -> change.startsWith(D + " in"));
  }
}
