package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.internal.transaction.TransactionRunner;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the writes of a transaction function that build on its earlier ones. */
class OwnWritesTest {
  @Test
  void clientWhoseClockIsAheadDoesNotChangeWhatIsCommitted(@TempDir Path directory) {
    Instant end = Instant.parse("2200-01-01T00:00:00Z");
    FakeClock ahead = new FakeClock();
    ahead.setWallMillis(end.toEpochMilli() + 1);
    Bytes key = utf8("k");
    try (EmbeddedKv kv = EmbeddedKv.open(Stores.engine(directory))) {
      new TransactionRunner(
              kv.store().local, Platform.system().withClock(ahead), Duration.ofSeconds(10))
          .run(tx -> {
            tx.put("a", key, utf8("5"), Expiry.at(end));
            tx.increment("a", key, 1);
            return null;
          });

      assertThat(kv.keyspace("a").get(key).orElseThrow().value()).isEqualTo(utf8("6"));
      assertThat(kv.keyspace("a").expiry(key)).contains(end);
    }
  }

  @Test
  void incrementsOverflowOnlyIfTheCounterDoes(@TempDir Path directory) {
    Bytes key = utf8("k");
    try (EmbeddedKv kv = EmbeddedKv.open(Stores.engine(directory))) {
      kv.keyspace("a").put(key, utf8("-3"));
      Bytes seen =
          kv.transact(tx -> {
            tx.increment("a", key, Long.MAX_VALUE);
            tx.increment("a", key, 1);
            return tx.get("a", key).orElseThrow().value();
          });

      assertThat(seen).isEqualTo(utf8(Long.toString(Long.MAX_VALUE - 2)));
      assertThat(kv.keyspace("a").get(key).orElseThrow().value()).isEqualTo(seen);
    }
  }
}
