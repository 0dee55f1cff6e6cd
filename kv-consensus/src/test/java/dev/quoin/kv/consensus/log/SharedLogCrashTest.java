package dev.quoin.kv.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.log.LogWorld.Seen;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.CrashableFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Several groups at random, and the power goes. What is found must be exactly what there was at one
 * moment: no later than the last step, no earlier than the last sync. So no vote and no synced
 * entry is lost, and none that was truncated comes back.
 */
class SharedLogCrashTest {
  /** One life of a node: what it showed after each step, from the last sync on. */
  private static final class Life {
    final List<Map<Long, Seen>> moments = new ArrayList<>();
    int dropped;

    Life(Map<Long, Seen> found) {
      moments.add(found);
    }

    void run(LogWorld world, long seed, int steps) {
      SplittableRandom random = new SplittableRandom(seed);
      LogModel model = new LogModel(world.seen());
      assertThat(moments).containsExactly(model.seen());
      long first = world.physical.firstPosition();
      for (int i = 0; i < steps; i++) {
        int dice = random.nextInt(20);
        if (dice == 0) {
          world.log.sync();
          moments.subList(0, moments.size() - 1).clear();
        } else if (dice <= 3) {
          world.log.compact();
          dropped += world.physical.firstPosition() > first ? 1 : 0;
        } else {
          LogModel.Step step = model.draw(random);
          moments.add(model.seen());
          step.on(world.log);
        }
      }
      assertThat(world.seen()).isEqualTo(model.seen());
    }

    /** Runs until it ends or the power goes. */
    void runUntilDark(CrashableFiles disk, long seed, int steps) {
      LogWorld world = null;
      try {
        world = new LogWorld(disk);
        run(world, seed, steps);
      } catch (KvException e) {
        assertThat(disk.isLost()).as("%s", e).isTrue();
        if (world != null) {
          // A read may be the first to fail. The node then learns of it before it acknowledges
          // more.
          assertThatThrownBy(world.log::sync).isInstanceOf(KvException.class);
          assertThat(world.failures).isNotEmpty();
        }
      }
    }
  }

  @Test
  void powerLossAtEveryMoment() {
    long seed = Seeds.next("SharedLogCrashTest.powerLossAtEveryMoment");
    for (int round = 0; round < Seeds.rounds(1); round++) {
      CrashableFiles whole = new CrashableFiles();
      Life undisturbed = new Life(Map.of());
      undisturbed.runUntilDark(whole, seed + round, 400);
      assertThat(undisturbed.dropped).isPositive();
      for (long operation = 1; operation <= whole.operations(); operation++) {
        CrashableFiles disk = new CrashableFiles();
        disk.losePowerAt(operation);
        Life life = new Life(Map.of());
        life.runUntilDark(disk, seed + round, 400);
        CrashableFiles found = disk.afterPowerLoss(operation);
        assertFound(life, found, "seed %d, operation %d", seed + round, operation);
      }
    }
  }

  @Test
  void powerLossAgainAndAgain() {
    long seed = Seeds.next("SharedLogCrashTest.powerLossAgainAndAgain");
    int dropped = 0;
    for (int round = 0; round < Seeds.rounds(20); round++) {
      SplittableRandom random = new SplittableRandom(seed + round);
      CrashableFiles disk = new CrashableFiles();
      Life life = new Life(Map.of());
      life.runUntilDark(disk, random.nextLong(), 300);
      for (int crash = 0; crash < 10; crash++) {
        boolean kill = random.nextInt(4) == 0;
        disk = kill ? disk.afterKill() : disk.afterPowerLoss(random.nextLong());

        dropped += life.dropped;
        life = new Life(assertFound(life, disk, "seed %d, round %d, crash %d", seed, round, crash));
        disk.losePowerAt(disk.operations() + 1 + random.nextInt(700));
        life.runUntilDark(disk, random.nextLong(), 300);
      }
    }
    assertThat(dropped).isPositive();
  }

  private static Map<Long, Seen> assertFound(
      Life life, CrashableFiles disk, String where, Object... place) {
    try (LogWorld found = new LogWorld(disk)) {
      Map<Long, Seen> seen = found.seen();
      assertThat(life.moments.contains(seen)).as(where, place).isTrue();
      return seen;
    }
  }
}
