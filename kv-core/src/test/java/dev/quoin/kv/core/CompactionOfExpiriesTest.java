package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompactionOfExpiriesTest {
  @Test
  void compactRemovesTheExpiryRecordsOfAFewDeletedEntries(@TempDir Path directory) {
    StorageEngine engine = Stores.engine(directory);
    try (EmbeddedKv kv = EmbeddedKv.open(engine)) {
      Keyspace readings = kv.keyspace("readings");
      Batch.Builder batch = Batch.builder();
      for (int i = 0; i < 3_000; i++) {
        batch.put(utf8("k" + i), utf8("v"), Expiry.after(Duration.ofDays(7)));
      }
      readings.batch(batch.build());
      kv.compact();
      String index = StoreLayout.table(ExpiryIndex.KEYSPACE);
      int before = Stores.countRecords(engine, index);

      long deleted = readings.deleteRange(KeyRange.prefix(utf8("k99")));
      kv.compact();

      assertThat(before - Stores.countRecords(engine, index)).isEqualTo(deleted).isPositive();
    }
  }
}
