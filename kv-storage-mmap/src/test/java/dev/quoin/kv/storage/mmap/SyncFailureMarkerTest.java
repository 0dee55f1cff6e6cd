package dev.quoin.kv.storage.mmap;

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
 * A sync that failed, an opening that still sees what was written, and then a loss of power: what a
 * later sync has promised is there, with all that was before it.
 */
class SyncFailureMarkerTest {
  private static final int WORLDS = 20;

  private final CrashableFiles disk = new CrashableFiles();

  @Test
  void anEngineMakesDurableWhatItFinds() {
    MmapEngine failing = TestWorld.open(disk);
    Table table = failing.table("t");
    failing.put(table, TestWorld.key(0), Bytes.EMPTY, Durability.SYNC);
    for (int i = 1; i < 40; i++) {
      failing.put(table, TestWorld.key(i), TestWorld.value(i, 300), Durability.BUFFERED);
    }
    disk.failNextSync();
    assertThatThrownBy(failing::sync).isInstanceOf(KvException.class);
    assertThatThrownBy(failing::close).isInstanceOf(KvException.class);
    MmapEngine engine = TestWorld.open(disk);
    Table again = engine.table("t");
    assertThat(TestWorld.contents(engine, again)).hasSize(40);
    engine.put(again, TestWorld.key(40), Bytes.EMPTY, Durability.SYNC);
    for (int world = 0; world < WORLDS; world++) {
      try (MmapEngine found = TestWorld.open(disk.afterPowerLoss(world))) {
        assertThat(TestWorld.contents(found, found.table("t"))).hasSize(41);
      }
    }
  }

  private static PhysicalLog open(CrashableFiles files) {
    return MmapLog.open(
        MmapLogOptions.at(TestWorld.HOME)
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
  void aLogMakesDurableWhatItFinds() {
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
    for (int world = 0; world < WORLDS; world++) {
      try (PhysicalLog found = open(disk.afterPowerLoss(world))) {
        assertThat(count(found)).isEqualTo(70);
      }
    }
  }
}
