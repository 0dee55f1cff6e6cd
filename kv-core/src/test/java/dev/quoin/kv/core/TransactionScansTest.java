package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.internal.transaction.TransactionRunner;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.internal.ForwardingStore;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scans in a transaction that has written to their range. A client runs the same code. */
@Tag("extended")
class TransactionScansTest {
  private static final String JOBS = "jobs";
  private static final Bytes VALUE = utf8("1");

  @TempDir private Path directory;
  private EmbeddedKv kv;

  /** Counts the requests, and the entries that the store reads for them. */
  private final class CountingStore extends ForwardingStore {
    long work;

    CountingStore() {
      super(behind(kv));
    }

    @Override
    public Response execute(Request request, long nanos) {
      Response response = super.execute(request, nanos);
      if (request instanceof Request.Transact commit) {
        for (Check check : commit.checks()) {
          work += 1 + (check instanceof Check.RangeUnchanged range ? range.count() : 0);
        }
      } else {
        work += 1 + (response instanceof Response.Page page ? page.entries().size() : 0);
      }
      return response;
    }
  }

  @BeforeEach
  void open() {
    kv = EmbeddedKv.open(Stores.engine(directory.resolve("store")));
  }

  @AfterEach
  void close() {
    kv.close();
  }

  private static Bytes key(int number) {
    return utf8("job/%05d".formatted(number));
  }

  /** Deletes all but the first {@code kept} entries one at a time, and returns their number. */
  private static int drain(Transaction tx, Scan scan, int kept) {
    for (int taken = 0; ; taken++) {
      List<Entry> head = tx.scan(JOBS, scan.limit(kept + 1L)).entries();
      if (head.size() == kept) {
        return taken;
      }
      tx.delete(JOBS, head.get(kept).key());
    }
  }

  @ParameterizedTest
  @CsvSource({"false, 0", "true, 0", "false, 2", "true, 2"})
  void drainingAQueueTakesLinearWork(boolean isReverse, int kept) {
    int jobs = 2_000;
    for (int i = 0; i < jobs; i++) {
      kv.keyspace(JOBS).put(key(i), VALUE);
    }
    CountingStore store = new CountingStore();
    Scan scan = isReverse ? Scan.all().reversed() : Scan.all();

    int taken =
        new TransactionRunner(store, Platform.system(), Duration.ofHours(1))
            .run(tx -> drain(tx, scan, kept));

    assertThat(taken).isEqualTo(jobs - kept);
    assertThat(kv.keyspace(JOBS).count(KeyRange.all())).isEqualTo(kept);
    assertThat(store.work).isLessThan((kept == 0 ? 7L : 40L) * jobs);
  }

  /** A scan that visited all own writes would not finish within the transaction's timeout. */
  @Test
  void scanForTheLastEntryPassesOnlyThatOwnWrite() {
    int lines = 80_000;

    kv.inTransaction(tx -> {
      for (int i = 0; i < lines; i++) {
        tx.put(JOBS, key(i), VALUE);
        assertThat(tx.scan(JOBS, Scan.all().reversed().limit(1)).entries().getFirst().key())
            .isEqualTo(key(i));
      }
    });

    assertThat(kv.keyspace(JOBS).count(KeyRange.all())).isEqualTo(lines);
  }

  @Test
  void insertIntoTheDrainedPartConflicts() {
    for (int i = 0; i < 20; i += 2) {
      kv.keyspace(JOBS).put(key(i), VALUE);
    }
    for (int gap = 1; gap < 20; gap += 2) {
      Bytes inserted = key(gap);
      AtomicInteger attempts = new AtomicInteger();
      kv.transact(tx -> {
        drain(tx, Scan.all(), 0);
        if (attempts.incrementAndGet() == 1) {
          kv.keyspace(JOBS).async().put(inserted, VALUE).join();
        }
        for (int i = 0; i < 20; i += 2) {
          tx.put(JOBS, key(i), VALUE);
        }
        return true;
      });
      assertThat(attempts).hasValue(2);
      assertThat(kv.keyspace(JOBS).get(inserted)).isEmpty();
    }
  }

  @Test
  void scansBetweenRandomWritesMatchAModel() {
    Random random = new Random(Seeds.next("scans between writes"));
    NavigableMap<Bytes, Bytes> model = new TreeMap<>();
    for (int round = 0; round < Seeds.rounds(200); round++) {
      for (int i = 0; i < 30; i++) {
        Bytes key = key(random.nextInt(40));
        kv.keyspace(JOBS).put(key, VALUE);
        model.put(key, VALUE);
      }
      AtomicInteger attempts = new AtomicInteger();
      kv.transact(tx -> {
        assertThat(attempts.incrementAndGet()).isEqualTo(1);
        for (int step = 0; step < 100; step++) {
          step(tx, model, random);
        }
        return true;
      });
    }
  }

  private static void step(Transaction tx, NavigableMap<Bytes, Bytes> model, Random random) {
    Bytes key = key(random.nextInt(40));
    switch (random.nextInt(8)) {
      case 0 -> {
        tx.put(JOBS, key, utf8("5"));
        model.put(key, utf8("5"));
      }
      case 1 -> {
        tx.increment(JOBS, key, 1);
        model.merge(key, VALUE, (old, one) -> utf8("" + (Long.parseLong(old.toUtf8()) + 1)));
      }
      case 2, 3, 4 -> {
        tx.delete(JOBS, key);
        model.remove(key);
      }
      default -> {
        KeyRange range =
            new KeyRange(
                random.nextBoolean() ? null : key,
                random.nextBoolean() ? null : key(random.nextInt(42)));
        Scan scan =
            Scan.range(range)
                .limit(random.nextInt(4) == 0 ? Long.MAX_VALUE : random.nextInt(6))
                .pageBytes(random.nextBoolean() ? 30 : Scan.DEFAULT_PAGE_BYTES);
        boolean isReverse = random.nextBoolean();
        assertThat(
                tx.stream(JOBS, isReverse ? scan.reversed() : scan)
                    .map(entry -> Map.entry(entry.key(), entry.value()))
                    .toList())
            .isEqualTo(
                (isReverse ? model.descendingMap() : model)
                    .entrySet().stream()
                        .filter(entry -> range.contains(entry.getKey()))
                        .limit(scan.limit())
                        .toList());
      }
    }
  }
}
