package dev.quoin.kv.storage.rocks;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.Awaits;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what memtables cost: the memory of their filters, and the logs that they keep. */
class RocksMemtablesTest {
  private static final int MIB = 1 << 20;

  @TempDir Path directory;

  @Test
  void filtersOfManyTablesTakeAtMostAnEighthOfTheMemtableBudget() {
    try (RocksResources resources = new RocksResources(MIB, 32 * MIB)) {
      // The second engine gets the filters only if the first has returned them.
      for (String name : new String[] {"first", "second"}) {
        long plain = memtableBytes(name + "-plain", resources, 0);
        assertThat(memtableBytes(name, resources, 10) - plain).isBetween(3L * MIB, 4L * MIB);
      }
    }
  }

  private long memtableBytes(String name, RocksResources resources, int bloomBits) {
    RocksOptions options =
        RocksOptions.builder(directory.resolve(name))
            .resources(resources)
            .bloomBitsPerKey(bloomBits)
            .build();
    try (RocksEngine engine = RocksEngine.open(options)) {
      for (int i = 0; i < 8; i++) {
        engine.dropTable(engine.table("dropped"));
      }
      for (int i = 0; i < 12; i++) {
        Table table = engine.table("t" + i);
        engine.put(table, utf8("k"), utf8("v"), Durability.BUFFERED);
        assertThat(engine.get(table, utf8("k"))).isEqualTo(utf8("v"));
        assertThat(engine.get(table, utf8("absent"))).isNull();
      }
      return engine.unflushedBytes();
    }
  }

  @Test
  void oneRecordOfMetadataDoesNotKeepTheLogsOfFlushedData() throws Exception {
    RocksOptions options = RocksOptions.builder(directory).tableBufferBytes(4 * MIB).build();
    try (RocksEngine engine = RocksEngine.open(options)) {
      Table meta = engine.table("meta");
      engine.keepRoomFor(meta);
      engine.put(meta, utf8("k"), utf8("v"), Durability.BUFFERED);
      Table data = engine.table("data");
      Bytes value = Bytes.copyOf(new byte[1_000]);
      // Less than the limit on all logs, at which RocksDB would flush the metadata by itself.
      for (int i = 0; i < 13_000; i++) {
        engine.put(data, utf8("key" + i), value, Durability.BUFFERED);
      }
      Awaits.until("the logs shrink to one memtable", () -> logBytes() < 5 * MIB);
    }
  }

  private long logBytes() throws IOException {

    return WriteAheadLogs.list(Platform.system().files(), directory).stream()
        .mapToLong(log -> log.toFile().length())
        .sum();
  }
}
