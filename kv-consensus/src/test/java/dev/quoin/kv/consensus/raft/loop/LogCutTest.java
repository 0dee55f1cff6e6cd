package dev.quoin.kv.consensus.raft.loop;

import static dev.quoin.kv.consensus.raft.loop.Lab.A;
import static dev.quoin.kv.consensus.raft.loop.Lab.B;
import static dev.quoin.kv.consensus.raft.loop.Lab.C;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.consensus.raft.cluster.MemoryLog;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a leader cuts its log, after each 100 commits here. */
class LogCutTest {
  private final Lab lab = new Lab(new MemoryLog(), A, List.of(A, B, C), 100);

  private void commit(int entries) {
    for (int i = 0; i < entries; i++) {
      var unused = lab.propose("word");
      lab.run();
      for (AppendEntriesRequest request : lab.take(AppendEntriesRequest.class)) {
        long flow = request.getFlowControlSequenceNumber();
        lab.tell(Lab.appended(B, lab.term(), lab.lastIndex(), flow));
      }
    }
  }

  /** What a replica says that was offered the snapshot and has yet to bring the state. */
  private void waitingForState() {
    InstallSnapshotResponse wouldAsk =
        Lab.MODELS
            .createInstallSnapshotResponseBuilder()
            .setGroupId(1L)
            .setSender(C)
            .setTerm(lab.term())
            .setSnapshotIndex(100)
            .setRequestedSnapshotChunkIndex(0)
            .setQuerySequenceNumber(0)
            .setFlowControlSequenceNumber(1)
            .build();
    lab.tell(EarlyAck.of(wouldAsk));
  }

  @Test
  void aLogIsCutEverySoManyCommits() {
    lab.elect(B);
    commit(350);
    assertThat(lab.snapshotIndex()).isEqualTo(300);
  }

  @Test
  void aLogIsNotCutWhileAReplicaTakesTheStateOver() {
    lab.elect(B);
    commit(110);
    for (int i = 0; i < 5; i++) {
      waitingForState();
      commit(60);
    }
    assertThat(lab.snapshotIndex()).isEqualTo(100);
    for (int i = 0; i < 5; i++) {
      lab.advance(Duration.ofMillis(250));
      commit(1);
    }
    assertThat(lab.snapshotIndex()).isGreaterThan(400);
  }

  @Test
  void thereIsAnEndToWaiting() {
    lab.elect(B);
    for (int i = 0; i < 12; i++) {
      waitingForState();
      commit(50);
    }
    assertThat(lab.snapshotIndex()).isEqualTo(500);
  }

  @Test
  void aLogIsNotCutTwiceWithinWhatIsKeptBelowASnapshot() {
    GroupOptions options = GroupOptions.defaults().snapshotEvery(100);
    assertThat(options.canSnapshotAt(450)).isTrue();
    assertThat(options.canSnapshotAt(451)).isFalse();
    assertThat(options.canSnapshotAt(500)).isTrue();
  }

  private void acknowledge(NodeId follower) {
    lab.tell(Lab.appended(follower, lab.term(), lab.lastIndex(), 0));
  }

  @Test
  void aLeaderCutsForSizeOnlyOnceEveryMemberHasTheEntries() {
    lab.elect(B);
    commit(20);
    lab.group.compactUpTo(10, List.of());
    lab.run();
    assertThat(lab.snapshotIndex()).isZero();
    acknowledge(C);
    lab.group.compactUpTo(10, List.of());
    lab.run();
    assertThat(lab.snapshotIndex()).isEqualTo(lab.commitIndex());
  }

  @Test
  void aSecondCutDoesNotBringBackWhatTheFirstDropped() {
    for (int index = 1; index <= 20; index++) {
      lab.tell(Lab.append(B, 1, index - 1, index == 1 ? 0 : 1, index, Lab.entry(index, 1)));
      if (index == 10) {
        lab.group.compactUpTo(8, List.of());
        lab.run();
      }
    }
    var unused = lab.group.node().takeSnapshot();
    lab.run();
    NodeState state = new NodeState(lab.group.node());
    assertThat(state.contains(8)).isFalse();
    assertThat(state.contains(9, 1)).isTrue();
  }
}
