package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Page;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transaction.Transactions;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.reference.ReferenceEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Random calls give the same results inside a transaction as one after another outside it. */
class OwnWritesTest {
  private static final int KEYS = 5;
  private static final List<Expiry> EXPIRIES =
      List.of(
          Expiry.NEVER,
          Expiry.KEPT,
          Expiry.KEPT,
          Expiry.at(Instant.parse("2200-01-01T00:00:00Z")),
          Expiry.at(Instant.parse("2300-01-01T00:00:00Z")),
          Expiry.at(Instant.parse("2000-01-01T00:00:00Z")));

  private final SplittableRandom random = new SplittableRandom(Seeds.next("own writes"));

  @Test
  void transactionSeesItsOwnWritesAsAKeyspaceDoes() {
    Platform inMemory = Platform.system().withFiles(new CrashableFiles());
    try (Kv kv =
        EmbeddedKv.open(ReferenceEngine.open(Path.of("/store"), inMemory, StorageListener.NONE))) {
      Keyspace inside = kv.keyspace("inside");
      Keyspace outside = kv.keyspace("outside");
      for (int round = 0; round < Seeds.rounds(3_000); round++) {
        List<Consumer<Transaction>> calls = Stream.generate(() -> call(outside)).limit(8).toList();
        kv.transact(
            tx -> {
              calls.forEach(call -> call.accept(tx));
              return null;
            });

        assertThat(pairs(inside.scan(Scan.all()))).isEqualTo(pairs(outside.scan(Scan.all())));
        for (int i = 0; i < KEYS; i++) {
          assertThat(inside.expiry(utf8("k" + i))).isEqualTo(outside.expiry(utf8("k" + i)));
        }
      }
    }
  }

  @Test
  void clientWhoseClockIsAheadDoesNotChangeWhatIsCommitted(@TempDir Path directory) {
    Instant end = Instant.parse("2200-01-01T00:00:00Z");
    FakeClock ahead = new FakeClock();
    ahead.setWallMillis(end.toEpochMilli() + 1);
    Bytes key = utf8("k");
    try (EmbeddedKv kv = EmbeddedKv.open(Stores.engine(directory))) {
      new Transactions(
              new EmbeddedTransactions(kv.store()),
              Platform.system().withClock(ahead),
              Duration.ofSeconds(10))
          .run(
              tx -> {
                tx.put("a", key, utf8("5"), Expiry.at(end));
                tx.increment("a", key, 1);
                return null;
              });

      assertThat(kv.keyspace("a").get(key).orElseThrow().value()).isEqualTo(utf8("6"));
      assertThat(kv.keyspace("a").expiry(key)).contains(end);
    }
  }

  /**
   * Makes a random call, and returns the same call for a transaction, with a check of its result.
   */
  private Consumer<Transaction> call(Keyspace outside) {
    Bytes key = utf8("k" + random.nextInt(KEYS));
    return switch (random.nextInt(6)) {
      case 0, 1 -> {
        Bytes value = utf8("" + random.nextInt(100));
        Expiry expiry = EXPIRIES.get(random.nextInt(EXPIRIES.size()));
        outside.put(key, value, PutOptions.ALWAYS.expires(expiry));
        yield tx -> tx.put("inside", key, value, expiry);
      }
      case 2 -> {
        outside.delete(key);
        yield tx -> tx.delete("inside", key);
      }
      case 3 -> {
        outside.increment(key, 1);
        yield tx -> tx.increment("inside", key, 1);
      }
      case 4 -> {
        Optional<Bytes> value = outside.get(key).map(Entry::value);
        yield tx -> assertThat(tx.get("inside", key).map(Entry::value)).isEqualTo(value);
      }
      default -> {
        Scan scan = scan(key);
        List<String> found = pairs(outside.scan(scan));
        yield tx -> {
          assertThat(pairs(tx.scan("inside", scan))).isEqualTo(found);
          assertThat(tx.scan("inside", scan.pageBytes(1)).entries().isEmpty())
              .isEqualTo(found.isEmpty());
        };
      }
    };
  }

  private Scan scan(Bytes from) {
    Scan scan = random.nextBoolean() ? Scan.all() : Scan.range(KeyRange.atLeast(from));
    scan = random.nextBoolean() ? scan : scan.limit(random.nextInt(4));
    scan = random.nextBoolean() ? scan : scan.keysOnly();
    return random.nextBoolean() ? scan : scan.reversed();
  }

  private static List<String> pairs(Page page) {
    return page.entries().stream().map(entry -> entry.key() + "=" + entry.value()).toList();
  }
}
