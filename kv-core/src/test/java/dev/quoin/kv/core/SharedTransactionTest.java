package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.tck.Workers;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A transaction function that uses several threads. */
@Tag("integration")
class SharedTransactionTest {
  @Test
  void commitHasTheWritesOfAllThreads(@TempDir Path directory) {
    try (Kv kv = EmbeddedKv.open(Stores.engine(directory))) {
      kv.transact(tx -> {
        Workers workers = new Workers();
        for (String thread : List.of("a", "b", "c", "d")) {
          workers.start(() -> {
            for (int i = 0; i < 2_000; i++) {
              tx.put("rows", utf8(thread + i), Bytes.EMPTY);
              tx.increment("totals", utf8("rows"), 1);
            }
          });
        }
        workers.join();
        return true;
      });

      assertThat(kv.keyspace("rows").count(KeyRange.all())).isEqualTo(8_000);
      assertThat(kv.keyspace("totals").get(utf8("rows")).map(Entry::value)).contains(utf8("8000"));
    }
  }
}
