package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.Route;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionRequest.Operation;
import dev.quoin.kv.TransactionResult;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.Workers;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EmbeddedTransactionsTest {
  private static final int ACCOUNTS = 10;

  @TempDir private Path directory;
  private EmbeddedKv kv;

  @BeforeEach
  void open() {
    kv = EmbeddedKv.open(Stores.engine(directory.resolve("store")));
  }

  @AfterEach
  void close() {
    kv.close();
  }

  private static long number(Optional<Entry> entry) {
    return entry.map(found -> Long.parseLong(found.value().toUtf8())).orElse(0L);
  }

  private static Bytes account(int number) {
    return utf8("account-" + number);
  }

  @Test
  void transactionCreatesOnlyTheKeyspacesInWhichItMayStoreAnEntry() {
    Bytes key = utf8("k");
    kv.inTransaction(tx -> {
      assertThat(tx.get("got", key)).isEmpty();
      assertThat(tx.scan("scanned", Scan.all()).entries()).isEmpty();
      tx.delete("deleted", key);
      tx.put("written", key, key);
    });
    kv.inTransaction(tx -> assertThat(tx.scan("scanned", Scan.all()).entries()).isEmpty());
    TransactionResult result =
        kv.transact(
            TransactionRequest.builder()
                .ifAbsent("compared", key)
                .then(
                    new TransactionRequest.Get("read", key),
                    new TransactionRequest.Increment("written", utf8("n"), 1))
                .build());

    assertThat(result.succeeded()).isTrue();
    assertThat(kv.keyspaces()).containsExactly("written");
    kv.createKeyspace("got", Route.tuple());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void firstWriteOfAKeyspaceConflictsWithATransactionThatFoundItEmpty(boolean scans) {
    Bytes key = utf8("k");
    List<Boolean> found = new ArrayList<>();
    kv.inTransaction(tx -> {
      found.add(
          scans
              ? !tx.scan("today", Scan.all()).entries().isEmpty()
              : tx.get("today", key).isPresent());
      if (!found.getLast()) {
        CompletableFuture.runAsync(
                () -> kv.keyspace("today").put(key, key), task -> Thread.ofVirtual().start(task))
            .join();
        tx.put("alerts", key, key);
      }
    });

    assertThat(found).containsExactly(false, true);
    assertThat(kv.keyspace("alerts").get(key)).isEmpty();
  }

  private static long sum(Transaction tx) {
    long sum = 0;
    for (Page page = tx.scan("a", Scan.all().limit(4)); ; ) {
      for (Entry entry : page.entries()) {
        sum += Long.parseLong(entry.value().toUtf8());
      }
      List<Entry> entries = page.entries();
      if (entries.size() < 4) {
        return sum;
      }
      Bytes last = entries.get(3).key();
      page = tx.scan("a", Scan.range(KeyRange.atLeast(last.concat(utf8("\0")))).limit(4));
    }
  }

  @Test
  void concurrentTransfersPreserveTheTotalBalance() throws Exception {
    Keyspace accounts = kv.keyspace("a");
    for (int i = 0; i < ACCOUNTS; i++) {
      accounts.put(account(i), utf8("100"));
    }
    long seed = Seeds.next("transfers");
    AtomicInteger moved = new AtomicInteger();
    Workers workers = new Workers();
    for (int t = 0; t < 4; t++) {
      Random random = new Random(seed + t);
      workers.start(() -> {
        for (int i = 0; i < Seeds.rounds(300); i++) {
          Bytes from = account(random.nextInt(ACCOUNTS));
          Bytes to = account(random.nextInt(ACCOUNTS));
          long amount = random.nextInt(50);
          boolean done =
              kv.transact(tx -> {
                long left = number(tx.get("a", from)) - amount;
                if (left < 0) {
                  return false;
                }
                tx.put("a", from, utf8(Long.toString(left)));
                tx.increment("a", to, amount);
                tx.increment("log", utf8("moves"), 1);
                return true;
              });
          moved.addAndGet(done ? 1 : 0);
          assertThat(kv.transact(EmbeddedTransactionsTest::sum)).isEqualTo(100L * ACCOUNTS);
        }
      });
    }
    workers.join();
    assertThat(number(kv.keyspace("log").get(utf8("moves")))).isEqualTo(moved.get());
  }

  @Test
  void aTransactionSeesItsOwnWrites() {
    Random random = new Random(Seeds.next("own writes"));
    for (int round = 0; round < Seeds.rounds(200); round++) {
      kv.keyspace("a").deleteRange(KeyRange.all());
      TreeMap<Bytes, Long> model = new TreeMap<>();
      for (int i = 0; i < 6; i++) {
        Bytes key = account(random.nextInt(9));
        kv.keyspace("a").put(key, utf8("1"));
        model.put(key, 1L);
      }
      kv.transact(tx -> {
        for (int i = 0; i < 12; i++) {
          Bytes key = account(random.nextInt(9));
          switch (random.nextInt(5)) {
            case 0 -> {
              tx.put("a", key, utf8("7"));
              model.put(key, 7L);
            }
            case 1 -> {
              tx.delete("a", key);
              model.remove(key);
            }
            case 2 -> {
              tx.increment("a", key, 3);
              model.merge(key, 3L, Long::sum);
            }
            case 3 ->
                assertThat(tx.get("a", key).map(entry -> entry.value().toUtf8()))
                    .isEqualTo(Optional.ofNullable(model.get(key)).map(String::valueOf));
            default -> {
              Scan scan = Scan.all().limit(1 + random.nextInt(9));
              boolean reverse = random.nextBoolean();
              List<String> expected =
                  (reverse ? model.descendingMap() : model)
                      .entrySet().stream()
                          .limit(scan.limit())
                          .map(entry -> entry.getKey() + "=" + entry.getValue())
                          .toList();
              List<String> found = new ArrayList<>();
              Scan next = reverse ? scan.reversed() : scan;
              while (next != null) {
                Page page = tx.scan("a", next);
                page.entries()
                    .forEach(entry -> found.add(entry.key() + "=" + entry.value().toUtf8()));
                next = page.next();
              }
              assertThat(found).isEqualTo(expected);
            }
          }
        }
        return null;
      });
      TreeMap<Bytes, Long> left = new TreeMap<>();
      kv.keyspace("a")
          .scan(Scan.all())
          .entries()
          .forEach(entry -> left.put(entry.key(), Long.parseLong(entry.value().toUtf8())));
      assertThat(left).isEqualTo(model);
    }
  }

  @Test
  void transactionRetriesWhenAKeyAppearsInAScannedRange() {
    AtomicInteger runs = new AtomicInteger();
    Keyspace keyspace = kv.keyspace("a");
    long seen =
        kv.transact(tx -> {
          long count = tx.scan("a", Scan.all()).entries().size();
          if (runs.getAndIncrement() == 0) {
            keyspace.put(utf8("phantom"), utf8("1"));
          }
          tx.put("b", utf8("count"), utf8(Long.toString(count)));
          return count;
        });
    assertThat(seen).isEqualTo(1);
    assertThat(runs).hasValue(2);
  }

  @Test
  void transactionThatThrowsWritesNothing() {
    assertThatThrownBy(() ->
            kv.transact(tx -> {
              tx.put("a", utf8("k"), utf8("v"));
              throw new IllegalStateException("no");
            }))
        .hasMessage("no");
    assertThat(kv.keyspace("a").get(utf8("k"))).isEmpty();
  }

  @Test
  void transactionThatKeepsConflictingFailsAndNamesTheKey() {
    FakeClock clock = new FakeClock();
    EmbeddedKv store =
        EmbeddedKv.open(
            Stores.engine(directory.resolve("short-timeout")),
            EmbeddedOptions.defaults().platform(Platform.system().withClock(clock)));
    assertThatThrownBy(() ->
            store.transact(tx -> {
              tx.get("a", utf8("hot"));
              store.keyspace("a").put(utf8("hot"), utf8("other"));
              tx.put("a", utf8("x"), utf8("1"));
              clock.advance(Duration.ofSeconds(3));
              return null;
            }))
        .isInstanceOfSatisfying(
            KvException.class,
            e -> {
              assertThat(e.code()).isEqualTo(ErrorCode.CONFLICT);
              assertThat(e.getMessage()).contains("keyspace a, key hot");
            });
    store.close();
  }

  @Test
  void transactionWhoseFunctionOutlastsTheTimeoutNamesThatTimeout() {
    FakeClock clock = new FakeClock();
    EmbeddedOptions options =
        EmbeddedOptions.defaults().platform(Platform.system().withClock(clock));
    try (Kv store = EmbeddedKv.open(Stores.engine(directory.resolve("slow")), options)) {
      assertThatThrownBy(() ->
              store.transact(tx -> {
                assertThat(tx.stream("a", Scan.all())).isEmpty();
                IntStream.range(0, 100).forEach(i -> tx.put("a", utf8("k" + i), utf8("1")));
                clock.advance(Duration.ofSeconds(11));
                return null;
              }))
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED))
          .hasMessageContaining("its timeout of PT10S");
    }
  }

  @Test
  void transactionRequestRunsTheBranchThatItsConditionsSelect() {
    Version first = kv.keyspace("a").put(utf8("x"), utf8("1"));
    TransactionRequest request =
        TransactionRequest.builder()
            .ifVersion("a", utf8("x"), first)
            .ifAbsent("b", utf8("y"))
            .then(
                Operation.put("b", utf8("y"), utf8("2")),
                Operation.increment("a", utf8("x"), 41),
                Operation.get("a", utf8("x")))
            .otherwise(Operation.get("b", utf8("y")), Operation.get("b", utf8("z")))
            .build();
    TransactionResult done = kv.transact(request);
    assertThat(done.succeeded()).isTrue();
    assertThat(done.entries().get(2).orElseThrow().value()).isEqualTo(utf8("42"));
    TransactionResult again = kv.transact(request);
    assertThat(again.succeeded()).isFalse();
    assertThat(again.entries().get(0).orElseThrow().value()).isEqualTo(utf8("2"));
    assertThat(again.entries().get(1)).isEmpty();
  }

  @Test
  void failedIncrementAbortsTheWholeTransaction() {
    kv.keyspace("a").put(utf8("word"), utf8("no number"));
    assertThatThrownBy(() ->
            kv.transact(tx -> {
              tx.put("a", utf8("k"), utf8("v"));
              tx.increment("a", utf8("word"), 1);
              return null;
            }))
        .hasMessageContaining("not a 64-bit decimal integer");
    assertThat(kv.keyspace("a").get(utf8("k"))).isEmpty();
  }

  @Test
  void transactionalGetAllSeesOwnWritesAndDetectsConflicts() {
    Keyspace keyspace = kv.keyspace("a");
    keyspace.put(utf8("k"), utf8("1"));
    keyspace.put(utf8("sum"), utf8("2"));
    keyspace.put(utf8("gone"), utf8("3"));
    List<Bytes> keys = List.of(utf8("k"), utf8("sum"), utf8("gone"), utf8("new"), utf8("none"));
    AtomicInteger runs = new AtomicInteger();
    List<String> found =
        kv.transact(tx -> {
          tx.increment("a", utf8("sum"), 40);
          tx.delete("a", utf8("gone"));
          tx.put("a", utf8("new"), utf8("4"));
          Map<Bytes, Entry> entries = tx.getAll("a", keys);
          if (runs.getAndIncrement() == 0) {
            keyspace.put(utf8("k"), utf8("5"));
          }
          return entries.values().stream()
              .map(entry -> entry.key() + "=" + entry.value().toUtf8())
              .toList();
        });
    assertThat(found).containsExactly("k=5", "sum=42", "new=4");
    assertThat(runs).hasValue(2);
  }

  @Test
  void transactionalScanMergesOwnWritesAcrossPages() {
    Bytes large = Bytes.copyOf(new byte[1 << 20]);
    List<Bytes> keys = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      keys.add(account(10 + i));
      kv.keyspace("a").put(keys.get(i), large);
    }
    kv.keyspace("a").put(utf8("z"), utf8("1"));
    for (Scan all : List.of(Scan.all(), Scan.all().reversed())) {
      List<Bytes> found = new ArrayList<>();
      AtomicInteger pages = new AtomicInteger();
      kv.transact(tx -> {
        tx.put("a", utf8("a"), utf8("own"));
        tx.delete("a", utf8("z"));
        for (Scan next = all; next != null; pages.incrementAndGet()) {
          Page page = tx.scan("a", next);
          page.entries().forEach(entry -> found.add(entry.key()));
          next = page.next();
        }
        return null;
      });
      List<Bytes> expected = new ArrayList<>(keys);
      expected.add(0, utf8("a"));
      if (all.isReverse()) {
        Collections.reverse(expected);
      }
      assertThat(found).isEqualTo(expected);
      assertThat(pages).hasValueGreaterThan(1);
    }
  }

  @Test
  void transactionFailsWhenItReadsAKeyWhoseIncrementOverflowsOrIsNonNumeric() {
    kv.keyspace("a").put(utf8("word"), utf8("no number"));
    kv.keyspace("a").put(utf8("max"), utf8(Long.toString(Long.MAX_VALUE)));
    Map<String, ErrorCode> codes =
        Map.of("word", ErrorCode.CONDITION_FAILED, "max", ErrorCode.TOO_LARGE);
    codes.forEach((key, code) ->
        assertThatThrownBy(() ->
                kv.transact(tx -> {
                  tx.increment("a", utf8(key), 1);
                  return tx.get("a", utf8(key));
                }))
            .isInstanceOfSatisfying(KvException.class, e -> assertThat(e.code()).isEqualTo(code)));
  }

  @Test
  void transactionRejectsCallsAfterItHasEnded() {
    Transaction ended = kv.transact(tx -> tx);
    assertThatThrownBy(() -> ended.get("a", utf8("k")))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("has ended");
  }

  @Test
  void transactionalIncrementRejectsANumberWithLeadingZeros() {
    kv.keyspace("a").put(utf8("padded"), utf8("007"));
    kv.transact(tx -> {
      tx.increment("a", utf8("padded"), 1);
      assertThatThrownBy(() -> tx.get("a", utf8("padded")))
          .hasMessageContaining("not a 64-bit decimal integer");
      tx.put("a", utf8("padded"), utf8("8"));
      return null;
    });
    assertThat(number(kv.keyspace("a").get(utf8("padded")))).isEqualTo(8);
  }
}
