package dev.quoin.kv.records;

import static dev.quoin.kv.records.Checks.assertFails;
import static dev.quoin.kv.records.Checks.keys;
import static dev.quoin.kv.records.Order.CUSTOMER;
import static dev.quoin.kv.records.Order.REFERENCE;
import static dev.quoin.kv.records.Order.TAG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.testkit.TestKv;
import dev.quoin.kv.testkit.simulation.SimulatedCluster;
import dev.quoin.kv.testkit.simulation.VirtualCluster;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The calls that write, count and delete any number of rows. */
@SuppressWarnings("StreamToIterable") // the guide teaches this for a lazy import
@Tag("extended")
class ManyRowsTest {
  record CustomerAndNumber(String customer, long number) {}

  private static Table<Long, Order> orders(Kv kv) {
    return RecordStore.of(kv, "shop")
        .table("orders", Long.class, Order.CODEC, CUSTOMER, REFERENCE, TAG);
  }

  private static Row<Long, Order> row(long key) {
    return new Row<>(key, new Order("c" + key % 3, "r" + key, "ab", key));
  }

  private static Stream<Row<Long, Order>> rows(long from, long to) {
    return LongStream.range(from, to).mapToObj(ManyRowsTest::row);
  }

  @Test
  void lazyRowsAreStoredBatchByBatch(@TestKv Kv kv) {
    Table<Long, Order> orders = orders(kv);
    AtomicLong mostAhead = new AtomicLong();
    Stream<Row<Long, Order>> lazy =
        rows(0, 2_000)
            .peek(row -> mostAhead.accumulateAndGet(row.key() - orders.count(), Math::max));

    assertThat(orders.insertAll(lazy::iterator)).isEqualTo(2_000);

    assertThat(mostAhead).hasValueBetween(100, 1_000);
    assertThat(orders.putAll(Map.of(1L, Order.of("ann", "r1"), 2_000L, Order.of("ann", "x"))))
        .isEqualTo(2);
    assertThat(orders.insertAll(List.of())).isZero();
    assertThat(keys(orders.by(CUSTOMER).equalTo("ann"))).containsExactly(1L, 2_000L);
    assertThat(orders.count()).isEqualTo(2_001);
    assertThat(orders.verify()).isEmpty();
  }

  @Test
  void failureNamesItsRowAndSaysHowManyWereStored(@TestKv Kv kv) {
    Table<Long, Order> orders = orders(kv);
    orders.insert(5_000L, Order.of("ann", "r600"));

    assertThatThrownBy(() -> orders.insertAll(rows(0, 700).toList()))
        .isInstanceOfSatisfying(
            DuplicateException.class,
            e ->
                assertThat(List.of(e.outcome(), e.index().orElseThrow()))
                    .containsExactly(Outcome.PARTIAL, "reference"))
        .hasMessageContainingAll("key 600", "key 5000", "the first 512 rows were stored");
    assertThat(orders.count()).isEqualTo(513);

    assertFails(
        ErrorCode.CONDITION_FAILED,
        () -> orders.insertAll(List.of(row(800), row(801), row(800))),
        "key 800",
        "twice",
        "no earlier row");
    assertFails(
        ErrorCode.CONDITION_FAILED,
        () -> orders.putAll(List.of(row(800), new Row<>(801L, row(800).value()))),
        "key 801",
        "key 800 has the same value");
    assertThat(orders.count()).isEqualTo(513);
    assertThat(orders.verify()).isEmpty();
  }

  @Test
  void rowAboveTheValueLimitIsFoundWithinItsBatch(@TestKv Kv kv) {
    Table<Long, String> pages = RecordStore.of(kv, "site").table("pages", Long.class, Codec.utf8());
    Map<Long, String> rows = new LinkedHashMap<>();
    LongStream.range(0, 9).forEach(key -> rows.put(key, "x".repeat(key == 6 ? 2 << 20 : 1)));

    assertFails(
        ErrorCode.TOO_LARGE, () -> pages.putAll(rows), "key 6", "the first 6 rows were stored");
    assertThat(pages.count()).isEqualTo(6);
  }

  @ParameterizedTest
  @CsvSource({"5, 0", "500, 0", "600, 512"})
  void valueThatIsTooLongForItsIndexFailsItsWholeBatch(long count, long stored, @TestKv Kv kv) {
    Index<String, String> byText = Index.of("text", String.class, text -> text);
    var notes = RecordStore.of(kv, "site").table("notes", Long.class, Codec.utf8(), byText);
    Map<Long, String> rows = new LinkedHashMap<>();
    LongStream.range(0, count)
        .forEach(key -> rows.put(key, "x".repeat(key == count - 2 ? 600 : 1)));

    assertFails(ErrorCode.TOO_LARGE, () -> notes.insertAll(rows), "key " + (count - 2));
    assertThat(notes.count()).isEqualTo(stored);
    assertFails(ErrorCode.TOO_LARGE, () -> notes.putAll(rows), "key " + (count - 2));
    assertThat(notes.count()).isEqualTo(stored);
  }

  @Test
  void batchThatTheStoreRejectsAsTooLargeIsWrittenInParts(@TestKv Kv kv) {
    Kv limited =
        Intercepted.beforeEachCommit(
            kv,
            request -> {
              if (request.operations().size() > 100) {
                throw KvException.notApplied(ErrorCode.TOO_LARGE, "too many entries");
              }
            });

    assertThat(orders(limited).insertAll(rows(0, 300).toList())).isEqualTo(300);
    assertThat(orders(kv).count()).isEqualTo(300);
  }

  @Test
  void failureOfTheSourceKeepsItsTypeAndGetsTheProgress(@TestKv Kv kv) {
    Stream<Row<Long, Order>> broken =
        rows(0, 700).peek(row -> Long.parseLong(row.key() == 600 ? "?" : "1"));

    assertThatThrownBy(() -> orders(kv).insertAll(broken::iterator))
        .isInstanceOf(NumberFormatException.class)
        .satisfies(
            e -> assertThat(e.getSuppressed()[0]).hasMessageContaining("the first 512 rows"));
  }

  @Test
  void transactionWritesAllRowsOrNoneAndCountsItsOwnWrites(@TestKv Kv kv) {
    Table<Long, Order> orders = orders(kv);
    orders.insert(900L, row(900).value());

    kv.inTransaction(tx -> {
      TableWriter<Long, Order> own = orders.in(tx);
      assertFails(
          ErrorCode.CONDITION_FAILED, () -> own.insertAll(rows(0, 1_000).toList()), "key 900");
      assertThat(own.count()).isOne();
      own.insertAll(rows(0, 600).toList());
      assertThat(own.by(CUSTOMER).equalTo("c1").deleteAll()).isEqualTo(200);
      assertThat(own.by(CUSTOMER).all().count()).isEqualTo(401);
      assertThat(orders.count()).isOne();
    });

    assertThat(orders.count()).isEqualTo(401);
    assertThat(orders.verify()).isEmpty();
  }

  @Test
  void countAgreesWithTheStreamAlsoWithSeveralValuesNotesAndSnapshots(@TestKv Kv kv) {
    Table<Long, Order> orders = orders(kv);
    orders.insertAll(rows(0, 30).toList());
    assertThat(orders.by(TAG).all().count()).isEqualTo(30);
    assertThat(orders.by(TAG).equalTo("b").count()).isEqualTo(30);

    long before =
        kv.read(
            Set.of("shop"),
            view -> {
              var older = RecordStore.of(kv, "shop").table("orders", Long.class, Order.CODEC);
              older.putAll(Map.of(0L, Order.of("c1", ""), 30L, Order.of("c1", "")));
              assertFails(
                  ErrorCode.UNSUPPORTED,
                  () -> orders.in(view).byKey().all().deleteAll(),
                  "snapshot");
              return orders.in(view).by(CUSTOMER).equalTo("c1").count();
            });

    assertThat(before).isEqualTo(10);
    assertThat(orders.by(CUSTOMER).equalTo("c1").count()).isEqualTo(12);
    assertThat(orders.by(CUSTOMER).equalTo("c0").count()).isEqualTo(9);
    assertThat(orders.byKey().range(9L, 3L).count()).isZero();
  }

  @Test
  void deleteAllSparesARowThatNoLongerMatches(@TestKv Kv kv) {
    Table<Long, Order> rival = orders(kv);
    rival.insertAll(rows(0, 3_000).toList());
    AtomicBoolean isFirst = new AtomicBoolean(true);
    Kv intercepted =
        Intercepted.beforeEachCommit(
            kv,
            request -> {
              if (isFirst.getAndSet(false)) {
                rival.put(3L, Order.of("moved", "r3"));
              }
            });

    assertThat(orders(intercepted).by(CUSTOMER).equalTo("c0").deleteAll()).isEqualTo(999);

    assertThat(rival.get(3L)).isPresent();
    assertThat(rival.count()).isEqualTo(2_001);
    assertThat(rival.verify()).isEmpty();
  }

  @Test
  void selectsClosedRangesAndRangesWithinAPrefix(@TestKv Kv kv) {
    Index<Order, CustomerAndNumber> both =
        Index.of(
            "both",
            CustomerAndNumber.class,
            it -> new CustomerAndNumber(it.customer(), it.number()));
    var orders =
        RecordStore.of(kv, "shop").table("orders", Long.class, Order.CODEC, both, CUSTOMER);
    orders.insertAll(rows(0, 12).toList());
    orders.insert(20L, Order.of("c1x", ""));
    var c1 = orders.by(both).within("c1");

    assertThat(keys(orders.byKey().rangeClosed(2L, 4L))).containsExactly(2L, 3L, 4L);
    assertThat(keys(orders.by(CUSTOMER).rangeClosed("c1", "c1"))).containsExactly(1L, 4L, 7L, 10L);
    assertThat(keys(c1.range(4L, 10L))).containsExactly(4L, 7L);
    assertThat(keys(c1.rangeClosed(null, 7L).reversed())).containsExactly(7L, 4L, 1L);
    assertThat(keys(c1.range(5L, null))).containsExactly(7L, 10L);
    assertThat(c1.all().count()).isEqualTo(4);
    assertThat(c1.find(7L)).contains(row(7));
    assertThatThrownBy(() -> c1.equalTo("seven")).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> orders.by(CUSTOMER).within("c")).hasMessageContaining("records");
  }

  record CityAndName(String city, @Nullable String name) {}

  @Test
  void withinMatchesTheStartOfATextAndNoBoundMatchesNull(@TestKv Kv kv) {
    Index<String, CityAndName> both =
        Index.of(
            "both", CityAndName.class, row -> new CityAndName("oslo", row.isEmpty() ? null : row));
    var people = RecordStore.of(kv, "town").table("people", Long.class, Codec.utf8(), both);
    people.insertAll(Map.of(1L, "anna", 2L, "anders", 3L, "bo", 4L, ""));
    var oslo = people.by(both).within("oslo");

    assertThat(oslo.prefix("an").first(9)).extracting(Row::key).containsExactly(2L, 1L);
    assertThat(oslo.range(null, "b").deleteAll()).isEqualTo(2);
    assertThat(oslo.all().first(9)).extracting(Row::key).containsExactly(4L, 3L);
  }

  @Test
  void sequenceInATransactionLeavesNoGap(@TestKv Kv kv) {
    Sequence tickets = RecordStore.of(kv, "desk").sequence("tickets");
    assertThat(tickets.next()).isOne();

    assertThatThrownBy(() ->
            kv.inTransaction(tx -> {
              throw new IllegalStateException("not " + tickets.in(tx).next());
            }))
        .hasMessage("not 2");
    List<Long> taken = kv.transact(tx -> List.of(tickets.in(tx).next(), tickets.in(tx).next()));

    assertThat(taken).containsExactly(2L, 3L);
    tickets.skipPast(2);
    assertThat(tickets.next()).isEqualTo(4);
    tickets.skipPast(100);
    assertThat(tickets.next()).isEqualTo(101);
  }

  @Test
  void skipPastEndsBesideCallsOfNextThatComeBeforeEachOfItsCommits(@TestKv Kv kv) {
    Sequence numbers = RecordStore.of(kv, "shop").sequence("tickets");
    Kv busy = Intercepted.beforeEachCommit(kv, request -> assertThat(numbers.next()).isPositive());
    Sequence skipping = RecordStore.of(busy, "shop").sequence("tickets");

    skipping.skipPast(100);
    skipping.skipPast(50);

    assertThat(numbers.next()).isEqualTo(101);
  }

  @SimulatedCluster(seeds = 2)
  void processesThatSkipBesideCallsOfNextLeaveNoGap(VirtualCluster cluster) {
    long used = 1_000_000_000;
    Sequence numbers = tickets(cluster);
    Set<Long> taken = ConcurrentHashMap.newKeySet();
    AtomicInteger skipping = new AtomicInteger(4);
    for (int i = 0; i < 4; i++) {
      Sequence own = tickets(cluster);
      cluster.thread(
          "taker " + i,
          () -> {
            while (skipping.get() > 0) {
              taken.add(numbers.next());
            }
          });
      cluster.thread(
          "import " + i,
          () -> {
            try {
              own.skipPast(used);
            } finally {
              skipping.decrementAndGet();
            }
          });
    }
    cluster.join();

    long afterSkip = taken.stream().filter(number -> number > used).count();
    assertThat(numbers.next()).isEqualTo(used + afterSkip + 1);
  }

  private static Sequence tickets(VirtualCluster cluster) {
    return RecordStore.of(cluster.client(), "shop")
        .withPlatform(cluster.platform())
        .sequence("tickets");
  }

  @Test
  void twoCallsOfSkipPastAtOnceLeaveNoGap(@TestKv Kv kv) {
    Sequence numbers = RecordStore.of(kv, "shop").sequence("tickets");
    Kv second = Intercepted.beforeEachCommit(kv, request -> numbers.skipPast(100));

    RecordStore.of(second, "shop").sequence("tickets").skipPast(100);

    assertThat(numbers.next()).isEqualTo(101);
  }
}
