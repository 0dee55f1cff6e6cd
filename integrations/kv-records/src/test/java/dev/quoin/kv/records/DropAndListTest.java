package dev.quoin.kv.records;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.records.Checks.MINUTE;
import static dev.quoin.kv.records.Checks.assertFails;
import static dev.quoin.kv.records.Order.CUSTOMER;
import static dev.quoin.kv.records.Order.REFERENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.testkit.TestKv;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Listing and dropping tables and record stores. */
@Tag("simulation")
class DropAndListTest {
  private static Table<Long, Order> orders(RecordStore store) {
    return store.table("orders", Long.class, Order.CODEC, CUSTOMER, REFERENCE);
  }

  private static void fill(Table<Long, Order> orders, long rows) {
    orders.insertAll(
        LongStream.range(0, rows)
            .mapToObj(key -> new Row<>(key, Order.of("ann", "r" + key)))
            .toList());
  }

  @Test
  void listsWhatIsStoredWithoutItsDeclaration(@TestKv Kv kv) {
    assertThat(RecordStore.names(kv, "shops")).isEmpty();
    RecordStore acme = RecordStore.of(kv, "shops", "acme");
    acme.drop();
    orders(acme).drop();
    assertThat(kv.keyspaces()).isEmpty();

    fill(orders(acme), 3);
    acme.table("orders-old", Long.class, Codec.utf8()).put(1L, "x");
    acme.queue("mails", Codec.utf8()).add("x");
    RecordStore.of(kv, "shops", "acme2").sequence("tickets").next();
    RecordStore.of(kv, "shops", "köln ag").queue("orders", Codec.utf8()).add("x");
    List.of("plain", "{", "{acme}own", "{b}own", "{open")
        .forEach(key -> kv.keyspace("shops").put(utf8(key), utf8("x")));

    assertThat(RecordStore.names(kv, "shops")).containsExactly("acme", "acme2", "köln ag");
    assertThat(acme.tables()).containsExactly("orders", "orders-old");
    assertThat(acme.queues()).containsExactly("mails");
    assertThat(RecordStore.of(kv, "shops", "köln ag").tables()).isEmpty();
  }

  @Test
  void indexesReportTheirStateProgressAndNotes(@TestKv Kv kv) {
    RecordStore shop = RecordStore.of(kv, "shop");
    Table<Long, Order> undeclared = shop.table("orders", Long.class, Order.CODEC);
    fill(undeclared, 1_024);
    List<IndexStatus> seen = new ArrayList<>();
    Kv observed = Intercepted.beforeEachCommit(kv, request -> seen.addAll(undeclared.indexes()));
    var declared =
        RecordStore.of(observed, "shop").table("orders", Long.class, Order.CODEC, REFERENCE);

    declared.awaitIndexes(MINUTE);
    assertThat(seen)
        .filteredOn(index -> index.state() == IndexStatus.State.BUILDING)
        .extracting(IndexStatus::progress)
        .startsWith(0.0, 0.25)
        .endsWith(1.0);
    assertThat(undeclared.indexes())
        .containsExactly(new IndexStatus("reference", 1, true, IndexStatus.State.READY, 1, 0));

    undeclared.delete(7L);
    assertThat(undeclared.indexes())
        .containsExactly(
            new IndexStatus("reference", 1, true, IndexStatus.State.CATCHING_UP, 1, 1));
    undeclared.dropIndex("reference", 1);
    assertThat(undeclared.indexes())
        .extracting(IndexStatus::state)
        .containsExactly(IndexStatus.State.DROPPED);
  }

  @Test
  void droppedTableLeavesItsNeighboursAndCanBeUsedAgain(@TestKv Kv kv) {
    RecordStore shop = RecordStore.of(kv, "shop");
    Table<Long, Order> neighbour = shop.table("orders.2", Long.class, Order.CODEC, CUSTOMER);
    fill(neighbour, 2);
    shop.queue("orders", Codec.utf8()).add("x");
    long others = kv.keyspace("shop").count(KeyRange.all());
    Table<Long, Order> orders = orders(shop);
    fill(orders, 100);
    orders.dropIndex("customer", 1);

    shop.table("orders", String.class, Codec.bytes()).drop();

    assertThat(kv.keyspace("shop").count(KeyRange.all())).isEqualTo(others);
    assertThat(orders.by(REFERENCE).all().count()).isZero();
    fill(orders, 5);
    assertThat(orders.by(CUSTOMER).equalTo("ann").count()).isEqualTo(5);
    assertThat(orders.verify()).isEmpty();
    assertThat(neighbour.verify()).isEmpty();
  }

  @Test
  void dropThatIsKilledGivesNoWrongLookupAndIsFinishedByTheNext() {
    try (Testbed cluster = Application.startCluster(1, RouteRule.tag());
        Application operator = new Application(cluster)) {
      RecordStore acme = RecordStore.of(operator.kv, Application.KEYSPACE, "acme");
      RecordStore acme2 = RecordStore.of(operator.kv, Application.KEYSPACE, "acme2");
      fill(orders(acme2), 10);
      fill(orders(acme), 3_000);
      acme.queue("mails", Codec.utf8()).add("x");
      Application killed = new Application(cluster);
      killed.process.executeBlocking(RecordStore.of(killed.kv, Application.KEYSPACE, "acme")::drop);
      while (orders(acme).count() == 3_000) {
        cluster.run(Duration.ofNanos(100_000));
      }
      killed.close();

      assertThat(acme.tables()).containsExactly("orders");
      assertFails(
          ErrorCode.NOT_FOUND, () -> orders(acme).by(CUSTOMER).equalTo("ann").count(), "dropped");
      acme.drop();

      assertThat(operator.kv.keyspace(Application.KEYSPACE).count(KeyRange.prefix(utf8("{acme}"))))
          .isZero();
      assertThat(RecordStore.names(operator.kv, Application.KEYSPACE)).containsExactly("acme2");
      assertThat(orders(acme2).by(CUSTOMER).equalTo("ann").count()).isEqualTo(10);
    }
  }
}
