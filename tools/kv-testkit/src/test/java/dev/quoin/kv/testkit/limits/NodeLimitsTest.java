package dev.quoin.kv.testkit.limits;

import static dev.quoin.kv.testkit.limits.Calls.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.cluster.membership.ClusterClock;
import dev.quoin.kv.cluster.shard.space.DiskSpace;
import dev.quoin.kv.cluster.shard.space.Fullness;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.storage.mmap.log.MmapLog;
import dev.quoin.kv.storage.mmap.log.MmapLogOptions;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.internal.FakeClock;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the thresholds of a node. The simulation tests what a cluster does beyond them. */
final class NodeLimitsTest {
  @Test
  @Covers({
    "Free disk space that a node needs to lead shards",
    "Free disk space that a node needs to accept new data"
  })
  void diskIsFullAndThenExhaustedAtTheDocumentedFreeSpace(@TempDir Path directory) {
    try (MmapLog log = MmapLog.open(MmapLogOptions.at(directory))) {
      assertThat(use(directory, log, 144 * MIB + 1).isFull()).isFalse();
      assertThat(use(directory, log, 144 * MIB).isFull()).isTrue();
      assertThat(use(directory, log, 40 * MIB).isExhausted()).isFalse();
      assertThat(use(directory, log, 40 * MIB - 1).isExhausted()).isTrue();
    }
  }

  private static Fullness.Use use(Path directory, MmapLog log, int freeBytes) {
    FaultyFiles files = new FaultyFiles(Platform.system().files());
    files.limitSpace(freeBytes);
    DiskSpace space = new DiskSpace(files, directory, log, 256L * MIB);
    space.setStored(1_024L * MIB, 0);
    return space.use();
  }

  @Test
  @Covers("Difference between a node's clock and the majority's")
  void clockIsIgnoredOnlyBeyondOneSecondOfSkew() {
    for (int sign : new int[] {-1, 1}) {
      FakeClock system = new FakeClock();
      ClusterClock clock = new ClusterClock("n1", system, ClusterOptions.DEFAULT_MAX_CLOCK_SKEW);
      long agreed = clock.wallMillis();
      system.shiftWallTime(Duration.ofSeconds(sign));
      assertThat(clock.wallMillis()).isEqualTo(system.wallMillis());
      system.shiftWallTime(Duration.ofMillis(sign));
      assertThat(clock.wallMillis()).isEqualTo(agreed);
    }
  }
}
