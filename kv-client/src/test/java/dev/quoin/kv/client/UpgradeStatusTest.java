package dev.quoin.kv.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.message.MemberStatus;
import dev.quoin.kv.spi.message.Response.Described;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Nodes a and b are healthy and new; the verdict depends on node c. */
class UpgradeStatusTest {
  private static final Map<String, Integer> ALL_NEW = Map.of("a", 2, "b", 2, "c", 2);

  @Test
  void upgradeStatusOfAHealthyClusterAllowsStoppingANodeAndFinishingTheUpgrade() {
    UpgradeStatus status = status(answer(2, ALL_NEW), ALL_NEW);
    assertThat(status.canStop()).isTrue();
    assertThat(status.canFinish()).isTrue();
    assertThat(status.isFinished()).isFalse();
  }

  @Test
  void unresponsiveNodeBlocksStoppingANodeAndFinishingTheUpgrade() {
    UpgradeStatus status = status(new Described(Map.of(), null), ALL_NEW);
    assertThat(status.stopObstacles()).containsExactly("node c does not answer");
    assertThat(status.finishObstacles()).containsExactly("node c does not answer");
  }

  @Test
  void obstacleThatOneNodeReportsBlocksStoppingANode() {
    String[] obstacles = {"no leader in 1 of 2 groups", "node c is full in 1 of 2 groups"};
    assertThat(status(answer(2, ALL_NEW, obstacles), ALL_NEW).stopObstacles())
        .containsExactly(obstacles);
  }

  @Test
  void missingReportBlocksStoppingANode() {
    assertThat(status(new Described(Map.of("version", "2.0"), null), ALL_NEW).stopObstacles())
        .containsExactly("node c has not reported whether a node can stop");
  }

  @Test
  void upgradeCannotFinishWhileANodeRunsAnOlderVersion() {
    for (Map<String, Integer> registered : List.of(Map.of("a", 2, "b", 2, "c", 1), ALL_NEW)) {
      UpgradeStatus status = status(answer(1, registered), registered);
      assertThat(status.canStop()).isTrue();
      assertThat(status.finishObstacles()).containsExactly("node c runs an older release");
    }
  }

  @Test
  void upgradeCannotFinishUntilEveryNodeRegistersTheNewFeatureLevel() {
    Map<String, Integer> registered = Map.of("a", 2, "b", 2, "c", 1, "d", 1);
    assertThat(status(answer(2, registered), registered).finishObstacles())
        .containsExactly(
            "node c has not registered its new feature level yet", "node d runs an older release");
  }

  private static UpgradeStatus status(Described c, Map<String, Integer> registered) {
    return UpgradeStatus.of(Map.of("a", answer(2, registered), "b", answer(2, registered), "c", c));
  }

  private static Described answer(int level, Map<String, Integer> registered, String... obstacles) {
    return new Described(
        Map.of("version", level + ".0"),
        new MemberStatus(
            1, level, 1, new TreeMap<>(registered), List.of(obstacles), List.of(), List.of()));
  }
}
