package dev.quoin.kv.tck.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.consensus.Consensus;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.consensus.ConsensusGroup;
import dev.quoin.kv.spi.consensus.GroupConfig;
import dev.quoin.kv.spi.consensus.GroupSnapshot;
import dev.quoin.kv.spi.consensus.LoggedEntry;
import dev.quoin.kv.spi.consensus.Membership;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.tck.internal.MemoryStorage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests an implementation of consensus on groups with one voter. Extend it in your tests, or extend
 * {@link ReplicatedConsensusTck} if the implementation supports several.
 *
 * <p>Every test also checks that entries reach the state machine in order, and only once they are
 * durable on a majority.
 */
public abstract class ConsensusTck {
  /** Creates the kit. */
  protected ConsensusTck() {}

  /** Returns the implementation to test. */
  protected abstract ConsensusFactory factory();

  private TestGroup single() {
    return TestGroup.start(factory(), 1);
  }

  @Test
  void commandsAreAppliedInTheOrderOfTheirProposals() {
    try (TestGroup group = single()) {
      TestMember leader = group.leader();
      List<String> words = IntStream.range(0, 200).mapToObj(i -> "word" + i).toList();
      List<CompletableFuture<Long>> proposals = words.stream().map(leader::propose).toList();
      List<Long> indexes = proposals.stream().map(group::result).toList();

      assertThat(indexes).isSorted().doesNotHaveDuplicates();
      assertThat(leader.machine.words()).isEqualTo(words);
      assertThat(leader.machine.attachments()).isEqualTo(words);
    }
  }

  @Test
  void leaderReportsItsState() {
    try (TestGroup group = single()) {
      long index = group.commit("word");
      TestMember leader = group.leader();
      ConsensusGroup member = leader.group;
      group.until(() -> leader.id.equals(leader.machine.leader()));

      assertThat(member.role()).isEqualTo(ReplicaStatus.Role.LEADER);
      assertThat(member.membership().voters()).containsExactly(leader.id);
      assertThat(member.committedMembership()).isEqualTo(member.membership());
      assertThat(member.knownCommitIndex()).isGreaterThanOrEqualTo(index);
      assertThat(member.commitIndexAsLeader(member.term())).isGreaterThanOrEqualTo(index);
      assertThat(member.commitIndexAsLeader(member.term() + 1)).isZero();
      assertThat(group.result(member.progress()).commitIndex()).isGreaterThanOrEqualTo(index);
    }
  }

  @Test
  void nodeCanReadTheIdentityAndTheCommandsFromTheStorage() {
    try (TestGroup group = single()) {
      long index = group.commit("word");
      TestMember leader = group.leader();

      assertThat(leader.storage.identity()).isEqualTo(leader.id);
      assertThat(leader.storage.entry(index))
          .isEqualTo(
              new LoggedEntry(index, leader.group.term(), LoggedEntry.COMMAND, Bytes.utf8("word")));
    }
  }

  @Test
  void commandIsNotCommittedBeforeItIsDurable() {
    try (TestGroup group = single()) {
      TestMember leader = group.leader();
      leader.holdSyncs();
      CompletableFuture<Long> proposal = leader.propose("word");
      group.until(
          () -> proposal.isDone() || (leader.isSyncHeld && leader.consensus.blockedNanos() > 0));

      assertThat(proposal).isNotDone();
      leader.releaseSyncs();
      assertThat(group.result(proposal)).isPositive();
    }
  }

  @Test
  void committedCommandsSurviveALossOfPower() {
    try (TestGroup group = single()) {
      group.commit("one");
      group.commit("two");
      TestMember before = group.leader();
      int term = before.group.term();
      group.losePower(before);
      TestMember after = group.start(before.id);
      group.commit("three");

      assertThat(after.machine.words()).containsExactly("one", "two", "three");
      assertThat(after.machine.attachments()).containsExactly("three");
      assertThat(after.group.term()).isGreaterThan(term);
    }
  }

  @Test
  void readIndexCoversEveryAppliedCommand() {
    try (TestGroup group = single()) {
      for (int i = 0; i < 3; i++) {
        long index = group.commit("word");
        assertThat(group.result(group.leader().group.readIndex()))
            .isBetween(index, group.leader().storage.lastIndex());
      }
    }
  }

  @Test
  void memberRestartsFromTheSnapshotOfACompaction() {
    try (TestGroup group = single()) {
      long index = group.commit("one");
      TestMember before = group.leader();
      before.group.compact(index, List.of());
      group.until(() -> before.storage.snapshot() != null);
      group.commit("two");
      group.losePower(before);
      TestMember after = group.start(before.id);
      group.commit("three");

      assertThat(after.machine.wasRestored).isTrue();
      assertThat(after.machine.words()).containsExactly("one", "two", "three");
    }
  }

  @Test
  void memberTakesSnapshotsWithoutBeingAsked() {
    try (TestGroup group = single()) {
      TestMember leader = group.leader();
      for (int round = 0; round < 2 * TestGroup.SNAPSHOT_EVERY / 100; round++) {
        Stream.generate(() -> leader.propose("word")).limit(100).toList().forEach(group::result);
      }

      group.until(() -> leader.storage.snapshot() != null);
    }
  }

  @Test
  void groupsOfOneNodeAreIndependent() {
    try (TestGroup group = single();
        TestGroup second = new TestGroup(factory(), 1)) {
      TestMember first = group.leader();
      WordList words = new WordList(second);
      MemoryStorage storage = second.disk(first.id);
      first.shareSyncsWith(storage);
      GroupConfig config =
          new GroupConfig(2, first.id, List.of(first.id), TestGroup.SNAPSHOT_EVERY);
      ConsensusGroup other = first.consensus.open(config, storage, words);
      second.result(other.start());
      second.until(() -> other.commitIndexAsLeader(other.term()) > 0);
      second.result(other.propose(Bytes.utf8("other"), null));
      second.result(other.stop());
      group.commit("first");

      assertThat(words.words()).containsExactly("other");
      assertThat(first.machine.words()).containsExactly("first");
    }
  }

  @Test
  void memberContinuesFromAStorageThatTheNodeHasPrepared() {
    try (TestGroup group = new TestGroup(factory(), 1)) {
      NodeId id = TestGroup.id(1);
      Membership members = Membership.initial(List.of(id));
      MemoryStorage disk = group.disk(id);
      disk.saveIdentity(id, true);
      disk.saveInitialMembers(members);
      disk.saveTerm(1, null);
      List<Bytes> chunks = List.of(Bytes.utf8("words"), Bytes.utf8("old"));
      disk.saveSnapshot(new GroupSnapshot(1L << 40, 1, members, chunks));
      disk.syncUpTo(disk.written());
      TestMember member = group.start(id);

      assertThat(group.commit("new")).isGreaterThan(1L << 40);
      assertThat(member.machine.words()).containsExactly("old", "new");
    }
  }

  @Test
  void failedSyncHaltsWithoutCommitting() {
    try (TestGroup group = single()) {
      TestMember leader = group.leader();
      leader.failSyncs();
      var _ = leader.propose("word");

      assertThat(group.result(leader.halted)).isInstanceOf(KvException.class);
      assertThat(leader.group.isRunning()).isFalse();
      assertThat(leader.machine.words()).isEmpty();
    }
  }

  @Test
  void exceptionOfTheStateMachineHaltsBeforeTheNextCommand() {
    TestMember leader;
    try (TestGroup group = single()) {
      leader = group.leader();
      leader.holdSyncs();
      var _ = Stream.of("one", WordList.POISON, "two").map(leader::propose).toList();
      leader.releaseSyncs();

      assertThat(group.result(leader.halted)).hasMessage(WordList.POISON);
    }
    assertThat(leader.machine.words()).containsExactly("one");
  }

  @Test
  void stoppedMemberRejectsProposalsAndReads() {
    try (TestGroup group = single()) {
      TestMember leader = group.leader();
      group.result(leader.group.stop());

      assertRejected(group.failure(leader.propose("word")));
      assertRejected(group.failure(leader.group.readIndex()));
    }
  }

  static void assertRejected(KvException failure) {
    assertThat(failure.code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
  }

  @Test
  void tasksOfTheNodeRunInOrderAndWaitForTheSyncOfItsWrites() {
    try (TestGroup group = single()) {
      TestMember leader = group.leader();
      Consensus loop = leader.consensus;
      List<String> ran = new CopyOnWriteArrayList<>();
      leader.holdSyncs();
      loop.execute(() -> {
        loop.execute(() -> ran.add("second"));
        ran.add("first");
      });
      group.until(() -> ran.size() == 2);
      loop.beforeSync(() -> {
        leader.storage.saveIdentity(leader.id, true);
        loop.whenDurable(() -> ran.add("durable"));
      });
      group.until(() -> leader.isSyncHeld || ran.size() == 3);

      assertThat(ran).containsExactly("first", "second");
      leader.releaseSyncs();
      group.until(() -> ran.contains("durable"));
    }
  }
}
