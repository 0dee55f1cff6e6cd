package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.Workers;
import dev.quoin.kv.tck.fault.CrashableFiles;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.junit.jupiter.api.Test;

/**
 * Cuts the power while several threads wait for a sync and segments are sealed and compacted. For a
 * long run, pass {@code -Dquoin.tck.rounds=300}.
 */
class PowerLossUnderSyncTest {
  private static final int THREADS = 4;
  private static final int KEYS = 10;

  /** Enough to fill several segments and run a compaction round. */
  private static final int MAX_OPERATIONS = 1500;

  @Test
  void acknowledgedConcurrentSyncWritesSurviveAPowerLoss() {
    long seed = Seeds.next("power loss under sync");
    Random random = new Random(seed);
    for (int round = 0; round < Seeds.rounds(10); round++) {
      CrashableFiles disk = new CrashableFiles();
      disk.losePowerAt(random.nextInt(MAX_OPERATIONS));
      AtomicIntegerArray begun = new AtomicIntegerArray(THREADS * KEYS);
      AtomicIntegerArray acknowledged = new AtomicIntegerArray(THREADS * KEYS);
      try {
        write(disk, begun, acknowledged);
      } catch (KvException e) {
        assertThat(disk.isLost()).as("%s", e).isTrue();
      }
      try (MmapEngine engine = open(disk.afterPowerLoss(seed + round))) {
        Table table = engine.table("t");
        for (int key = 0; key < THREADS * KEYS; key++) {
          Bytes value = engine.get(table, key(key));
          int found = value == null ? 0 : value.slice(0, 8).asByteBuffer().getInt(4);
          assertThat(found)
              .as("key %d, seed %d, round %d", key, seed, round)
              .isBetween(acknowledged.get(key), begun.get(key));
        }
        engine.verify();
        engine.put(table, key(0), Bytes.EMPTY, Durability.SYNC);
      }
    }
  }

  private static MmapEngine open(CrashableFiles disk) {
    Platform platform = Platform.system().withFiles(disk);
    return MmapEngine.open(
        MmapOptions.builder(EngineFixture.HOME).segmentBytes(8 << 10).platform(platform).build());
  }

  private static void write(
      CrashableFiles disk, AtomicIntegerArray begun, AtomicIntegerArray acknowledged) {
    MmapEngine engine = open(disk);
    try {
      Table table = engine.table("t");
      Workers workers = new Workers();
      for (int thread = 0; thread < THREADS; thread++) {
        int first = thread * KEYS;
        workers.start(() -> {
          for (int i = 1; !disk.isLost(); i++) {
            int key = first + i % KEYS;
            begun.set(key, i);
            if (tryWrite(engine, table, key, i)) {
              acknowledged.set(key, i);
            }
          }
        });
      }
      workers.join();
    } finally {
      closeWithoutPower(engine);
    }
  }

  private static boolean tryWrite(MmapEngine engine, Table table, int key, int number) {
    Bytes value = Bytes.copyOf(ByteBuffer.allocate(200 + number % 300).putInt(4, number).array());
    try {
      engine.put(table, key(key), value, Durability.SYNC);
      return true;
    } catch (KvException e) {
      return false; // the simulated power loss
    }
  }

  private static void closeWithoutPower(MmapEngine engine) {
    try {
      engine.close();
    } catch (KvException e) {
      assertThat(e).hasMessageContaining("simulated power loss");
    }
  }
}
