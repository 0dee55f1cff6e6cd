package dev.quoin.kv.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.internal.ReplicaHealth;
import dev.quoin.kv.spi.message.ClusterStatus.Group;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.message.ReplicaStatus.Role;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Nodes a and b are healthy and new; the verdict depends on node c. */
class UpgradeStatusTest {
  private static final String ALL_NEW = "a=2,b=2,c=2";
  private static final ReplicaStatus FOLLOWING = replica(Role.FOLLOWER, "a", 4_990, false);

  @Test
  void upgradeStatusOfAHealthyClusterAllowsStoppingANodeAndFinishingTheUpgrade() {
    UpgradeStatus status = status(FOLLOWING, facts(ALL_NEW), ALL_NEW);
    assertThat(status.canStop()).isTrue();
    assertThat(status.canFinish()).isTrue();
    assertThat(status.isFinished()).isFalse();
  }

  @Test
  void unresponsiveNodeBlocksStoppingANodeAndFinishingTheUpgrade() {
    UpgradeStatus status = status(FOLLOWING, Map.of(), ALL_NEW);
    assertThat(status.stopObstacles()).containsExactly("node c does not answer");
    assertThat(status.finishObstacles()).containsExactly("node c does not answer");
  }

  @Test
  void laggingReplicaBlocksStoppingANode() {
    for (ReplicaStatus behind :
        List.of(
            replica(Role.FOLLOWER, "a", 10, false),
            replica(Role.FOLLOWER, "a", 5_000, true),
            replica(Role.FOLLOWER, null, 5_000, false),
            replica(Role.LEARNER, "a", 5_000, false))) {
      assertThat(status(behind, facts(ALL_NEW), ALL_NEW).stopObstacles())
          .containsExactly("node c is catching up in 1 of 2 groups");
    }
  }

  @Test
  void sickReplicaBlocksStoppingANodeEvenIfItDoesNotLag() {
    Map<String, String> stalled = new HashMap<>(facts(ALL_NEW));
    ReplicaHealth.STALLED.write(1, stalled);
    assertThat(status(FOLLOWING, stalled, ALL_NEW).stopObstacles())
        .containsExactly("node c is stalled in 2 of 2 groups");
  }

  @Test
  void obstacleThatOneNodeReportsBlocksStoppingANodeEvenIfTheReplicasLookCurrent() {
    Map<String, String> knowing = new HashMap<>(facts(ALL_NEW));
    knowing.put("stop_obstacles", "no leader in 1 of 2 groups; node c is full in 1 of 2 groups");
    assertThat(status(FOLLOWING, knowing, ALL_NEW).stopObstacles())
        .containsExactly("no leader in 1 of 2 groups", "node c is full in 1 of 2 groups");
  }

  @Test
  void unfinishedReplicaMoveBlocksStoppingANode() {
    Map<String, String> moving = new HashMap<>(facts(ALL_NEW));
    moving.put("move_1", "removing from c#1");
    assertThat(status(FOLLOWING, moving, ALL_NEW).stopObstacles())
        .containsExactly("a replica is moving in 2 of 2 groups");
  }

  @Test
  void upgradeCannotFinishWhileANodeRunsAnOlderVersion() {
    for (String registered : List.of("a=2,b=2,c=1", ALL_NEW)) {
      UpgradeStatus status = status(FOLLOWING, Map.of("version", "1.0"), registered);
      assertThat(status.canStop()).isTrue();
      assertThat(status.finishObstacles()).containsExactly("node c runs an older release");
    }
  }

  @Test
  void upgradeCannotFinishUntilEveryNodeRegistersTheNewFeatureLevel() {
    String registered = "a=2,b=2,c=1,d=1";
    assertThat(status(FOLLOWING, facts(registered), registered).finishObstacles())
        .containsExactly(
            "node c has not registered its new feature level yet", "node d runs an older release");
  }

  private static UpgradeStatus status(
      ReplicaStatus replica, Map<String, String> facts, String registered) {
    return UpgradeStatus.of(
        List.of(group(FOLLOWING), group(replica)),
        Map.of("a", facts(registered), "b", facts(registered), "c", facts));
  }

  private static Group group(ReplicaStatus third) {
    return new Group(
        1,
        "main",
        List.of("a", "b", "c"),
        "a",
        Map.of("a", replica(Role.LEADER, "a", 5_000, false), "b", FOLLOWING, "c", third));
  }

  private static Map<String, String> facts(String registered) {
    return Map.of(
        "version",
        "2.0",
        "feature_level",
        "2",
        "cluster_feature_level",
        "1",
        "node_feature_levels",
        registered);
  }

  private static ReplicaStatus replica(
      Role role, @Nullable String leader, long index, boolean copying) {
    return new ReplicaStatus(1, "main", role, leader, 1, index, index, index, 0, 0, copying);
  }
}
