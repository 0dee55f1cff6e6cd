package dev.quoin.kv.consensus.raft.loop;

import static dev.quoin.kv.consensus.raft.loop.Lab.A;
import static dev.quoin.kv.consensus.raft.loop.Lab.B;
import static dev.quoin.kv.consensus.raft.loop.Lab.C;
import static dev.quoin.kv.consensus.raft.loop.Lab.append;
import static dev.quoin.kv.consensus.raft.loop.Lab.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.consensus.raft.cluster.MemoryLog;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import dev.quoin.kv.consensus.raft.codec.RaftCodec;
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
  private static final NodeId LEARNER = new NodeId("d").joined(7);

  private static Lab alone(MemoryLog disk) {
    return new Lab(disk, A, List.of(A), 10_000);
  }

  /** Power is lost as soon as it leads, before anybody has asked for a sync. */
  @Test
  void aSoleVoterLeadsOnceInATerm() {
    MemoryLog disk = new MemoryLog();
    Lab first = alone(disk);
    assertThat(first.leads()).isTrue();
    disk.losePower();
    Lab second = alone(disk);
    assertThat(second.leads()).isTrue();
    assertThat(second.term()).isGreaterThan(first.term());
    assertThat(second.lastIndex()).as("what the first had committed, and more").isEqualTo(2);
  }

  @Test
  void aVoterWhoseLastFellowHasLeftLeadsOnceInATerm() {
    MemoryLog disk = new MemoryLog();
    Lab first = new Lab(disk, A, List.of(A, B), 10_000);
    first.tell(append(B, 1, 0, 0, 0, entry(1, 1), removal(2, B, A)));
    disk.losePower();
    int durable = new Lab(disk, A, List.of(A, B), 10_000).term();
    assertThat(durable).isEqualTo(1);

    first.syncsHeld = true;
    for (int i = 0; i < 100 && !first.leads(); i++) {
      first.advance(Duration.ofMillis(50));
    }

    assertThat(first.leads()).isTrue();
    disk.losePower();
    Lab second = new Lab(disk, A, List.of(A, B), 10_000);
    assertThat(second.term()).isEqualTo(first.term());
    assertThat(second.lastIndex()).isEqualTo(3);
  }

  /** No leader sends two uncommitted changes, and MicroRaft adopts only the first. */
  @Test
  void followerHaltsWithoutAcknowledgingIfItsVotersDifferFromItsLog() {
    Lab lab = new Lab(new MemoryLog(), A, List.of(A, B, C, LEARNER), 10_000);
    lab.sent.clear();

    lab.tell(append(B, 1, 0, 0, 0, removal(1, LEARNER, A, B, C), removal(2, C, A, B)));

    assertThat(lab.halts)
        .singleElement()
        .extracting(Throwable::getMessage)
        .asString()
        .contains("uses the voters [a, b, c], but its log has [a, b]");
    assertThat(lab.sent).isEmpty();
    assertThat(new Lab(lab.log).group.node().getEffectiveMembers().getVotingMembers())
        .as("the voters after a restart")
        .containsOnly(A, B);
  }

  private static LogEntry removal(long index, NodeId removed, RaftEndpoint... remaining) {
    return RaftCodec.logEntry(
        index,
        1,
        Lab.MODELS
            .createUpdateRaftGroupMembersOpBuilder()
            .setMembers(List.of(remaining))
            .setVotingMembers(List.of(remaining))
            .setEndpoint(removed)
            .setMode(MembershipChangeMode.REMOVE_MEMBER)
            .build());
  }

  @Test
  void aSoleVoterWhoseDeviceFailsIsNoLeader() {
    MemoryLog disk = new MemoryLog();
    disk.breakDown();
    Lab lab = alone(disk);
    assertThat(lab.leads()).isFalse();
    assertThat(lab.halts).hasSize(1);
    assertThat(lab.sent).isEmpty();
  }

  /** B and C are cut off; a learner, if there is one, goes on answering. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLeaderWithoutAMajorityOfVotersStepsDown(boolean learner) {
    Lab lab = new Lab(new MemoryLog());
    lab.elect(B);
    answer(lab, Set.of(B, C), 5);
    if (learner) {
      var unused = lab.group.node().changeMembership(LEARNER, MembershipChangeMode.ADD_LEARNER, 0);
      answer(lab, Set.of(B, C, LEARNER), 5);
    }
    answer(lab, Set.of(B, LEARNER), 30);
    assertThat(lab.leads()).as("B is a majority with it").isTrue();
    answer(lab, Set.of(LEARNER), 7);
    assertThat(lab.leads()).isFalse();
  }

  @Test
  void candidateDoesNotCountALearnersVote() {
    Lab lab = new Lab(new MemoryLog());
    lab.elect(B);
    answer(lab, Set.of(B, C), 5);
    var added = lab.group.node().changeMembership(LEARNER, MembershipChangeMode.ADD_LEARNER, 0);
    answer(lab, Set.of(B, C, LEARNER), 5);
    assertThat(added).isCompleted();

    Lab restarted = new Lab(lab.log);
    int term = restarted.term() + 1;
    restarted.tell(Lab.preVote(B, term, true));
    restarted.tell(Lab.grantedVote(LEARNER, term));
    assertThat(restarted.leads()).isFalse();
    restarted.tell(Lab.grantedVote(B, term));
    assertThat(restarted.leads()).isTrue();
  }

  /** With four voters, as there are while a replica moves. */
  @Test
  void whatHalfOfTheVotersHaveIsNotCommitted() {
    Lab lab = leaderOfFour();
    var write = lab.propose("w");
    lab.run();
    answer(lab, Set.of(B));
    assertThat(lab.commitIndex()).isEqualTo(1);
    answer(lab, Set.of(C));
    assertThat(lab.commitIndex()).isEqualTo(2);
    assertThat(write).isDone();
  }

  @Test
  void leaderOfFourDoesNotCountAnAcknowledgementOfAnOlderTerm() {
    Lab lab = leaderOfFour();
    var write = lab.propose("w");
    lab.run();

    lab.tell(Lab.appended(C, lab.term() - 1, lab.lastIndex(), 1));
    answer(lab, Set.of(B));

    assertThat(write).isNotDone();
  }

  @Test
  void aLeaderOfFourCountsWhatIsOnItsOwnDisk() {
    Lab lab = leaderOfFour();
    lab.syncsHeld = true;
    var write = lab.propose("w");
    lab.run();
    answer(lab, Set.of(B, C));
    assertThat(write).as("two disks of four have it").isNotDone();
    lab.syncsHeld = false;
    lab.run();
    assertThat(write).isDone();
  }

  @Test
  void halfOfTheVotersDoNotConfirmARead() {
    Lab lab = leaderOfFour();
    var read = lab.group.readIndex();
    lab.run();
    answer(lab, Set.of(B));
    answer(lab, Set.of(B));
    assertThat(read).isNotDone();
    answer(lab, Set.of(C));
    assertThat(read).isCompletedWithValue(1L);
  }

  /** Returns a leader whose first entry is committed. */
  private static Lab leaderOfFour() {
    Lab lab = new Lab(new MemoryLog(), A, List.of(A, B, C, new NodeId("d")), 10_000);
    lab.tell(Lab.preVote(B, 1, true));
    lab.tell(Lab.preVote(C, 1, true));
    lab.tell(Lab.grantedVote(B, 1));
    lab.tell(Lab.grantedVote(C, 1));
    assertThat(lab.leads()).isTrue();
    answer(lab, Set.of(B, C));
    answer(lab, Set.of(B, C));
    assertThat(lab.commitIndex()).isEqualTo(1);
    return lab;
  }

  /** Lets some members answer for so many heartbeats; what others are told is lost. */
  private static void answer(Lab lab, Set<NodeId> members, int heartbeats) {
    for (int i = 0; i < heartbeats; i++) {
      lab.advance(Duration.ofMillis(100));
      answer(lab, members);
      lab.sent.clear();
    }
  }

  /** Lets some members answer what they were sent. */
  private static void answer(Lab lab, Set<NodeId> members) {
    List<Lab.Sent> requests = List.copyOf(lab.sent);
    lab.sent.removeIf(one -> members.contains(one.target()));
    for (Lab.Sent one : requests) {
      if (members.contains(one.target()) && one.message() instanceof AppendEntriesRequest request) {
        lab.tell(
            Lab.MODELS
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
