package dev.quoin.kv.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.internal.status.StatusFacts;
import dev.quoin.kv.spi.message.Response;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Nodes a and b are healthy and new; the verdict depends on node c. */
class UpgradeStatusTest {
  private static final String ALL_NEW = "a=2,b=2,c=2";

  @Test
  void upgradeStatusOfAHealthyClusterAllowsStoppingANodeAndFinishingTheUpgrade() {
    UpgradeStatus status = status(facts(ALL_NEW), ALL_NEW);
    assertThat(status.canStop()).isTrue();
    assertThat(status.canFinish()).isTrue();
    assertThat(status.isFinished()).isFalse();
  }

  @Test
  void unresponsiveNodeBlocksStoppingANodeAndFinishingTheUpgrade() {
    UpgradeStatus status = status(Map.of(), ALL_NEW);
    assertThat(status.stopObstacles()).containsExactly("node c does not answer");
    assertThat(status.finishObstacles()).containsExactly("node c does not answer");
  }

  @Test
  void obstacleThatOneNodeReportsBlocksStoppingANode() {
    Map<String, String> knowing = new HashMap<>(facts(ALL_NEW));
    knowing.put("stop_obstacles", "no leader in 1 of 2 groups; node c is full in 1 of 2 groups");
    assertThat(status(knowing, ALL_NEW).stopObstacles())
        .containsExactly("no leader in 1 of 2 groups", "node c is full in 1 of 2 groups");
  }

  @Test
  void missingReportBlocksStoppingANode() {
    assertThat(status(Map.of("version", "2.0"), ALL_NEW).stopObstacles())
        .containsExactly("node c has not reported whether a node can stop");
  }

  @Test
  void upgradeCannotFinishWhileANodeRunsAnOlderVersion() {
    for (String registered : List.of("a=2,b=2,c=1", ALL_NEW)) {
      UpgradeStatus status =
          status(
              Map.of("version", "1.0", "feature_level", "1", Facts.STOP_OBSTACLES, Facts.SAFE),
              registered);
      assertThat(status.canStop()).isTrue();
      assertThat(status.finishObstacles()).containsExactly("node c runs an older release");
    }
  }

  @Test
  void upgradeCannotFinishUntilEveryNodeRegistersTheNewFeatureLevel() {
    String registered = "a=2,b=2,c=1,d=1";
    assertThat(status(facts(registered), registered).finishObstacles())
        .containsExactly(
            "node c has not registered its new feature level yet", "node d runs an older release");
  }

  private static UpgradeStatus status(Map<String, String> facts, String registered) {
    return UpgradeStatus.of(
        Map.of("a", answer(facts(registered)), "b", answer(facts(registered)), "c", answer(facts)));
  }

  /** Returns the answer of a node that reports only facts. */
  private static Response.Described answer(Map<String, String> facts) {
    return new Response.Described(facts, new StatusFacts(facts).member());
  }

  private static Map<String, String> facts(String registered) {
    return Map.of(
        "version",
        "2.0",
        Facts.STOP_OBSTACLES,
        Facts.SAFE,
        "feature_level",
        "2",
        "cluster_feature_level",
        "1",
        "node_feature_levels",
        registered);
  }
}
