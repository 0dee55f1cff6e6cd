package dev.quoin.kv.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.quoin.kv.cluster.raft.RandomRun.Coverage;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs {@link RandomRun} for consecutive seeds. One group changes its members and leaders under
 * random faults. Raft's safety properties must hold after every step, no read may be stale, and the
 * group must commit again once the faults end.
 *
 * <p>{@code -Dquoin.tck.seed} sets the first seed, and {@code -Dquoin.tck.rounds} their number.
 */
@Tag("simulation")
class RandomFaultsTest {
  @Test
  void groupStaysSafeUnderRandomFaultsAndRecovers() {
    long first = Seeds.next("one Raft group");
    int seeds = Seeds.rounds(600);
    Coverage total = Coverage.NONE;
    for (int i = 0; i < seeds; i++) {
      long seed = first + i;
      try {
        total = total.plus(RandomRun.run(seed));
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            "repeat with -Dquoin.tck.seed=%s -Dquoin.tck.rounds=1: %s".formatted(seed, e), e);
      }
    }
    // A few seeds, as in the replay of a failure, may be far from the average.
    if (seeds >= 100) {
      assertExercised(total, seeds);
    }
  }

  @SeedSearch(seeds = 1_250)
  void groupStaysSafeInManySeeds(long seed) {
    assertThatCode(() -> RandomRun.run(seed)).doesNotThrowAnyException();
  }

  private static void assertExercised(Coverage total, int seeds) {
    assertThat(total.commits()).isGreaterThan(100L * seeds);
    assertThat(total.reads()).isGreaterThan(30 * seeds);
    assertThat(total.sharedReads()).isGreaterThan(30 * seeds);
    assertThat(total.leaders()).isGreaterThan(5 * seeds);
    assertThat(total.moves()).isGreaterThan(3 * seeds);
    assertThat(total.snapshots()).isGreaterThan(3 * seeds);
  }

  @Test
  void raftFaultSimulationGivesTheSameResultForTheSameSeed() {
    long seed = Seeds.next("a repeated run");
    assertThat(RandomRun.run(seed)).isEqualTo(RandomRun.run(seed));
  }
}
