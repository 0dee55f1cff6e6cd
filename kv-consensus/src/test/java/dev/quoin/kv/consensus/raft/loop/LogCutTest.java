package dev.quoin.kv.consensus.raft.loop;

import static dev.quoin.kv.consensus.raft.loop.IsolatedReplica.A;
import static dev.quoin.kv.consensus.raft.loop.IsolatedReplica.B;
import static dev.quoin.kv.consensus.raft.loop.IsolatedReplica.C;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.consensus.raft.cluster.MemoryLog;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when a leader compacts its log, with a snapshot interval of 100 commits. */
class LogCutTest {
  private final IsolatedReplica node =
      new IsolatedReplica(new MemoryLog(), A, List.of(A, B, C), 100);

  private void commit(int entries) {
    for (int i = 0; i < entries; i++) {
      var _ = node.propose("word");
      node.run();
      for (AppendEntriesRequest request : node.take(AppendEntriesRequest.class)) {
        long flow = request.getFlowControlSequenceNumber();
        node.receive(IsolatedReplica.appended(B, node.term(), node.lastIndex(), flow));
      }
    }
  }

  /** Responds as a follower that was offered the snapshot and is still fetching its state. */
  private void waitingForState() {
    InstallSnapshotResponse chunkRequest =
        IsolatedReplica.MODELS
            .createInstallSnapshotResponseBuilder()
            .setGroupId(1L)
            .setSender(C)
            .setTerm(node.term())
            .setSnapshotIndex(100)
            .setRequestedSnapshotChunkIndex(0)
            .setQuerySequenceNumber(0)
            .setFlowControlSequenceNumber(1)
            .build();
    node.receive(EarlyAck.of(chunkRequest));
  }

  @Test
  void leaderTakesASnapshotAtTheConfiguredInterval() {
    node.elect(B);
    commit(350);
    assertThat(node.snapshotIndex()).isEqualTo(300);
  }

  @Test
  void leaderPostponesANewSnapshotWhileAFollowerIsDownloadingOne() {
    node.elect(B);
    commit(110);
    for (int i = 0; i < 5; i++) {
      waitingForState();
      commit(60);
    }
    assertThat(node.snapshotIndex()).isEqualTo(100);
    for (int i = 0; i < 5; i++) {
      node.advance(Duration.ofMillis(250));
      commit(1);
    }
    assertThat(node.snapshotIndex()).isGreaterThan(400);
  }

  @Test
  void leaderPostponesASnapshotForALaggingFollowerOnlyForALimitedNumberOfCommits() {
    node.elect(B);
    for (int i = 0; i < 12; i++) {
      waitingForState();
      commit(50);
    }
    assertThat(node.snapshotIndex()).isEqualTo(500);
  }

  @Test
  void leaderCompactsItsLogJustBeforeMicroRaftTakesItsOwnSnapshot() {
    node.elect(B);
    commit(480);
    node.group.compactUpTo(475, List.of(C));
    node.run();
    NodeState state = new NodeState(node.group.node());
    assertThat(state.contains(475)).isFalse();

    commit(30);

    assertThat(node.snapshotIndex()).isEqualTo(500);
    assertThat(state.contains(475)).isFalse();
    assertThat(state.contains(476, node.term())).isTrue();
  }

  @Test
  void leaderWaitsForAFetchingFollowerUnlessItCountsAsAbsent() {
    node.elect(B);
    commit(150);
    waitingForState();
    node.group.compactUpTo(140, List.of());
    node.run();
    assertThat(node.snapshotIndex()).isEqualTo(100);

    node.group.compactUpTo(140, List.of(C));
    node.run();

    assertThat(node.snapshotIndex()).isEqualTo(node.commitIndex());
  }

  private void acknowledge(RaftId follower) {
    node.receive(IsolatedReplica.appended(follower, node.term(), node.lastIndex(), 0));
  }

  @Test
  void leaderCompactsItsLogOnRequestOnlyOnceEveryFollowerHasTheEntries() {
    node.elect(B);
    commit(20);
    node.group.compactUpTo(10, List.of());
    node.run();
    assertThat(node.snapshotIndex()).isZero();
    acknowledge(C);
    node.group.compactUpTo(10, List.of());
    node.run();
    assertThat(node.snapshotIndex()).isEqualTo(node.commitIndex());
  }

  @Test
  void takingASecondSnapshotDoesNotBringBackCompactedLogEntries() {
    for (int index = 1; index <= 20; index++) {
      node.receive(
          IsolatedReplica.append(
              B, 1, index - 1, index == 1 ? 0 : 1, index, IsolatedReplica.entry(index, 1)));
      if (index == 10) {
        node.group.compactUpTo(8, List.of());
        node.run();
      }
    }
    var _ = node.group.node().takeSnapshot();
    node.run();
    NodeState state = new NodeState(node.group.node());
    assertThat(state.contains(8)).isFalse();
    assertThat(state.contains(9, 1)).isTrue();
  }
}
