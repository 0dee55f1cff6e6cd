package dev.quoin.kv.records;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.records.Checks.MINUTE;
import static dev.quoin.kv.records.Checks.assertFails;
import static dev.quoin.kv.records.Checks.keys;
import static dev.quoin.kv.records.Order.CUSTOMER;
import static dev.quoin.kv.records.Order.REFERENCE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.reference.VirtualTime;
import dev.quoin.kv.testkit.TestKv;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("simulation")
class IndexChangeTest {
  /**
   * Returns a store whose background work never runs, so that the test decides when indexes are
   * built.
   */
  private static RecordStore manual(Kv kv) {
    return RecordStore.of(kv, "shop")
        .withPlatform(Platform.system().withScheduler(new VirtualTime(1)));
  }

  private static Table<Long, Order> oldVersion(Kv kv) {
    return manual(kv).table("orders", Long.class, Order.CODEC);
  }

  private static Table<Long, Order> newVersion(Kv kv) {
    return manual(kv).table("orders", Long.class, Order.CODEC, CUSTOMER, REFERENCE);
  }

  private static void fill(Table<Long, Order> table, int rows) {
    LongStream.range(0, rows).forEach(id -> table.put(id, Order.of("c" + id % 2, "r" + id)));
  }

  @Test
  void lookupInALargeTableFailsUntilAnInterruptedBuildIsComplete(@TestKv Kv kv) throws Exception {
    fill(oldVersion(kv), 1_500);
    Table<Long, Order> orders = newVersion(kv);
    assertFails(
        ErrorCode.DEADLINE_EXCEEDED, () -> orders.awaitIndexes(Duration.ZERO), "index customer");
    assertThat(new IndexPass<>(requireNonNull(orders.layout.indexers.get(CUSTOMER.id))).step())
        .isTrue();
    Scan built = Scan.range(Keys.under(orders.layout.entries(CUSTOMER.id)));
    List<Entry> firstStep = kv.keyspace("shop").scan(built).entries();
    assertFails(ErrorCode.UNAVAILABLE, () -> orders.by(CUSTOMER).find("c0"), "awaitIndexes");

    newVersion(kv).awaitIndexes(MINUTE);

    assertThat(firstStep)
        .hasSize(RecordReads.BATCH)
        .isSubsetOf(kv.keyspace("shop").scan(built).entries());
    assertThat(keys(orders.by(CUSTOMER).equalTo("c1"))).hasSize(750);
    assertThat(orders.verify()).isEmpty();
  }

  @Test
  void smallTableAnswersAtOnceAndIsBuiltInTheBackground(@TestKv Kv kv) throws Exception {
    fill(oldVersion(kv), 4);
    var orders = RecordStore.of(kv, "shop").table("orders", Long.class, Order.CODEC, CUSTOMER);
    assertThat(keys(orders.by(CUSTOMER).equalTo("c1"))).containsExactly(1L, 3L);
    Awaits.until(
        "the index to be ready",
        () ->
            orders
                    .layout
                    .accept(orders.layout.context.reads().get(orders.layout.listKey))
                    .state(CUSTOMER.id)
                == IndexList.State.READY);
    assertThat(orders.verify()).isEmpty();
  }

  @Test
  void writesOfAnOldVersionAreFoundBeforeAndAfterCatchingUp(@TestKv Kv kv) {
    Table<Long, Order> old = oldVersion(kv);
    Table<Long, Order> orders = newVersion(kv);
    fill(old, 3);
    orders.awaitIndexes(MINUTE);
    assertThat(keys(orders.by(CUSTOMER).equalTo("c1"))).containsExactly(1L);

    old.insert(3L, Order.of("c1", "r3"));
    old.put(0L, Order.of("c1", "x"));
    old.put(0L, Order.of("c1", "y"));
    old.delete(1L);
    assertThat(keys(orders.by(CUSTOMER).equalTo("c1"))).containsExactly(0L, 3L);
    orders.insert(4L, Order.of("c0", "r0"));
    assertThat(orders.verify()).isEmpty();

    orders.awaitIndexes(MINUTE);
    assertThat(keys(orders.by(REFERENCE).all())).containsExactly(4L, 2L, 3L, 0L);
    assertThat(kv.keyspace("shop").count(KeyRange.all())).isEqualTo(1 + 4 * 3);
  }

  @Test
  void lookupFailsWhileTheIndexIsFarBehind(@TestKv Kv kv) {
    Table<Long, Order> orders = newVersion(kv);
    fill(orders, 1);
    fill(oldVersion(kv), 10_001);
    assertFails(ErrorCode.UNAVAILABLE, () -> orders.by(REFERENCE).find("r7"), "behind");
    orders.awaitIndexes(MINUTE);
    assertThat(orders.by(REFERENCE).find("r7")).isPresent();
  }

  @Test
  void rowsThatCannotBeIndexedAreNamedAndStayUsable(@TestKv Kv kv) {
    oldVersion(kv).put(1L, Order.of("ann", "same"));
    oldVersion(kv).put(2L, Order.of("ann", "same"));
    oldVersion(kv).put(3L, Order.of("ann", "x".repeat(500)));
    Table<Long, Order> orders =
        manual(kv).table("orders", Long.class, Order.CODEC, REFERENCE, CUSTOMER);

    assertFails(
        ErrorCode.CONDITION_FAILED,
        () -> orders.awaitIndexes(MINUTE),
        "key 2: the row with key 1",
        "key 3");
    orders.update(2L, Order::next);
    assertThat(keys(orders.by(REFERENCE).all().reversed())).containsExactly(3L, 2L, 1L);
    assertThat(orders.verify()).as("the other index is built").hasSize(2);

    orders.delete(1L);
    orders.delete(3L);
    orders.awaitIndexes(MINUTE);
    assertFails(ErrorCode.CONDITION_FAILED, () -> orders.put(4L, Order.of("bob", "same")), "key 2");
    assertThat(orders.verify()).isEmpty();
  }

  @Test
  void rowOnWhichANewFunctionThrowsCanStillBeUpdated(@TestKv Kv kv) {
    oldVersion(kv).put(1L, Order.of("", ""));
    Index<Order, String> initial =
        Index.of("initial", String.class, order -> order.customer().substring(0, 1));
    var orders = manual(kv).table("orders", Long.class, Order.CODEC, initial);

    assertThat(orders.update(1L, Order::next)).isPresent();
    assertFails(
        ErrorCode.INVALID_ARGUMENT,
        () -> orders.put(2L, Order.of("", "")),
        "index initial",
        "key 2");
    assertFails(ErrorCode.CONDITION_FAILED, () -> orders.awaitIndexes(MINUTE), "key 1");
  }

  @Test
  void indexesOfManyTenantsAreBuiltOnOneThread(@TestKv Kv kv) throws Exception {
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    Thread caller = Thread.currentThread();
    CompletableFuture<Boolean> allStarted = new CompletableFuture<>();
    Index<String, String> index =
        Index.of(
            "text",
            String.class,
            row -> {
              if (!Thread.currentThread().equals(caller) && allStarted.join()) {
                threads.add(Thread.currentThread());
              }
              return row;
            });
    for (int tenant = 0; tenant < 50; tenant++) {
      RecordStore store = RecordStore.of(kv, "shop", "tenant" + tenant);
      store.table("notes", Long.class, Codec.utf8()).put(1L, "a");
      store.table("notes", Long.class, Codec.utf8(), index).by(index).find("a");
    }
    allStarted.complete(true);

    Awaits.until(() ->
        kv.keyspace("shop").scan(Scan.all()).entries().stream()
                .filter(entry -> entry.value().equals(utf8("1\ntext 1 plain READY")))
                .count()
            == 50);
    assertThat(threads).hasSize(1);
  }

  @Test
  void droppedVersionIsNotBuiltAgain(@TestKv Kv kv) {
    var first = manual(kv).table("orders", Long.class, Order.CODEC, CUSTOMER);
    var second = manual(kv).table("orders", Long.class, Order.CODEC, CUSTOMER.version(2));
    fill(first, 3);
    fill(second, 2);
    assertThat(second.dropIndex("customer", 3)).isFalse();
    assertThat(second.dropIndex("customer", 1)).isTrue();

    assertFails(ErrorCode.NOT_FOUND, () -> first.by(CUSTOMER).find("c0"), "dropped");
    first.insert(3L, Order.of("c0", ""));
    first.awaitIndexes(MINUTE);
    second.awaitIndexes(MINUTE);
    assertThat(kv.keyspace("shop").count(KeyRange.all())).isEqualTo(1 + 4 * 2);
  }

  @Test
  void buildEndsBesideInsertsWithAscendingKeys(@TestKv Kv kv) {
    Table<Long, Order> old = oldVersion(kv);
    fill(old, 2_000);
    AtomicLong commits = new AtomicLong();
    Kv busy =
        Intercepted.beforeEachCommit(
            kv,
            request -> {
              assertThat(commits.incrementAndGet()).isLessThan(15);
              old.insert(2_000 + commits.get(), Order.of("late", ""));
            });
    var orders = manual(busy).table("orders", Long.class, Order.CODEC, CUSTOMER);

    orders.awaitIndexes(MINUTE);

    assertThat(keys(orders.by(CUSTOMER).equalTo("late"))).hasSize(commits.intValue());
    assertThat(orders.verify()).isEmpty();
  }

  @Test
  void droppedUniqueIndexThatIsStillDeclaredIsReportedOnce(@TestKv Kv kv) {
    fill(newVersion(kv), 1);
    oldVersion(kv).dropIndex("reference", 1);
    oldVersion(kv).dropIndex("customer", 1);
    try (LoggedWarnings warnings = new LoggedWarnings()) {
      var raised =
          manual(kv)
              .table("orders", Long.class, Order.CODEC, CUSTOMER, REFERENCE, REFERENCE.version(2));
      raised.awaitIndexes(MINUTE);
      assertThat(raised.verify()).isEmpty();
      assertThat(warnings.messages()).isEmpty();

      newVersion(kv).awaitIndexes(MINUTE);
      newVersion(kv).insert(1L, Order.of("ann", "r0"));

      assertThat(warnings.messages())
          .satisfiesExactly(
              first -> assertThat(first).contains("index reference", "dropped"),
              second -> assertThat(second).contains("reference version 2", "does not declare"));
      assertThat(newVersion(kv).verify()).containsExactly(warnings.messages().getFirst());
    }
  }

  private static Table<Long, Order> reader(Kv kv) {
    Kv readOnly =
        Intercepted.beforeEachCommit(
            kv,
            request -> {
              throw KvException.notApplied(ErrorCode.FORBIDDEN, "no grant allows this write");
            });
    return RecordStore.of(readOnly, "shop").table("orders", Long.class, Order.CODEC, CUSTOMER);
  }

  @Test
  void processThatMayNotWriteWaitsUntilLookupsWork(@TestKv Kv kv) {
    fill(oldVersion(kv), 1_500);
    assertFails(
        ErrorCode.DEADLINE_EXCEEDED, () -> reader(kv).awaitIndexes(Duration.ZERO), "may not write");

    CompletableFuture<?> waiting =
        CompletableFuture.runAsync(() -> reader(kv).awaitIndexes(MINUTE));
    newVersion(kv).awaitIndexes(MINUTE);
    waiting.join();

    oldVersion(kv).put(1L, Order.of("noted", ""));
    reader(kv).awaitIndexes(Duration.ZERO);
    assertThat(keys(newVersion(kv).by(CUSTOMER).equalTo("noted"))).containsExactly(1L);
  }

  /**
   * Returns the table with an index, beside which an old version adds rows for each indexed one.
   */
  private static Table<Long, Order> besideOldWriter(Kv kv, int rows, double addedPerRow) {
    Table<Long, Order> old = oldVersion(kv);
    manual(kv).table("orders", Long.class, Order.CODEC, CUSTOMER).put(0L, Order.of("", ""));
    fill(old, rows);
    AtomicLong ids = new AtomicLong(rows);
    Kv busy =
        Intercepted.beforeEachCommit(
            kv,
            request -> {
              for (int i = 0; i < addedPerRow * request.operations().size() / 2; i++) {
                old.insert(ids.getAndIncrement(), Order.of("late", ""));
              }
            });
    return manual(busy).table("orders", Long.class, Order.CODEC, CUSTOMER);
  }

  @Test
  @Tag("integration")
  void awaitCatchesUpWithTheWritesThatArriveMeanwhile(@TestKv Kv kv) {
    Table<Long, Order> orders = besideOldWriter(kv, 21_000, 0.5);

    orders.awaitIndexes(Duration.ofMinutes(2));

    assertThat(orders.by(CUSTOMER).find("late")).isPresent();
  }

  @Test
  @Tag("integration")
  void awaitThatCannotCatchUpSaysWhyAndLetsTheDeploymentGoOn(@TestKv Kv kv) {
    Table<Long, Order> orders = besideOldWriter(kv, 10_001, 1.1);
    try (LoggedWarnings warnings = new LoggedWarnings()) {
      orders.awaitIndexes(Duration.ofMinutes(2));

      assertThat(warnings.messages())
          .singleElement()
          .asString()
          .contains("index customer falls behind", "Finish the deployment");
    }
  }

  /** Stores rows as a tool does, without a list of indexes. */
  private static void load(Kv kv, int rows) {
    Table<Long, Order> table = oldVersion(kv);
    fill(table, rows);
    kv.keyspace("shop").delete(table.layout.listKey);
  }

  @ParameterizedTest
  @ValueSource(strings = {"write", "transaction", "lookup", "awaitIndexes"})
  void rowsWithoutAListAreIndexedWhicheverCallComesFirst(String first, @TestKv Kv kv) {
    load(kv, 10);
    Table<Long, Order> orders = newVersion(kv);
    assertThat(orders.verify()).hasSize(2).allMatch(problem -> problem.contains("not built yet"));

    switch (first) {
      case "write" -> orders.put(0L, Order.of("c0", "changed"));
      case "transaction" -> kv.inTransaction(tx -> orders.in(tx).update(0L, Order::next));
      case "lookup" -> assertThat(orders.by(CUSTOMER).all().count()).isEqualTo(10);
      default -> orders.awaitIndexes(MINUTE);
    }

    assertThat(keys(orders.by(CUSTOMER).all())).hasSize(10);
    assertFails(
        ErrorCode.CONDITION_FAILED, () -> orders.insert(10L, Order.of("c0", "r7")), "key 7");
    orders.awaitIndexes(MINUTE);
    assertThat(orders.indexes())
        .extracting(IndexStatus::state)
        .containsOnly(IndexStatus.State.READY);
    assertThat(orders.verify()).isEmpty();
  }

  @Test
  void newTableIsReadyAtOnceAfterOneLookForRows() {
    try (Testbed cluster = Application.startCluster(1, RouteRule.single());
        Application application = new Application(cluster)) {
      var orders = application.store.table("orders", Long.class, Order.CODEC, CUSTOMER, REFERENCE);

      orders.insertAll(Map.of(1L, Order.of("ann", "a"), 2L, Order.of("ann", "b")));

      assertThat(application.requests).filteredOn(Request.Scan.class::isInstance).hasSize(1);
      assertThat(orders.indexes())
          .extracting(IndexStatus::state)
          .containsOnly(IndexStatus.State.READY);
    }
  }

  @ParameterizedTest
  @CsvSource({"0,1500,1,false", "-500,500,1,false", "0,1500,2,true", "-500,500,1,true"})
  void buildCoversATableThatIsDroppedAndRefilledDuringAStep(
      long from, long to, int step, boolean isListedAgain, @TestKv Kv kv) {
    Table<Long, Order> old = oldVersion(kv);
    fill(old, 500);
    AtomicLong commits = new AtomicLong(-1);
    Runnable refill =
        () -> {
          old.drop();
          LongStream.range(from, to).forEach(id -> old.put(id, Order.of("new", "")));
          if (isListedAgain) {
            manual(kv).table("orders", Long.class, Order.CODEC, CUSTOMER).update(0L, Order::next);
          }
        };
    Kv paused =
        Intercepted.beforeEachCommit(
            kv,
            request -> {
              if (commits.incrementAndGet() == step) {
                refill.run();
              }
            });
    var orders = RecordStore.of(paused, "shop").table("orders", Long.class, Order.CODEC, CUSTOMER);

    orders.awaitIndexes(MINUTE);

    assertThat(orders.by(CUSTOMER).equalTo("new").count()).isEqualTo(to - from);
    assertThat(orders.verify()).isEmpty();
  }

  @Test
  void buildEndsBesideInsertsThatOutpaceItWhileOtherIndexesChangeTheList(@TestKv Kv kv)
      throws Exception {
    Table<Long, Order> old = oldVersion(kv);
    fill(old, 1_000);
    var orders = manual(kv).table("orders", Long.class, Order.CODEC, CUSTOMER);
    IndexPass<Order> pass =
        new IndexPass<>(requireNonNull(orders.layout.indexers.get(CUSTOMER.id)));

    for (int step = 1; pass.step(); step++) {
      assertThat(step).isLessThan(10);
      long first = 1_000L * step;
      manual(kv)
          .table("orders", Long.class, Order.CODEC, CUSTOMER, REFERENCE.version(step))
          .insertAll(
              LongStream.range(first, first + 300)
                  .mapToObj(key -> new Row<>(key, Order.of("late", "")))
                  .toList());
    }

    assertThat(orders.verify()).isEmpty();
  }

  @Test
  void warningDuringTheDropOfATableNamesThatCause(@TestKv Kv kv) {
    Table<Long, Order> orders = newVersion(kv);
    fill(orders, 1);
    // This is the first step of a drop.
    IndexList list = orders.layout.read(orders.layout.context.reads());
    kv.keyspace("shop")
        .put(orders.layout.listKey, list.with(REFERENCE.id, IndexList.State.DROPPED).encode());
    try (LoggedWarnings warnings = new LoggedWarnings()) {
      assertFails(
          ErrorCode.NOT_FOUND, () -> orders.by(REFERENCE).find("r0"), "table is being dropped");

      assertThat(warnings.messages()).singleElement().asString().contains("table is being dropped");
    }
  }

  @Test
  void backgroundBuildKeepsItsEndAcrossFailuresBesideInsertsThatOutpaceIt(@TestKv Kv kv)
      throws Exception {
    fill(oldVersion(kv), 1_000);
    int[] commits = new int[1];
    Kv overloaded =
        Intercepted.beforeEachCommit(
            kv,
            request -> {
              if (++commits[0] % 3 == 0) {
                throw KvException.notApplied(ErrorCode.OVERLOADED, "too many calls");
              }
            });
    var orders = manual(overloaded).table("orders", Long.class, Order.CODEC, CUSTOMER);
    var writer = manual(kv).table("orders", Long.class, Order.CODEC, CUSTOMER);
    IndexMaintenance build =
        new IndexMaintenance(requireNonNull(orders.layout.indexers.get(CUSTOMER.id)));

    for (int step = 1; !build.isOver(); step++) {
      assertThat(step).isLessThan(25);
      build.step();
      long first = 1_000L * step;
      writer.insertAll(
          LongStream.range(first, first + 600)
              .mapToObj(key -> new Row<>(key, Order.of("late", "")))
              .toList());
    }

    assertThat(commits[0]).isGreaterThan(3);
    assertThat(writer.verify()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void buildMissesNoRowThatIsRewrittenOrMovedBeyondItsEnd(boolean writerHasTheIndex, @TestKv Kv kv)
      throws Exception {
    fill(oldVersion(kv), 1_500);
    var orders = manual(kv).table("orders", Long.class, Order.CODEC, CUSTOMER);
    Table<Long, Order> writer = writerHasTheIndex ? orders : oldVersion(kv);
    IndexMaintenance build =
        new IndexMaintenance(requireNonNull(orders.layout.indexers.get(CUSTOMER.id)));

    for (long step = 0; !build.isOver(); step++) {
      build.step();
      if (step < 8) {
        writer.put(step, Order.of("moved", ""));
        writer.put(1_400 + step, Order.of("moved", ""));
        writer.delete(1_499 - step);
        writer.put(2_000 + step, Order.of("moved", ""));
      }
    }

    assertThat(orders.by(CUSTOMER).equalTo("moved").stream()).hasSize(24);
    assertThat(orders.verify()).isEmpty();
  }
}
