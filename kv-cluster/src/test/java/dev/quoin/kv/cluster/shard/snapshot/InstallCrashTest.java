package dev.quoin.kv.cluster.shard.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.replica.TestEngine;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.CrashableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Cuts the power at successive file operations of a snapshot install. */
@Tag("integration")
class InstallCrashTest {
  private static final Path ROOT = Path.of("/replica");

  @TempDir Path directory;

  private static CrashableFiles before(TestEngine kind, long old) {
    CrashableFiles files = new CrashableFiles();
    try (SnapshotNode node = new SnapshotNode(kind, files, ROOT)) {
      node.valueBytes = 1_000;
      node.apply(1, old);
    }
    return files;
  }

  /** Installs a snapshot, and returns whether that finished before the power was lost. */
  private static boolean install(
      TestEngine kind, CrashableFiles files, SnapshotNode ahead, boolean streams) {
    try (SnapshotNode node = new SnapshotNode(kind, files, ROOT)) {
      node.streams = streams;
      CompletableFuture<Long> done = SnapshotNode.transfer(ahead, node, 40);
      if (done.isCompletedExceptionally()) {
        assertThat(files.isLost()).isTrue();
        return false;
      }
      node.engine.adopt();
    } catch (KvException e) {
      assertThat(files.isLost()).as(e.toString()).isTrue();
      return false;
    }
    return !files.isLost();
  }

  /** A replica at index 3 makes a full copy; one at index 30 receives only the difference. */
  @ParameterizedTest
  @CsvSource({
    "REFERENCE, 3, 1, false",
    "REFERENCE, 3, 1, true",
    "REFERENCE, 30, 1, true",
    "MMAP, 3, 4, false",
    "MMAP, 3, 4, true",
    "MMAP, 30, 4, true"
  })
  void crashDuringASnapshotInstallLeavesTheOldOrTheNewState(
      TestEngine kind, long old, int step, boolean streams) throws IOException {
    try (SnapshotNode ahead =
        new SnapshotNode(kind, Platform.system().files(), directory.resolve("a"))) {
      ahead.valueBytes = 1_000;
      ahead.apply(1, 40);
      int before = 0;
      int after = 0;
      boolean whole = false;
      SplittableRandom random = new SplittableRandom(Seeds.next("power loss points"));
      for (int at = random.nextInt(step) + 1; !whole; at += step) {
        CrashableFiles files = before(kind, old);
        files.losePowerAt(files.operations() + at);
        whole = install(kind, files, ahead, streams);
        CrashableFiles later =
            random.nextBoolean() ? files.afterKill() : files.afterPowerLoss(random.nextLong());
        try (SnapshotNode node = new SnapshotNode(kind, later, ROOT)) {
          long applied = node.engine.applied();
          assertThat(applied).isIn(old, 40L);
          before += applied == old ? 1 : 0;
          after += applied == 40 ? 1 : 0;
          List<Path> left = later.list(ROOT);
          assertThat(left).as("leftover directories are removed").hasSizeLessThanOrEqualTo(2);
          if (applied == old) {
            assertThat(SnapshotNode.transfer(ahead, node, 40)).isCompletedWithValue(40L);
            assertThat(node.fullCopies()).hasSize(old == 3 ? 1 : 0);
            node.engine.adopt();
          }
          assertThat(node.content()).isEqualTo(ahead.content());
        }
      }
      assertThat(before).isPositive();
      assertThat(after).isGreaterThan(1);
    }
  }
}
