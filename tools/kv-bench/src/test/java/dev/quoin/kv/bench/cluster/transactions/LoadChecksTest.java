package dev.quoin.kv.bench.cluster.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.records.RecordStore;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each load passes on an embedded store, and fails once the store's contents are wrong. */
class LoadChecksTest {
  private static final Bytes BODY = Bytes.utf8("body");
  private static final BlockingClients CLIENTS = new BlockingClients(2, 0);
  private static final double SECONDS = 0.01;

  private Kv kv;
  private RecordStore shop;

  @BeforeEach
  void open(@TempDir Path directory) {
    kv = EmbeddedKv.open(directory);
    shop = RecordStore.of(kv, "shop");
  }

  @AfterEach
  void close() {
    kv.close();
  }

  @Test
  void reservationsFailIfAnItemIsMissing() throws Exception {
    Reservations reservations = new Reservations(new QuoinShop(kv), BODY);
    assertThat(reservations.run(CLIENTS, SECONDS).problem()).isNull();

    shop.counters("stock", Long.class).increment(0L, -1);

    assertThat(reservations.run(CLIENTS, SECONDS).problem()).startsWith("contents of the shop");
  }

  @Test
  void refusedReservationChangesNothing() {
    QuoinShop quoin = new QuoinShop(kv);
    assertThat(quoin.reserve(0, 1, Order.of(1, 0, BODY), 0)).isTrue();
    assertThat(quoin.reserve(0, 1, Order.of(1, 0, BODY), 0)).isFalse();

    shop.counters("stock", Long.class).delete(1L);
    assertThat(quoin.reserve(0, 2, Order.of(2, 0, BODY), 1)).isFalse();
    shop.counters("stock", Long.class).increment(1L, Reservations.OPENING_AMOUNT);

    assertThat(quoin.totals()).isEqualTo(Reservations.Totals.after(1));
  }

  @Test
  void insertsFailIfARowIsMissing() throws Exception {
    QuoinOrders orders = QuoinOrders.open(shop, "orders");
    OrderLoads loads = new OrderLoads(orders, BODY);
    assertThat(loads.inserts(CLIENTS, SECONDS).problem()).isNull();

    orders.table().delete(1L);

    assertThat(loads.inserts(CLIENTS, SECONDS).problem()).startsWith("rows in the table");
  }

  @Test
  void updatesFailIfOneIsLost() throws Exception {
    FixedTableLoads loads = new FixedTableLoads(QuoinOrders.open(shop, "orders"), BODY, CLIENTS);
    assertThat(loads.updates(SECONDS).problem()).isNull();

    assertThat(loads.updates(SECONDS, (client, key) -> {}).problem())
        .startsWith("sum of the revisions");
  }

  @Test
  void countsFailIfRowsAreMissing() throws Exception {
    QuoinOrders orders = QuoinOrders.open(shop, "orders");
    FixedTableLoads loads = new FixedTableLoads(orders, BODY, CLIENTS);
    assertThat(loads.counts(SECONDS).problem()).isNull();

    for (long key = 0; key < 100; key++) {
      orders.table().delete(key);
    }

    assertThat(loads.counts(SECONDS).problem()).isEqualTo("rows of a customer: 99 (expected: 100)");
  }
}
