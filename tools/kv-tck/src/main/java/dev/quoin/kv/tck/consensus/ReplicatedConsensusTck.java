package dev.quoin.kv.tck.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.consensus.ConsensusGroup;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.message.ReplicaStatus;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests an implementation of consensus on groups with three voters, as well as with one. */
public abstract class ReplicatedConsensusTck extends ConsensusTck {
  /** Creates the kit. */
  protected ReplicatedConsensusTck() {}

  private TestGroup three() {
    return TestGroup.start(factory(), 3);
  }

  private static void awaitEverywhere(TestGroup group, long index) {
    group.until(() -> group.members().stream().allMatch(it -> it.machine.index() >= index));
  }

  @Test
  void followersApplyTheSameCommandsAndRejectTheirOwn() {
    try (TestGroup group = three()) {
      group.commit("one");
      long index = group.commit("two");
      awaitEverywhere(group, index);
      TestMember leader = group.leader();

      for (TestMember follower : group.othersThan(leader)) {
        assertThat(follower.machine.words()).containsSubsequence("one", "two");
        group.until(() -> follower.group.knownCommitIndex() >= index);
        group.isolate(follower);
        assertRejected(group.failure(follower.propose("three")));
        assertRejected(group.failure(follower.group.readIndex()));
      }
    }
  }

  @Test
  void followerAcknowledgesOnlyWhatItHasSynced() {
    try (TestGroup group = three()) {
      awaitEverywhere(group, group.commit("one"));
      TestMember leader = group.leader();
      List<TestMember> followers = group.othersThan(leader);
      followers.forEach(TestMember::holdSyncs);
      CompletableFuture<Long> proposal = leader.propose("two");
      group.until(() -> proposal.isDone() || followers.stream().allMatch(it -> it.isSyncHeld));

      assertThat(leader.machine.words()).doesNotContain("two");
      followers.forEach(TestMember::releaseSyncs);
      awaitEverywhere(group, group.commit("three"));
    }
  }

  @Test
  void replacedLeaderConfirmsNoStaleReadAndCommitsNothing() {
    try (TestGroup group = three()) {
      group.commit("one");
      TestMember old = group.leader();
      group.isolate(old);
      CompletableFuture<Long> lost = old.propose("lost");
      long index = group.commit("two");
      CompletableFuture<Long> read = old.group.readIndex();
      group.heal();
      group.until(read::isDone);

      assertThat(read.exceptionally(failure -> index).join()).isGreaterThanOrEqualTo(index);
      assertThat(group.failure(lost).code()).isEqualTo(ErrorCode.UNAVAILABLE);
      group.until(() -> Objects.equals(old.machine.leader(), old.group.leader()));
      awaitEverywhere(group, index);
      assertThat(old.machine.words()).containsSubsequence("one", "two").doesNotContain("lost");
    }
  }

  /** Returns a leader that is cut off, once it has appended an entry that it cannot commit. */
  private static Pending appendAlone(
      TestGroup group, Function<TestMember, CompletableFuture<?>> call) {
    while (true) {
      TestMember leader = group.leader();
      group.isolate(leader);
      long before = leader.storage.lastIndex();
      CompletableFuture<?> result = call.apply(leader);
      group.until(() -> result.isDone() || leader.storage.lastIndex() > before);
      if (leader.storage.lastIndex() > before) {
        return new Pending(leader, result);
      }
      // A busy machine has let the leader step down first.
      group.heal();
    }
  }

  private record Pending(TestMember leader, CompletableFuture<?> result) {}

  @Test
  void appendedCommandIsInDoubtAfterALossOfLeadership() {
    try (TestGroup group = three()) {
      Pending pending = appendAlone(group, leader -> leader.propose("word"));
      group.commit("other");
      group.heal();

      assertThat(group.failure(pending.result).outcome()).isEqualTo(Outcome.IN_DOUBT);
    }
  }

  @Test
  void appendedCommandIsInDoubtAfterAStop() {
    try (TestGroup group = three()) {
      Pending pending = appendAlone(group, leader -> leader.propose("word"));
      group.result(pending.leader.group.stop());

      assertThat(group.failure(pending.result).outcome()).isEqualTo(Outcome.IN_DOUBT);
    }
  }

  @Test
  void uncommittedChangeOfTheMembersIsNotReportedAsCommitted() {
    try (TestGroup group = three()) {
      NodeId added = TestGroup.id(4);
      ConsensusGroup leader = appendAlone(group, it -> it.group.addLearner(added)).leader.group;
      group.until(() -> leader.membership().members().contains(added));

      assertThat(leader.committedMembership().members()).doesNotContain(added);
    }
  }

  @Test
  void followerWithoutRoomAppendsNothing() {
    try (TestGroup group = three()) {
      awaitEverywhere(group, group.commit("one"));
      TestMember full = group.othersThan(group.leader()).get(0);
      full.hasRoom = false;
      long index = group.commit("two");
      group.until(() -> full.wasRefusedRoom || full.storage.lastIndex() >= index);

      assertThat(full.storage.lastIndex()).isLessThan(index);
      full.hasRoom = true;
      awaitEverywhere(group, index);
    }
  }

  @Test
  void committedCommandsSurviveALossOfPowerOnAllMembers() {
    try (TestGroup group = three()) {
      group.commit("one");
      List<TestMember> before = group.members();
      before.forEach(group::losePower);
      before.forEach(member -> group.start(member.id));
      awaitEverywhere(group, group.commit("two"));

      assertThat(group.members())
          .allSatisfy(
              member -> assertThat(member.machine.words()).containsSubsequence("one", "two"));
    }
  }

  @Test
  void followerInstallsASnapshotOnlyOnceItHasTheState() {
    try (TestGroup group = three()) {
      awaitEverywhere(group, group.commit("one"));
      TestMember absent = group.othersThan(group.leader()).get(0);
      group.isolate(absent);
      absent.machine.hasState = false;
      IntStream.range(0, 5).forEach(i -> group.commit("missed"));
      long index = group.commit("two");
      for (TestMember member : group.othersThan(absent)) {
        group.until(() -> {
          member.group.compact(index, List.of(absent.id));
          return member.storage.firstIndex() > absent.storage.lastIndex() + 2;
        });
      }
      group.heal();
      group.until(() -> absent.machine.wasAskedForState);
      group.commit("three");
      absent.machine.hasState = true;
      awaitEverywhere(group, group.commit("four"));

      assertThat(absent.machine.wasRestored).isTrue();
      assertThat(absent.machine.words()).containsSubsequence("one", "two", "three", "four");
    }
  }

  @Test
  void newMemberLearnsVotesLeadsAndRemovesAnother() {
    try (TestGroup group = three()) {
      group.commit("one");
      TestMember added = group.start(TestGroup.id(4).joined(9));
      group.onLeader(leader -> leader.group.addLearner(added.id));
      awaitEverywhere(group, group.commit("two"));
      assertThat(added.group.role()).isEqualTo(ReplicaStatus.Role.LEARNER);
      assertThat(added.group.membership().voters()).doesNotContain(added.id);
      group.until(() ->
          group.onLeader(it -> it.group.progress()).matchIndexes().getOrDefault(added.id, 0L) > 0);

      group.onLeader(leader -> leader.group.addVoter(added.id));
      group.onLeader(leader -> leader.group.addVoter(added.id));
      group.onLeader(leader -> leader.group.transferLeadership(added.id));
      group.until(added::leads);
      NodeId removed = TestGroup.id(1);
      group.onLeader(leader -> leader.group.remove(removed));
      group.commit("three");

      assertThat(group.leader().group.committedMembership().voters())
          .containsExactlyInAnyOrder(TestGroup.id(2), TestGroup.id(3), added.id);
      assertThat(added.machine.words()).containsSubsequence("one", "two");
    }
  }
}
