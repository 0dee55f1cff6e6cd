package dev.quoin.kv.consensus.raft.loop;

import static dev.quoin.kv.consensus.raft.loop.IsolatedReplica.A;
import static dev.quoin.kv.consensus.raft.loop.IsolatedReplica.B;
import static dev.quoin.kv.consensus.raft.loop.IsolatedReplica.C;
import static dev.quoin.kv.consensus.raft.loop.IsolatedReplica.MODELS;
import static dev.quoin.kv.consensus.raft.loop.IsolatedReplica.append;
import static dev.quoin.kv.consensus.raft.loop.IsolatedReplica.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.raft.cluster.MemoryLog;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.RaftRole;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.RaftMessage;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A snapshot reaches a follower whose entry 3 is an uncommitted change of members. */
class SnapshotOverChangeTest {
  private static final RaftId D = new RaftId("d");

  private final IsolatedReplica node = new IsolatedReplica(new MemoryLog());

  @BeforeEach
  void beginAChange() {
    appendChange(node);
  }

  private static void appendChange(IsolatedReplica node) {
    var change =
        MODELS
            .createUpdateRaftGroupMembersOpBuilder()
            .setMembers(List.of(A, B, C, D))
            .setVotingMembers(List.of(A, B, C, D))
            .setEndpoint(D)
            .setMode(MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER)
            .build();
    node.receive(
        append(
            B,
            1,
            0,
            0,
            1,
            entry(1, 1),
            entry(2, 1),
            RaftCodec.logEntry(3, 1, change),
            entry(4, 1)));
    node.receive(append(C, 2, 20, 2, 1));
    node.sent.clear();
  }

  @ParameterizedTest
  // The last case would take hours if the follower visited every index up to it.
  @ValueSource(longs = {2, 3, 4, 10, 1L << 42})
  void conflictingSnapshotRevertsAnUncommittedMembershipChange(long index) {
    node.receive(snapshot(index, 2));
    node.receive(append(C, 2, index, 2, index + 1, entry(index + 1, 2)));

    assertThat(node.machine.words()).containsExactly("snapshot", "w" + (index + 1) + "t2");
    assertThat(node.group.node().getEffectiveMembers().getMembers()).containsOnly(A, B, C);
    assertThat(new IsolatedReplica(node.log).group.node().getEffectiveMembers().getMembers())
        .containsOnly(A, B, C);
  }

  @Test
  void followerKeepsAnUncommittedMembershipChangeIfASnapshotMatchesItsLog() {
    node.receive(snapshot(2, 1));
    assertThat(node.take(AppendEntriesSuccessResponse.class))
        .extracting(AppendEntriesSuccessResponse::getLastLogIndex)
        .containsExactly(2L);

    node.receive(append(C, 2, 4, 1, 5, entry(5, 2)));
    assertThat(node.machine.words()).containsExactly("w1t1", "w2t1", "w4t1", "w5t2");
    assertThat(node.group.node().getCommittedMembers().getMembers()).containsOnly(A, B, C, D);
  }

  @Test
  void uncommittedLearnerPromotionIsRevertedByAConflictingSnapshot() {
    IsolatedReplica learner = new IsolatedReplica(new MemoryLog(), D, List.of(A, B, C), 10_000);
    appendChange(learner);
    learner.receive(snapshot(5, 2, 3, List.of(A, B, C, D)));

    var report = learner.group.node().getReport();
    learner.run();
    assertThat(learner.snapshotIndex()).isEqualTo(5);
    assertThat(report.join().getResult().getRole()).isEqualTo(RaftRole.LEARNER);
  }

  @ParameterizedTest
  @CsvSource({"1, 8", "2, 5"})
  void entriesAfterASnapshotAreKeptOnlyIfTheLogMatchesIt(int snapshotTerm, long lastIndex)
      throws IOException {
    IsolatedReplica follower = new IsolatedReplica(IsolatedReplica.written(A, 8));
    follower.receive(append(C, 2, 20, 2, 1));
    follower.receive(snapshot(5, snapshotTerm));

    assertThat(follower.commitIndex()).isEqualTo(5);
    assertThat(follower.lastIndex()).isEqualTo(lastIndex);
    assertThat(new IsolatedReplica(follower.log).lastIndex()).isEqualTo(lastIndex);
  }

  private static RaftMessage snapshot(long index, int term) {
    return snapshot(index, term, 0, List.of(A, B, C));
  }

  private static RaftMessage snapshot(
      long index, int term, long membersIndex, List<RaftEndpoint> nodes) {
    var members =
        MODELS
            .createRaftGroupMembersViewBuilder()
            .setLogIndex(membersIndex)
            .setMembers(nodes)
            .setVotingMembers(List.of(A, B, C))
            .build();
    var chunk =
        MODELS
            .createSnapshotChunkBuilder()
            .setIndex(index)
            .setTerm(term)
            .setSnapshotChunkIndex(0)
            .setSnapshotChunkCount(1)
            .setOperation(Operation.of(Bytes.utf8("snapshot")))
            .setGroupMembersView(members)
            .build();
    return MODELS
        .createInstallSnapshotRequestBuilder()
        .setGroupId(1L)
        .setSender(C)
        .setTerm(2)
        .setSenderLeader(true)
        .setSnapshotTerm(term)
        .setSnapshotIndex(index)
        .setTotalSnapshotChunkCount(1)
        .setSnapshotChunk(chunk)
        .setSnapshottedMembers(List.of(C))
        .setGroupMembersView(members)
        .setQuerySequenceNumber(0)
        .setFlowControlSequenceNumber(1)
        .build();
  }
}
