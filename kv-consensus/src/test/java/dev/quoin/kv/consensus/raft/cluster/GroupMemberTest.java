package dev.quoin.kv.consensus.raft.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.consensus.group.GroupMember;
import dev.quoin.kv.consensus.raft.loop.GroupOptions;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.message.ReplicaStatus.Role;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GroupMemberTest {
  private final SimCluster cluster = new SimCluster(3, 1, GroupOptions.defaults(), 1);

  private GroupMember at(String node) {
    return cluster.nodes.get(node).members.get(1L);
  }

  private void awaitSuccess(CompletableFuture<?> change) {
    cluster.until("the change is decided", change::isDone);
    change.join();
  }

  private KvException awaitFailure(CompletableFuture<?> change) {
    cluster.until("the change is decided", change::isDone);
    return (KvException) catchThrowableOfType(CompletionException.class, change::join).getCause();
  }

  @Test
  void everyMemberLearnsTheLeaderAndTheCommitIndex() {
    cluster.commit(1, "word");
    // Commit updates are sent after a delay, so the virtual clock must advance.
    cluster.run(Duration.ofMillis(10));
    GroupMember leader = cluster.awaitLeader(1).members.get(1L);
    for (String node : List.of("a", "b", "c")) {
      cluster.until(
          node + " knows the leader and the commit index",
          () -> {
            var unused = at(node).refresh();
            return leader.self().equals(at(node).leader()) && at(node).commitIndex() == 2;
          });
      assertThat(at(node).members()).hasSize(3);
      assertThat(cluster.nodes.get(node).leaderChanges.get(1L))
          .last()
          .isEqualTo(leader.self() + " in " + leader.term());
    }
    assertThat(leader.leads()).isTrue();
    assertThat(leader.role()).isEqualTo(Role.LEADER);
  }

  @Test
  void transferLeadershipMakesTheTargetTheLeader() {
    cluster.commit(1, "before");
    GroupMember old = cluster.awaitLeader(1).members.get(1L);
    String next = old.self().text().equals("a") ? "b" : "a";
    awaitSuccess(old.consensus().transferLeadership(new NodeId(next)));
    cluster.until(next + " leads", () -> at(next).leads());
    cluster.until("the old leader knows the new one", () -> new NodeId(next).equals(old.leader()));
    cluster.commit(1, "after");
  }

  @Test
  void addingPromotingAndRemovingALearnerAreIdempotent() {
    cluster.commit(1, "before");
    NodeId four = new NodeId("d");
    GroupMember leader = cluster.awaitLeader(1).members.get(1L);
    cluster.join("d");
    awaitSuccess(leader.consensus().addLearner(four));
    awaitSuccess(leader.consensus().addLearner(four));
    assertThat(leader.voters()).hasSize(3).doesNotContain(four);
    cluster.until("the learner has caught up", () -> cluster.words("d", 1).contains("before"));
    cluster.until(
        "the leader knows that the learner has caught up",
        () -> {
          var unused = leader.refresh();
          return leader.matchIndex(four) == leader.commitIndex();
        });
    assertThat(at("d").role()).isEqualTo(Role.LEARNER);
    awaitSuccess(leader.consensus().addVoter(four));
    awaitSuccess(leader.consensus().addVoter(four));
    assertThat(leader.voters()).hasSize(4).contains(four);
    awaitSuccess(leader.consensus().remove(four));
    awaitSuccess(leader.consensus().remove(four));
    assertThat(leader.members()).hasSize(3).doesNotContain(four);
  }

  @Test
  void followerRejectsMemberRemovalAndLeaderRejectsLeadershipTransferToANonMember() {
    cluster.commit(1, "word");
    GroupMember leader = cluster.awaitLeader(1).members.get(1L);
    GroupMember follower = at(leader.self().text().equals("a") ? "b" : "a");
    KvException refused = awaitFailure(follower.consensus().remove(leader.self()));
    assertThat(refused.code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(refused.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    assertThat(awaitFailure(leader.consensus().transferLeadership(new NodeId("x"))).code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }

  @Test
  void writeProposedDuringALinearizableReadCommitsWithoutWaitingForAHeartbeat() {
    cluster.commit(1, "before");
    cluster.run(Duration.ofMillis(10));
    SimNode leader = cluster.awaitLeader(1);
    long began = cluster.clock.nanos();
    CompletableFuture<Long> read = leader.groups.get(1L).readIndex();
    awaitSuccess(SimCluster.propose(leader, 1, "during"));
    assertThat(read).isCompleted();
    assertThat(cluster.clock.nanos() - began).isZero();
  }

  @Test
  void raftGroupElectsALeaderAfterAnUncommittedLearnerPromotionIsOverwritten() {
    cluster.commit(1, "before");
    String old = cluster.awaitLeader(1).id.text();
    List<String> others = Stream.of("a", "b", "c").filter(name -> !name.equals(old)).toList();
    cluster.join("d");
    awaitSuccess(at(old).consensus().addLearner(new NodeId("d")));
    cluster.run(Duration.ofSeconds(1));

    others.forEach(other -> cluster.cut(old, other));
    var unused = at(old).consensus().addVoter(new NodeId("d"));
    cluster.until("the learner has its promotion", () -> at("d").role() != Role.LEARNER);
    cluster.crash("d");
    cluster.until("another leader", () -> others.stream().anyMatch(name -> at(name).leads()));
    cluster.cut(others.get(0), others.get(1));
    String next = others.stream().filter(name -> at(name).leads()).findAny().orElseThrow();
    cluster.start("d");
    cluster.run(Duration.ofSeconds(1));
    assertThat(at("d").role()).isEqualTo(Role.LEARNER);

    cluster.crash(next);
    cluster.heal();
    cluster.commit(1, "after");
    assertThat(cluster.nodes.get(old).leaderChanges.get(1L))
        .noneMatch(change -> change.startsWith("d in"));
  }
}
