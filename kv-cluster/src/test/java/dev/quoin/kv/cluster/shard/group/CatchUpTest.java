package dev.quoin.kv.cluster.shard.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CatchUpTest {
  private static final long SHORT = CatchUp.SHORT_ROUND.toNanos();

  private final CatchUp catchUp = new CatchUp();

  @Test
  void emptyReplicaHasNotCaughtUpWithAShortLog() {
    assertThat(catchUp.isDone(0, 0, 0)).isFalse();
    assertThat(catchUp.isDone(0, 5, 1)).isFalse();
    assertThat(catchUp.isDone(4, 5, 2)).isFalse();
    assertThat(catchUp.isDone(5, 5, 10 * SHORT)).isTrue();
  }

  @Test
  void replicaOfABusyGroupHasCaughtUpOnlyAfterAShortRound() {
    assertThat(catchUp.isDone(0, 10_000, 0)).isFalse();
    assertThat(catchUp.isDone(10_000, 50_000, 5 * SHORT)).isFalse();
    assertThat(catchUp.isDone(50_000, 60_000, 6 * SHORT)).isTrue();
  }

  @Test
  void replicaFallsBehindOnlyWhileItsRoundsKeepGettingLonger() {
    assertThat(catchUp.isDone(0, 100, 0)).isFalse();
    assertThat(catchUp.isDone(100, 200, 2 * SHORT)).isFalse();
    assertThat(catchUp.isDone(200, 400, 5 * SHORT)).isFalse();
    assertThat(catchUp.isFallingBehind()).isFalse();

    assertThat(catchUp.isDone(400, 800, 10 * SHORT)).isFalse();
    assertThat(catchUp.isFallingBehind()).isTrue();

    assertThat(catchUp.isDone(800, 900, 14 * SHORT)).isFalse();
    assertThat(catchUp.isFallingBehind()).isFalse();
  }
}
