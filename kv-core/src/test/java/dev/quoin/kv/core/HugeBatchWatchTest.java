package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Watch;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("campaign")
class HugeBatchWatchTest {
  @Test
  void watchDeliversEveryChangeOfABatchWithMoreThanAMillionWrites(@TempDir Path directory) {
    int writes = (1 << 20) + 100_000;
    Bytes key = utf8("k");
    Batch.Builder batch = Batch.builder();
    for (int i = 0; i < writes; i++) {
      batch.put(key, Bytes.EMPTY);
    }
    try (Kv kv = EmbeddedKv.open(Stores.engine(directory))) {
      Keyspace keyspace = kv.keyspace("ids").withTimeout(Duration.ofMinutes(1));
      keyspace.put(key, key);
      try (Watch watch = keyspace.watch(KeyRange.all())) {
        keyspace.batch(batch.build());
        int seen = 0;
        while (seen < writes && watch.next(Duration.ofSeconds(10)).isPresent()) {
          seen++;
        }
        assertThat(seen).isEqualTo(writes);

        keyspace.put(utf8("last"), key);
        assertThat(watch.next(Duration.ofSeconds(10)).orElseThrow().key()).isEqualTo(utf8("last"));
      }
    }
  }
}
