package dev.quoin.kv.records;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.records.Checks.assertFails;
import static dev.quoin.kv.records.Checks.keys;
import static dev.quoin.kv.records.Order.CUSTOMER;
import static dev.quoin.kv.records.Order.REFERENCE;
import static dev.quoin.kv.records.Order.TAG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.reference.VirtualTime;
import dev.quoin.kv.testkit.TestKv;
import java.math.BigDecimal;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TableTest {
  record CustomerAndNumber(String customer, long number) {}

  private static Table<Long, Order> orders(Kv kv) {
    return RecordStore.of(kv, "shop")
        .table("orders", Long.class, Order.CODEC, CUSTOMER, REFERENCE, TAG);
  }

  @Test
  void writesKeepIndexesInStepAndLeaveNothingBehind(@TestKv Kv kv) {
    Table<Long, Order> orders = orders(kv);
    assertThat(orders.by(CUSTOMER).find("ann")).isEmpty();
    assertThat(orders.update(1L, Order::next)).isEmpty();
    assertThat(orders.delete(1L)).isFalse();
    assertThat(kv.keyspaces()).isEmpty();

    orders.insert(1L, Order.of("ann", "a"));
    orders.put(2L, Order.of("ann", "b"));
    assertThat(orders.update(1L, old -> Order.of("bob", "c"))).contains(Order.of("bob", "c"));
    orders.put(2L, Order.of("ann", "a"));

    assertThat(keys(orders.by(CUSTOMER).all())).containsExactly(2L, 1L);
    assertThat(orders.by(REFERENCE).find("a")).contains(new Row<>(2L, Order.of("ann", "a")));
    assertThat(orders.getAll(List.of(2L, 3L, 1L)).keySet()).containsExactly(2L, 1L);
    assertThat(orders.verify()).isEmpty();
    assertThat(orders.delete(1L) && orders.delete(2L)).isTrue();
    assertThat(kv.keyspace("shop").count(KeyRange.all())).as("only the list of indexes").isOne();
  }

  @Test
  void selectsByValuePrefixAndRangeInBothDirections(@TestKv Kv kv) {
    Index<Order, CustomerAndNumber> both =
        Index.of(
            "both",
            CustomerAndNumber.class,
            it -> new CustomerAndNumber(it.customer(), it.number()));
    var orders =
        RecordStore.of(kv, "shop")
            .table("orders", long.class, Order.CODEC, CUSTOMER, REFERENCE, TAG, both);
    orders.put(1L, new Order("ann", "", "xz", 10));
    orders.put(2L, new Order("ann", "", "y", 9));
    orders.put(3L, new Order("ann\0", "r", "", 1));
    orders.put(-4L, new Order("bob", "", "yy", 1));

    assertThat(keys(orders.by(CUSTOMER).equalTo("ann").reversed())).containsExactly(2L, 1L);
    assertThat(keys(orders.by(CUSTOMER).prefix("an"))).containsExactly(1L, 2L, 3L);
    assertThat(keys(orders.by(CUSTOMER).range("b", "a"))).isEmpty();
    assertThat(keys(orders.by(CUSTOMER).equalTo("x".repeat(1_000)))).isEmpty();
    assertThat(keys(orders.by(both).prefix("ann"))).containsExactly(2L, 1L);
    assertThat(keys(orders.by(REFERENCE).all())).containsExactly(3L);
    assertThat(keys(orders.by(TAG).all())).containsExactly(1L, -4L, 2L);
    assertThat(keys(orders.by(TAG).all().reversed())).containsExactly(1L, 2L, -4L);
    assertThat(keys(orders.by(TAG).range("y", null))).containsExactly(-4L, 2L, 1L);
    assertThat(keys(orders.byKey().range(null, 3L).reversed())).containsExactly(2L, 1L, -4L);
  }

  @Test
  void tokenBelongsToOneSelection(@TestKv Kv kv) {
    Table<Long, Order> orders = orders(kv);
    LongStream.range(0, 3).forEach(id -> orders.put(id, Order.of("ann", "")));
    var lookup = orders.by(CUSTOMER);
    String token = lookup.page("ann", 1, null).nextToken().orElseThrow();
    orders.delete(0L);

    assertThat(lookup.page("ann", 1, token).entries()).extracting(Row::key).containsExactly(1L);
    for (String wrong : List.of("!", "AQ", token.substring(4), token + "AA")) {
      assertFails(ErrorCode.INVALID_ARGUMENT, () -> lookup.page("ann", 1, wrong), "token");
    }
    assertFails(
        ErrorCode.INVALID_ARGUMENT, () -> lookup.page("bob", 1, token), "token", "same bounds");
    assertFails(
        ErrorCode.INVALID_ARGUMENT, () -> lookup.equalTo("ann").reversed().page(1, token), "token");
    assertFails(ErrorCode.INVALID_ARGUMENT, () -> lookup.page("ann", 0, null), "orders");
  }

  @Test
  void failedWriteNamesItsCauseAndWritesNothingEvenIfTheTransactionCommits(@TestKv Kv kv) {
    Table<Long, Order> orders = orders(kv);
    orders.insert(1L, Order.of("ann", "a"));
    List<Entry> before = kv.keyspace("shop").scan(Scan.all()).entries();
    Consumer<TableWriter<Long, Order>> badWrites =
        table -> {
          assertThatThrownBy(() -> table.insert(1L, Order.of("bob", "b")))
              .isInstanceOfSatisfying(
                  DuplicateException.class, e -> assertThat(e.index()).isEmpty());
          assertThatThrownBy(() -> table.put(2L, Order.of("bob", "a")))
              .isInstanceOfSatisfying(
                  DuplicateException.class, e -> assertThat(e.index()).contains("reference"));
          assertFails(
              ErrorCode.TOO_LARGE,
              () -> table.insert(2L, Order.of("bob", "b".repeat(480))),
              "table orders",
              "index reference",
              "key 2");
        };

    badWrites.accept(orders);
    kv.transact(tx -> {
      badWrites.accept(orders.in(tx));
      return true;
    });
    assertFails(
        ErrorCode.TOO_LARGE,
        () -> orders.put(2L, new Order("bob", "", "x".repeat(1 << 20), 0)),
        "table orders",
        "key 2");
    assertThat(kv.keyspace("shop").scan(Scan.all()).entries()).isEqualTo(before);
  }

  @Test
  void badDeclarationsAreRejected(@TestKv Kv kv) {
    RecordStore shop = RecordStore.of(kv, "shop");
    assertThatThrownBy(() -> RecordStore.of(kv, "shop", "a}")).hasMessageContaining("braces");
    assertThatThrownBy(() -> Index.of("price", Character.class, row -> 'a'))
        .hasMessageContainingAll("index price", "Character");
    assertThatThrownBy(() -> shop.table("a/b", Long.class, Order.CODEC))
        .hasMessageContaining("a/b");
    assertThatThrownBy(() -> shop.table("t", Object.class, Order.CODEC))
        .hasMessageContaining("table t");
    assertThatThrownBy(() -> shop.table("t", Long.class, Order.CODEC, TAG, TAG))
        .hasMessageContaining("twice");
    assertThatThrownBy(() -> shop.table("t", Long.class, Order.CODEC).by(TAG))
        .hasMessageContaining("index tag");

    orders(kv).put(1L, Order.of("ann", ""));
    var changed =
        shop.table(
            "orders",
            Long.class,
            Order.CODEC,
            Index.unique("customer", String.class, Order::customer));
    assertFails(ErrorCode.INVALID_ARGUMENT, () -> changed.delete(1L), "raise its version");
  }

  @Test
  void namesHaveAMaximumLength(@TestKv Kv kv) {
    RecordStore store = RecordStore.of(kv, "shop", "s".repeat(200));
    String longest = "n".repeat(64);
    Index<String, String> index = Index.of(longest, String.class, row -> row);
    var table = store.table(longest, Long.class, Codec.utf8(), index);
    table.put(1L, "a");
    assertThat(keys(table.by(index).equalTo("a"))).containsExactly(1L);
    assertThat(store.queue(longest, Codec.utf8()).addIfAbsent("i".repeat(160), "a")).isTrue();
    assertThat(store.sequence(longest).next()).isOne();
    assertThat(store.counters(longest, Long.class).tryDecrement(1L, 0)).isTrue();

    String name = longest + "n";
    assertThatThrownBy(() -> RecordStore.of(kv, "shop", "s".repeat(201)))
        .hasMessageContaining("1 to 200 bytes");
    assertThatThrownBy(() -> store.table(name, Long.class, Order.CODEC))
        .hasMessageContaining("table name");
    assertThatThrownBy(() -> Index.of(name, String.class, Order::customer))
        .hasMessageContaining("index name");
    assertThatThrownBy(() -> store.queue(name, Codec.utf8())).hasMessageContaining("queue name");
    assertThatThrownBy(() -> store.counters(name, Long.class))
        .hasMessageContaining("counters name");
    assertThatThrownBy(() -> store.task(name, after -> after)).hasMessageContaining("task name");
    assertThatThrownBy(() -> store.sequence(name)).hasMessageContaining("sequence name");
  }

  @Test
  void keysAndIndexEntriesHaveAMaximumSize(@TestKv Kv kv) {
    // Of 400 bytes, {shop} takes 6, the table's name 7, and the key's encoding 2.
    var texts = RecordStore.of(kv, "shop").table("texts", String.class, Codec.utf8());
    texts.put("k".repeat(385), "a");
    assertThat(texts.get("k".repeat(385))).contains("a");
    assertFails(ErrorCode.TOO_LARGE, () -> texts.put("k".repeat(386), "a"), "table texts");

    // Of 480 bytes, {shop} takes 6, the two names 18, the version 2, and the value's encoding 2.
    Table<Long, Order> orders = orders(kv);
    orders.put(1L, Order.of("ann", "r".repeat(452)));
    assertThat(orders.by(REFERENCE).find("r".repeat(452))).isPresent();
    Order tooLong = Order.of("ann", "r".repeat(453));
    assertFails(ErrorCode.TOO_LARGE, () -> orders.put(2L, tooLong), "481 bytes");
  }

  @Test
  void keyspaceWithACapacityIsRefused(@TestKv Kv kv) {
    kv.setCapacity("shop", Capacity.ofEntries(100));
    assertFails(
        ErrorCode.INVALID_ARGUMENT, () -> orders(kv).put(1L, Order.of("ann", "")), "capacity");
    assertFails(
        ErrorCode.INVALID_ARGUMENT,
        () -> RecordStore.of(kv, "shop").queue("q", Codec.utf8()).add("x"),
        "capacity");
  }

  @Test
  void undecodableRowIsNamedAndItsEntriesGoWhenItIsReplaced(@TestKv Kv kv) {
    Table<Long, Order> orders = orders(kv);
    orders.put(1L, Order.of("ann", "a"));
    kv.keyspace("shop").put(orders.layout.rowKey(orders.layout.id(1L)), utf8("junk"));
    assertFails(
        ErrorCode.INVALID_ARGUMENT,
        () -> orders.by(CUSTOMER).find("ann"),
        "table orders",
        "index customer",
        "key 1");

    orders.put(1L, Order.of("bob", "b"));
    orders.insert(2L, Order.of("ann", "a"));
    assertThat(keys(orders.by(CUSTOMER).equalTo("ann"))).containsExactly(2L);
    assertThat(orders.verify()).isEmpty();

    kv.keyspace("shop").deleteRange(Keys.under(orders.layout.entries(CUSTOMER.id)));
    assertThat(orders.verify()).hasSize(2).allMatch(problem -> problem.contains("missing"));
  }

  @Test
  void indexFollowsTheStoredRowAndNotTheCallersObject(@TestKv Kv kv) {
    Codec<StringBuilder> stripped =
        Codec.utf8().map(StringBuilder::new, text -> text.toString().strip());
    Index<StringBuilder, String> text = Index.of("text", String.class, StringBuilder::toString);
    var notes = RecordStore.of(kv, "shop").table("notes", Long.class, stripped, text);
    notes.put(1L, new StringBuilder(" a "));
    notes.update(1L, note -> note.append("b "));

    assertThat(keys(notes.by(text).equalTo("ab"))).containsExactly(1L);
    assertThat(notes.verify()).isEmpty();
  }

  @Test
  void concurrentUpdatesAddUpAloneAndInASharedTransaction(@TestKv Kv kv) {
    Table<Long, Order> orders = orders(kv);
    orders.put(1L, Order.of("ann", ""));
    IntStream.range(0, 500).parallel().forEach(i -> orders.update(1L, Order::next));
    kv.transact(tx -> {
      IntStream.range(0, 500).parallel().forEach(i -> orders.in(tx).update(1L, Order::next));
      return true;
    });
    assertThat(orders.get(1L).orElseThrow().number()).isEqualTo(1_000);
  }

  @Test
  void lookupInATransactionConflictsWithANewMatch(@TestKv Kv kv) {
    Table<Long, Order> orders = orders(kv);
    orders.put(1L, Order.of("ann", ""));
    List<Integer> seen = new ArrayList<>();
    kv.transact(tx -> {
      orders.in(tx).insert(2L, Order.of("ann", ""));
      seen.add(keys(orders.in(tx).by(CUSTOMER).equalTo("ann")).size());
      if (seen.size() == 1) {
        CompletableFuture.runAsync(() -> orders.put(3L, Order.of("ann", ""))).join();
      }
      return true;
    });
    assertThat(seen).containsExactly(2, 3);
  }

  @Test
  void equalPricesAndInstantsAreOneValue(@TestKv Kv kv) {
    RecordStore shop = RecordStore.of(kv, "shop");
    Index<String, BigDecimal> price = Index.unique("price", BigDecimal.class, BigDecimal::new);
    var prices = shop.table("prices", Long.class, Codec.utf8(), price);
    Index<String, OffsetDateTime> time =
        Index.of("time", OffsetDateTime.class, OffsetDateTime::parse);
    var times = shop.table("times", Long.class, Codec.utf8(), time);
    prices.insert(1L, "10");
    prices.insert(2L, "9.50");
    prices.insert(3L, "-1");
    times.insert(1L, "2027-01-01T12:00+02:00");
    times.insert(2L, "2027-01-01T11:00Z");

    assertFails(ErrorCode.CONDITION_FAILED, () -> prices.insert(4L, "9.5"), "key 2");
    assertThat(keys(prices.by(price).all())).containsExactly(3L, 2L, 1L);
    assertThat(keys(times.by(time).equalTo(OffsetDateTime.parse("2027-01-01T10:00Z"))))
        .containsExactly(1L);
  }

  record Claim(String customer, @Nullable String reference) {}

  @Test
  void nullComponentSortsFirstAndConflictsWithNoOtherValue(@TestKv Kv kv) {
    Index<Order, Claim> claim =
        Index.unique(
            "claim",
            Claim.class,
            order ->
                new Claim(
                    order.customer(), order.reference().isEmpty() ? null : order.reference()));
    RecordStore shop = RecordStore.of(kv, "shop");
    var orders = shop.table("orders", Long.class, Order.CODEC, claim);
    orders.insert(1L, Order.of("ann", "a"));
    orders.insert(2L, Order.of("ann", ""));
    orders.insert(3L, Order.of("ann", ""));
    orders.insert(4L, Order.of("ann", ""));
    orders.put(4L, Order.of("ann", "b"));

    assertFails(ErrorCode.CONDITION_FAILED, () -> orders.put(3L, Order.of("ann", "a")), "key 1");
    assertThat(keys(orders.by(claim).prefix("ann"))).containsExactly(2L, 3L, 1L, 4L);
    assertThat(keys(orders.by(claim).equalTo(new Claim("ann", null)))).containsExactly(2L, 3L);
    assertThat(keys(orders.by(claim).prefix("ann", null))).containsExactly(2L, 3L);
    assertThat(orders.verify()).isEmpty();
    assertThatThrownBy(
            () -> shop.table("claims", Claim.class, Codec.utf8()).put(new Claim("ann", null), ""))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static void transact(Kv kv, Consumer<Transaction> work) {
    kv.transact(tx -> {
      work.accept(tx);
      return true;
    });
  }

  @Test
  void rowThatIsReadOutsideAndPutInsideATransactionIsReported(@TestKv Kv kv) {
    // The warning is logged once for a keyspace, so no other test may use this one.
    RecordStore store =
        RecordStore.of(kv, "escaped-rows")
            .withPlatform(Platform.system().withScheduler(new VirtualTime(1)));
    var orders = store.table("orders", Long.class, Order.CODEC, Order.REFERENCE);
    Order order = Order.of("ann", "a");
    orders.insert(1L, order);
    store.table("orders", Long.class, Order.CODEC).insert(2L, Order.of("bob", "noted"));
    try (LoggedWarnings warnings = new LoggedWarnings()) {
      transact(kv, tx -> orders.in(tx).put(1L, orders.in(tx).get(1L).orElseThrow().next()));
      transact(kv, tx -> orders.get(1L).ifPresent(seen -> orders.in(tx).update(1L, Order::next)));
      transact(
          kv,
          tx ->
              orders
                  .get(1L)
                  .flatMap(seen -> orders.in(tx).get(1L))
                  .ifPresent(row -> orders.in(tx).put(1L, row)));
      transact(kv, tx -> orders.in(tx).insert(3L, orders.get(3L).orElse(Order.of("cy", "c"))));
      transact(
          kv,
          tx -> {
            assertThat(orders.by(Order.REFERENCE).find("a")).isPresent();
            orders.in(tx).insert(4L, Order.of("di", "d"));
            orders.in(tx).put(2L, Order.of("bob", "b"));
          });
      assertThat(warnings.messages()).isEmpty();

      transact(kv, tx -> orders.in(tx).put(1L, orders.get(1L).orElseThrow().next()));

      assertThat(warnings.messages())
          .singleElement()
          .asString()
          .contains("escaped-rows", "table.in(tx)");
    }
  }

  @Test
  void updateKeepsAFieldThatTheReleaseDoesNotKnowAndPutReplacesIt(@TestKv Kv kv) {
    RecordStore shop = RecordStore.of(kv, "shop");
    var earlier = shop.table("orders", Long.class, Colored.UNAWARE);
    var later = shop.table("orders", Long.class, Colored.CODEC);
    Order order = Order.of("ann", "a");
    later.insert(1L, new Colored(order, (byte) 7));

    assertThat(earlier.update(1L, Order::next)).contains(order.next());
    assertThat(later.get(1L)).contains(new Colored(order.next(), (byte) 7));
    earlier.put(1L, order);
    assertThat(later.get(1L)).contains(new Colored(order, (byte) 0));

    assertFails(
        ErrorCode.INVALID_ARGUMENT,
        () -> shop.table("orders", Long.class, Codec.int64()).update(1L, number -> number),
        "key 1",
        "cannot decode");
    assertThatThrownBy(() ->
            earlier.update(
                1L,
                old -> {
                  throw new IllegalStateException("own");
                }))
        .hasMessage("own");
  }

  @Test
  void getAllReturnsTheCallersKeys(@TestKv Kv kv) {
    var prices = RecordStore.of(kv, "shop").table("prices", BigDecimal.class, Codec.utf8());
    List<BigDecimal> keys =
        List.of(
            new BigDecimal("19.90"), BigDecimal.TEN, new BigDecimal("5.0"), new BigDecimal("19.9"));
    prices.put(keys.get(0), "high");
    prices.put(keys.get(2), "low");

    assertThat(prices.getAll(keys))
        .containsExactly(
            Map.entry(keys.get(0), "high"),
            Map.entry(keys.get(2), "low"),
            Map.entry(keys.get(3), "high"));
  }

  @Test
  void verifyNamesTheEntryOfARowThatWasDeletedBehindTheTable(@TestKv Kv kv) {
    Table<Long, Order> orders =
        RecordStore.of(kv, "shop").table("orders", Long.class, Order.CODEC, CUSTOMER);
    orders.insertAll(Map.of(1L, Order.of("ann", "a"), 2L, Order.of("ann", "b")));

    kv.keyspace("shop").delete(orders.layout.rowKey(orders.layout.id(1L)));

    assertThat(keys(orders.by(CUSTOMER).equalTo("ann"))).containsExactly(2L);
    assertThat(orders.verify()).singleElement().asString().contains("key 1");
  }

  @Test
  void numberThatIsTakenBesideATransactionCausesNoWarning(@TestKv Kv kv) {
    // The warning is logged once for a keyspace, so no other test may use this one.
    Sequence numbers = RecordStore.of(kv, "escaped-numbers").sequence("orders");
    try (LoggedWarnings warnings = new LoggedWarnings()) {
      kv.inTransaction(tx -> {
        assertThat(numbers.next()).isOne();
        assertThat(warnings.messages()).isEmpty();
        kv.keyspace("escaped-numbers").put(utf8("k"), utf8("v"));
      });

      assertThat(warnings.messages())
          .singleElement()
          .asString()
          .contains("not part of the transaction");
    }
  }
}
