package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.contents;
import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static dev.quoin.kv.storage.mmap.EngineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Cuts the power at random points while an engine writes, rolls segments, compacts, drops a table,
 * closes and reopens. Recovery must yield a prefix of the writes that includes the last sync and no
 * partial batch.
 */
class PowerLossTest {
  private static final int STEPS = 160;

  /** The state after each write, in order. */
  private final List<Map<Bytes, Bytes>> states = new ArrayList<>();

  /** The index of the last durable state. */
  private int durable;

  @Test
  void mmapEngineRecoversWritesWithoutGapsAtLeastUpToTheLastSyncAfterAPowerLoss() throws Exception {
    long seed = Seeds.next("power loss");
    long operations = run(new CrashableFiles(), seed);
    Random random = new Random(seed);
    for (int round = 0; round < Seeds.rounds(40); round++) {
      long moment = 1 + (long) (random.nextDouble() * operations);
      CrashableFiles disk = new CrashableFiles();
      disk.losePowerAt(moment);
      run(disk, seed);
      CrashableFiles found = disk.afterPowerLoss(seed + round);
      check(found, "power lost at operation " + moment + " of " + operations + ", seed " + seed);
    }
  }

  @Test
  void syncAfterRestartPersistsUnsyncedWritesLeftByAKilledProcess() {
    long seed = Seeds.next("kill and power loss");
    CrashableFiles first = new CrashableFiles();
    Map<Bytes, Bytes> written = new TreeMap<>();
    MmapEngine killed = EngineFixture.open(first);
    for (int i = 0; i < 50; i++) {
      written.put(key(i), value(i, 500));
      killed.put(killed.table("t"), key(i), value(i, 500), Durability.BUFFERED);
    }
    CrashableFiles second = first.afterKill();
    release(killed);
    MmapEngine engine = EngineFixture.open(second);
    engine.sync();
    for (int trial = 0; trial < Seeds.rounds(40); trial++) {
      try (MmapEngine found = EngineFixture.open(second.afterPowerLoss(seed + trial))) {
        assertThat(contents(found, found.table("t"))).isEqualTo(written);
      }
    }
    release(engine);
  }

  private void check(CrashableFiles found, String label) {
    for (int opening = 0; opening < 2; opening++) {
      try (MmapEngine engine = EngineFixture.open(found)) {
        Map<Bytes, Bytes> contents = contents(engine, engine.table("t"));
        assertThat(states.subList(durable, states.size())).as(label).contains(contents);
        contents.forEach((key, value) ->
            assertThat(engine.get(engine.table("t"), key)).as(label).isEqualTo(value));
        engine.verify();
      } catch (KvException e) {
        throw new AssertionError(label, e);
      }
    }
  }

  /** Runs the workload until it ends or the power fails. Returns the number of file operations. */
  private long run(CrashableFiles disk, long seed) {
    states.clear();
    states.add(Map.of());
    durable = 0;
    Random random = new Random(seed);
    Map<Bytes, Bytes> model = new TreeMap<>();
    for (int session = 0; session < 3 && !disk.isLost(); session++) {
      VirtualTime time = new VirtualTime(1);
      MmapEngine engine = null;
      try {
        engine = MmapEngine.open(EngineFixture.options(disk, time).build());
        runSession(engine, time, random, model);
        engine.close();
        durable = states.size() - 1;
      } catch (KvException e) {
        assertThat(disk.isLost()).as("%s", e).isTrue();
        release(engine);
      }
    }
    return disk.operations();
  }

  private static void release(MmapEngine engine) {
    if (engine != null) {
      try {
        engine.close();
      } catch (KvException e) {
        assertThat(e.outcome()).isEqualTo(Outcome.IN_DOUBT);
      }
    }
  }

  private void runSession(
      MmapEngine engine, VirtualTime time, Random random, Map<Bytes, Bytes> model) {
    Table table = engine.table("t");
    for (int step = 0; step < STEPS; step++) {
      Durability durability = random.nextInt(10) == 0 ? Durability.SYNC : Durability.BUFFERED;
      Map<Bytes, Bytes> next = new TreeMap<>(model);
      try (WriteBatch batch = engine.newBatch()) {
        int count = random.nextInt(4) == 0 ? 2 + random.nextInt(5) : 1;
        for (int i = 0; i < count; i++) {
          change(batch, table, random, next);
        }
        states.add(new TreeMap<>(next)); // a failed write may still be applied
        engine.write(batch, durability);
      }
      model.clear();
      model.putAll(next);
      if (durability == Durability.SYNC) {
        durable = states.size() - 1;
      }
      if (random.nextInt(3) == 0) {
        time.runNext();
      }
      if (step == STEPS / 2) {
        engine.dropTable(engine.table("other"));
        engine.compact();
      }
    }
  }

  private static void change(
      WriteBatch batch, Table table, Random random, Map<Bytes, Bytes> model) {
    Bytes key = key(random.nextInt(40));
    if (random.nextInt(5) == 0) {
      batch.delete(table, key);
      model.remove(key);
    } else {
      Bytes value = value(random.nextInt(), random.nextInt(3000));
      batch.put(table, key, value);
      model.put(key, value);
    }
  }
}
