package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.contents;
import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static dev.quoin.kv.storage.mmap.EngineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.log.LogCursor;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.storage.mmap.log.MmapLog;
import dev.quoin.kv.storage.mmap.log.MmapLogOptions;
import dev.quoin.kv.tck.fault.CrashableFiles;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/**
 * After a failed sync, a reopened store can still read the unsynced data from the page cache. The
 * next successful sync must make that data durable too.
 */
class SyncFailureMarkerTest {
  private static final int POWER_LOSSES = 20;

  private final CrashableFiles disk = new CrashableFiles();

  @Test
  void engineReopenedAfterAFailedSyncMakesRecoveredWritesDurable() {
    MmapEngine failing = EngineFixture.open(disk);
    Table table = failing.table("t");
    failing.put(table, key(0), Bytes.EMPTY, Durability.SYNC);
    for (int i = 1; i < 40; i++) {
      failing.put(table, key(i), value(i, 300), Durability.BUFFERED);
    }
    disk.failNextSync();
    assertThatThrownBy(failing::sync).isInstanceOf(KvException.class);
    assertThatThrownBy(failing::close).isInstanceOf(KvException.class);
    MmapEngine engine = EngineFixture.open(disk);
    Table again = engine.table("t");
    assertThat(contents(engine, again)).hasSize(40);
    engine.put(again, key(40), Bytes.EMPTY, Durability.SYNC);
    for (int seed = 0; seed < POWER_LOSSES; seed++) {
      try (MmapEngine found = EngineFixture.open(disk.afterPowerLoss(seed))) {
        assertThat(contents(found, found.table("t"))).hasSize(41);
      }
    }
  }

  private static PhysicalLog open(CrashableFiles files) {
    return MmapLog.open(
        MmapLogOptions.at(EngineFixture.HOME)
            .withPlatform(Platform.system().withFiles(files))
            .withFileBytes(8 << 10));
  }

  private static void append(PhysicalLog log, int from, int to) {
    for (int i = from; i < to; i++) {
      log.append(ByteBuffer.allocate(300).putInt(0, i));
    }
  }

  private static int count(PhysicalLog log) {
    int count = 0;
    try (LogCursor cursor = log.cursor(0)) {
      while (cursor.next()) {
        count++;
      }
    }
    return count;
  }

  @Test
  void logReopenedAfterAFailedSyncMakesRecoveredRecordsDurable() {
    PhysicalLog failing = open(disk);
    append(failing, 0, 10);
    failing.sync();
    append(failing, 10, 60);
    disk.failNextSync();
    assertThatThrownBy(failing::sync).isInstanceOf(KvException.class);
    assertThatThrownBy(failing::sync).isInstanceOf(KvException.class);
    failing.close();
    PhysicalLog log = open(disk);
    assertThat(count(log)).isEqualTo(60);
    append(log, 60, 70);
    log.sync();
    for (int seed = 0; seed < POWER_LOSSES; seed++) {
      try (PhysicalLog found = open(disk.afterPowerLoss(seed))) {
        assertThat(count(found)).isEqualTo(70);
      }
    }
  }
}
