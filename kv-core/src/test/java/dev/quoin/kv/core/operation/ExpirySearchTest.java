package dev.quoin.kv.core.operation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExpirySearchTest {
  private static final long WRITTEN_MILLIS = 1_800_000_000_123L;
  private static final int READ = 1;

  @Test
  void findsExactlyThePeriodsWithAnExpiryHoweverItsRecordIsRounded(@TempDir Path directory) {
    Random random = new Random(Seeds.next("expiries"));
    try (StorageEngine engine = Stores.engine(directory)) {
      Map<Integer, KeyspaceReader> readers =
          Map.of(
              READ,
              reader(engine, READ),
              ExpiryIndex.KEYSPACE,
              reader(engine, ExpiryIndex.KEYSPACE));
      List<Long> all = new ArrayList<>();
      List<Long> read = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        long expiry = WRITTEN_MILLIS + random.nextLong(1, 2L << random.nextInt(32));
        int keyspace = READ + i % 2;
        Bytes key = utf8("key-" + i);
        put(engine, keyspace, key, expiry);
        put(
            engine,
            ExpiryIndex.KEYSPACE,
            ExpiryIndex.key(keyspace, key, expiry, WRITTEN_MILLIS),
            ValueHeader.NEVER);
        all.add(expiry);
        if (keyspace == READ) {
          read.add(expiry);
        }
      }

      for (int i = 0; i < 2_000; i++) {
        long from = all.get(i % all.size()) + random.nextInt(-5, 3);
        long to = from + random.nextInt(1 << random.nextInt(12));
        assertThat(ExpirySearch.mayExpireBetween(readers, from, to))
            .as("from %s to %s", from, to)
            .isEqualTo(read.stream().anyMatch(expiry -> expiry > from && expiry <= to));
      }
    }
  }

  private static KeyspaceReader reader(StorageEngine engine, int keyspace) {
    String name = StoreLayout.table(keyspace);
    return new KeyspaceReader(name, keyspace, engine, engine.table(name));
  }

  private static void put(StorageEngine engine, int keyspace, Bytes key, long expiry) {
    ValueHeader header = new ValueHeader(1, 0, HybridLogicalClock.at(WRITTEN_MILLIS), expiry);
    engine.put(
        reader(engine, keyspace).table(),
        key,
        header.encode(key, Bytes.EMPTY),
        Durability.BUFFERED);
  }
}
