package dev.quoin.kv.cluster.shard.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.log.TestLog.Contents;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.CrashableFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Crashes a log during random operations of several groups. The recovered state must equal the
 * state after one of the steps since the last sync. So no vote or synced entry is lost, and no
 * truncated entry reappears.
 */
class SharedLogCrashTest {
  /** One run of a node, with the log's contents after each step since the last sync. */
  private static final class NodeRun {
    final List<Map<Long, Contents>> states = new ArrayList<>();
    int dropped;

    NodeRun(Map<Long, Contents> found) {
      states.add(found);
    }

    void run(TestLog store, long seed, int steps) {
      SplittableRandom random = new SplittableRandom(seed);
      LogModel model = new LogModel(store.contents());
      assertThat(states).containsExactly(model.contents());
      long first = store.physical.firstPosition();
      for (int i = 0; i < steps; i++) {
        int dice = random.nextInt(20);
        if (dice == 0) {
          store.log.sync();
          states.subList(0, states.size() - 1).clear();
        } else if (dice <= 3) {
          store.log.compact();
          dropped += store.physical.firstPosition() > first ? 1 : 0;
        } else {
          LogModel.Step step = model.draw(random);
          states.add(model.contents());
          step.on(store.log);
        }
      }
      assertThat(store.contents()).isEqualTo(model.contents());
    }

    /** Runs the given number of steps, or until the power is lost. */
    void runUntilPowerLoss(CrashableFiles disk, long seed, int steps) {
      TestLog store = null;
      try {
        store = new TestLog(disk);
        run(store, seed, steps);
      } catch (KvException e) {
        assertThat(disk.isLost()).as("%s", e).isTrue();
        if (store != null) {
          // A read may be the first operation to fail. The node must then learn of the failure
          // before it acknowledges more writes.
          assertThatThrownBy(store.log::sync).isInstanceOf(KvException.class);
        }
      }
    }
  }

  @Test
  @Tag("integration")
  void powerLossAtAnyFileOperationKeepsAllSyncedState() {
    long seed = Seeds.next("SharedLogCrashTest.powerLossAtAnyFileOperationKeepsAllSyncedState");
    for (int round = 0; round < Seeds.rounds(1); round++) {
      CrashableFiles whole = new CrashableFiles();
      NodeRun faultFree = new NodeRun(Map.of());
      faultFree.runUntilPowerLoss(whole, seed + round, 400);
      assertThat(faultFree.dropped).isPositive();
      for (long operation = 1; operation <= whole.operations(); operation++) {
        CrashableFiles disk = new CrashableFiles();
        disk.losePowerAt(operation);
        NodeRun nodeRun = new NodeRun(Map.of());
        nodeRun.runUntilPowerLoss(disk, seed + round, 400);
        CrashableFiles found = disk.afterPowerLoss(operation);
        assertRecovers(nodeRun, found, "seed %d, operation %d", seed + round, operation);
      }
    }
  }

  @Test
  void repeatedCrashesKeepAllSyncedState() {
    long seed = Seeds.next("SharedLogCrashTest.repeatedCrashesKeepAllSyncedState");
    int dropped = 0;
    for (int round = 0; round < Seeds.rounds(20); round++) {
      SplittableRandom random = new SplittableRandom(seed + round);
      CrashableFiles disk = new CrashableFiles();
      NodeRun nodeRun = new NodeRun(Map.of());
      nodeRun.runUntilPowerLoss(disk, random.nextLong(), 300);
      for (int crash = 0; crash < 10; crash++) {
        boolean kill = random.nextInt(4) == 0;
        disk = kill ? disk.afterKill() : disk.afterPowerLoss(random.nextLong());

        dropped += nodeRun.dropped;
        nodeRun =
            new NodeRun(
                assertRecovers(nodeRun, disk, "seed %d, round %d, crash %d", seed, round, crash));
        disk.losePowerAt(disk.operations() + 1 + random.nextInt(700));
        nodeRun.runUntilPowerLoss(disk, random.nextLong(), 300);
      }
    }
    assertThat(dropped).isPositive();
  }

  private static Map<Long, Contents> assertRecovers(
      NodeRun nodeRun, CrashableFiles disk, String where, Object... place) {
    try (TestLog found = new TestLog(disk)) {
      Map<Long, Contents> contents = found.contents();
      assertThat(nodeRun.states.contains(contents)).as(where, place).isTrue();
      return contents;
    }
  }
}
