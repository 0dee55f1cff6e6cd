package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.contents;
import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static dev.quoin.kv.storage.mmap.EngineFixture.value;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class BackgroundSyncTest {
  private final CrashableFiles disk = new CrashableFiles();
  private final FaultyFiles files = new FaultyFiles(disk);
  private final VirtualTime time = new VirtualTime(1);

  @Test
  void bufferedWritesSurviveAPowerLossAfterTheSyncInterval() {
    write(open(Duration.ofSeconds(3)));
    assertThat(syncsWithin(Duration.ofMillis(2_999))).isZero();
    assertThat(syncsWithin(Duration.ofMillis(1))).isOne();
    assertThat(syncsWithin(Duration.ofHours(1))).isZero();
    assertThat(time.waiting()).as("timers of an idle engine").isZero();
    try (MmapEngine again = EngineFixture.open(disk.afterPowerLoss(1))) {
      assertThat(contents(again, again.table("t"))).hasSize(20);
    }
  }

  @Test
  void zeroSyncIntervalDisablesBackgroundSync() {
    write(open(Duration.ZERO));
    assertThat(syncsWithin(Duration.ofHours(1))).isZero();
  }

  @Test
  void backgroundSyncIsDisabledInTheEngineOfARaftReplica() {
    MmapEngine engine = open(Duration.ofSeconds(1));
    engine.markAsReplica();
    write(engine);
    assertThat(syncsWithin(Duration.ofHours(1))).isZero();
  }

  @Test
  void aFailedBackgroundSyncStopsWritesAndIsNotRetried() {
    MmapEngine engine = open(Duration.ofSeconds(1));
    write(engine);
    files.fail(FileOperation.SYNC);
    assertThat(syncsWithin(Duration.ofHours(1))).isOne();
    assertThat(time.waiting()).isZero();
    assertFails(ErrorCode.IO_ERROR, () -> write(engine));
  }

  private MmapEngine open(Duration interval) {
    MmapEngine engine =
        MmapEngine.open(
            EngineFixture.options(files, time)
                .syncInterval(interval)
                .listener(StorageListener.NONE)
                .build());
    time.runAll();
    return engine;
  }

  private static void write(MmapEngine engine) {
    for (int i = 0; i < 20; i++) {
      engine.put(engine.table("t"), key(i), value(i, 100), Durability.BUFFERED);
    }
  }

  private long syncsWithin(Duration duration) {
    long before = files.count(FileOperation.SYNC);
    time.advance(duration);
    return files.count(FileOperation.SYNC) - before;
  }
}
