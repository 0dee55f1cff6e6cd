package dev.quoin.kv.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.consensus.raft.loop.GroupOptions;
import dev.quoin.kv.spi.consensus.NodeId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** One replica of three fails, and the other two continue. */
class ReplicaFailuresTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");

  private static SimulatedGroup start(GroupOptions options) {
    return new SimulatedGroup(options, 1, List.of(A, B, C));
  }

  private static boolean hasSucceeded(CompletableFuture<?> call) {
    return call.isDone() && !call.isCompletedExceptionally();
  }

  @Test
  void leaderWithAFailedDiskHaltsAndIsReplaced() {
    try (SimulatedGroup group = start(GroupOptions.defaults())) {
      SimulatedReplica leader = group.elect(A);
      group.awaitCaughtUp();
      leader.isDiskBroken = true;
      // Otherwise both followers could sync the entry, and so commit it, before the leader fails.
      leader.syncBoundNanos = 1;
      CompletableFuture<?> lost = group.propose(leader);
      group.await("the leader to halt", () -> !leader.halts.isEmpty());

      group.commit(1);

      assertThat(hasSucceeded(lost)).isFalse();
      assertThat(group.leader()).isIn(group.replica(B), group.replica(C));
      assertThat(leader.halts).hasSize(1);
    }
  }

  @Test
  void followerBehindTheCompactedLogReceivesASnapshot() {
    try (SimulatedGroup group = start(GroupOptions.defaults().snapshotEvery(100))) {
      SimulatedReplica leader = group.elect(A);
      long before = leader.commitIndex();
      group.losePower(C);
      group.commit(350);

      SimulatedReplica follower = group.start(C);
      group.awaitCaughtUp();

      assertThat(group.checks.installedSnapshots()).isPositive();
      assertThat(follower.commitIndex()).isEqualTo(before + 350);
      assertThat(follower.machine.hash()).isEqualTo(leader.machine.hash());
    }
  }

  @Test
  void partitionedLeaderServesNoReads() {
    try (SimulatedGroup group = start(GroupOptions.defaults())) {
      SimulatedReplica old = group.elect(A);
      group.network.isolate(A);
      CompletableFuture<Long> stale = old.raft.readIndex();
      group.await(
          "another replica to lead",
          () -> group.replica(B).member.leads() || group.replica(C).member.leads());
      group.commit(1);
      assertThat(hasSucceeded(stale)).isFalse();

      group.network.heal();
      group.awaitCaughtUp();

      assertThat(stale).isCompletedExceptionally();
      CompletableFuture<Long> fresh = group.leader().raft.readIndex();
      group.await("the read to complete", fresh::isDone);
      assertThat(fresh).isCompleted();
    }
  }
}
