package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.storage.mmap.index.MmapTable;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.CrashableFiles;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HashIndexTest {
  @Test
  void hashIndexMatchesAMapModelUnderRandomPutsAndRemoves() throws Exception {
    long seed = Seeds.next("hash index");
    Random random = new Random(seed);
    RecordFixture records = new RecordFixture(8 << 20);
    Map<Bytes, Long> model = new HashMap<>();
    for (int i = 0; i < 60_000; i++) {
      Bytes key = key(random.nextInt(15_000));
      long previous = model.getOrDefault(key, 0L);
      assertThat(records.find(key)).as("seed %d, key %s", seed, key).isEqualTo(previous);
      long hash = RecordFixture.hash(key);
      if (previous != 0 && random.nextInt(3) == 0) {
        records.table.index.remove(hash, previous);
        model.remove(key);
      } else {
        long address = records.write(key, false);
        records.table.index.put(hash, address, previous);
        model.put(key, address);
      }
    }
    assertThat(records.table.index.entries()).isEqualTo(model.size());
    model.forEach((key, address) -> assertThat(records.find(key)).isEqualTo(address));
    AtomicInteger visited = new AtomicInteger();
    records.table.index.forEach((partition, entry) -> visited.incrementAndGet());
    assertThat(visited).hasValue(model.size());
    records.table.index.clear();
    model.keySet().forEach(key -> assertThat(records.find(key)).isZero());
  }

  @Test
  void hashIndexUsesAboutThirteenBytesPerKey() throws Exception {
    RecordFixture records = new RecordFixture(16 << 20);
    int keys = 200_000;
    for (int i = 0; i < keys; i++) {
      Bytes key = key(i);
      records.table.index.put(RecordFixture.hash(key), records.write(key, false), 0);
    }
    assertThat(records.table.index.bytes() / (double) keys).isBetween(8.0, 18.0);
  }

  @Test
  @Tag("integration")
  void hashIndexLookupsNeverMissAPresentKeyDuringConcurrentWrites() throws Exception {
    RecordFixture records = new RecordFixture(32 << 20);
    List<Bytes> permanent = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      Bytes key = Bytes.utf8("permanent-" + i);
      permanent.add(key);
      records.table.index.put(RecordFixture.hash(key), records.write(key, false), 0);
    }
    AtomicBoolean done = new AtomicBoolean();
    AtomicReference<Bytes> missed = new AtomicReference<>();
    Thread reader =
        new Thread(() -> {
          Random random = new Random(1);
          while (!done.get()) {
            Bytes key = permanent.get(random.nextInt(permanent.size()));
            if (records.find(key) == 0) {
              missed.set(key);
            }
          }
        });
    reader.start();
    Random random = new Random(2);
    Map<Bytes, Long> temporary = new HashMap<>();
    for (int i = 0; i < 150_000; i++) {
      Bytes key = key(random.nextInt(20_000));
      Long previous = temporary.remove(key);
      if (previous != null) {
        records.table.index.remove(RecordFixture.hash(key), previous);
      } else {
        long address = records.write(key, false);
        records.table.index.put(RecordFixture.hash(key), address, 0);
        temporary.put(key, address);
      }
      Bytes moved = permanent.get(random.nextInt(permanent.size()));
      records.table.index.put(
          RecordFixture.hash(moved), records.write(moved, false), records.find(moved));
    }
    done.set(true);
    reader.join();
    assertThat(missed).hasValue(null);
  }

  @Test
  void emptiedTableKeepsNoPartitionAndAcceptsKeysAgain() {
    try (MmapEngine engine = EngineFixture.open(new CrashableFiles())) {
      MmapTable table = (MmapTable) engine.table("t");
      long emptyBytes = table.index.bytes();
      for (int i = 0; i < 3_000; i++) {
        engine.put(table, key(i), key(i), Durability.BUFFERED);
      }

      for (int i = 0; i < 3_000; i++) {
        engine.delete(table, key(i), Durability.BUFFERED);
      }

      assertThat(table.index.bytes()).isEqualTo(emptyBytes);
      engine.put(table, key(1), key(2), Durability.BUFFERED);
      assertThat(engine.get(table, key(1))).isEqualTo(key(2));
    }
  }
}
