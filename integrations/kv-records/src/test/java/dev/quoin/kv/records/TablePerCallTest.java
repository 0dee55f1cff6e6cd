package dev.quoin.kv.records;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.records.Checks.MINUTE;
import static dev.quoin.kv.records.Checks.assertFails;
import static dev.quoin.kv.records.Checks.keys;
import static dev.quoin.kv.records.Order.CUSTOMER;
import static dev.quoin.kv.records.Order.REFERENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.reference.VirtualTime;
import dev.quoin.kv.testkit.TestKv;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A new table object starts from the list of indexes that its {@code Kv} has last read. */
class TablePerCallTest {
  private Kv kv;

  /** The same store as another process sees it. */
  private Kv other;

  @BeforeEach
  void open(@TestKv Kv opened) {
    kv = opened;
    other = Intercepted.beforeEachCommit(kv, request -> {});
    orders(kv, CUSTOMER).insert(1L, Order.of("ann", "a"));
    orders(kv, CUSTOMER).insert(2L, Order.of("ann", "b"));
  }

  private static Table<Long, Order> orders(Kv kv, Index<Order, String> index) {
    return RecordStore.of(kv, "shop")
        .withPlatform(Platform.system().withScheduler(new VirtualTime(1)))
        .table("orders", Long.class, Order.CODEC, index);
  }

  @Test
  void writeDoesNotMissAnIndexThatAnotherProcessHasAdded() {
    orders(other, REFERENCE).awaitIndexes(MINUTE);

    orders(kv, CUSTOMER).insert(3L, Order.of("ann", "c"));

    assertThat(keys(orders(other, REFERENCE).by(REFERENCE).all())).containsExactly(1L, 2L, 3L);
  }

  @Test
  void countDoesNotMissANote() {
    orders(other, REFERENCE).insert(3L, Order.of("ann", "c"));

    assertThat(orders(kv, CUSTOMER).by(CUSTOMER).equalTo("ann").count()).isEqualTo(3);
  }

  @Test
  void indexThatAnotherProcessHasDroppedFailsNoInsert() {
    orders(other, CUSTOMER).dropIndex("customer", 1);

    orders(kv, CUSTOMER).insert(3L, Order.of("too long".repeat(100), "c"));

    assertThat(orders(kv, CUSTOMER).count()).isEqualTo(3);
  }

  @Test
  void onlyTheStoredListContradictsADeclaration() {
    Index<Order, String> unique = Index.unique("customer", String.class, Order::customer);
    assertFails(
        ErrorCode.INVALID_ARGUMENT,
        () -> orders(kv, unique).insert(3L, Order.of("bob", "c")),
        "stored as not unique");

    orders(other, CUSTOMER).drop();
    orders(kv, unique).insert(3L, Order.of("bob", "c"));

    assertThat(orders(kv, unique).indexes()).singleElement().matches(IndexStatus::isUnique);
  }

  @Test
  void listOfATransactionThatFailsIsNotRemembered() {
    IndexList before = orders(kv, CUSTOMER).layout.lastSeen();
    assertThatThrownBy(() ->
            kv.inTransaction(tx -> {
              orders(kv, REFERENCE).in(tx).insert(3L, Order.of("ann", "c"));
              orders(kv, REFERENCE).in(tx).insert(4L, Order.of("ann", "d"));
              throw new IllegalStateException("rolled back");
            }))
        .hasMessage("rolled back");

    assertThat(before.items()).containsOnlyKeys(CUSTOMER.id);
    assertThat(orders(kv, CUSTOMER).layout.lastSeen()).isEqualTo(before);
  }

  @Test
  void onlyTheRecentlyUsedListsAreKept() {
    KnownLists lists = new KnownLists();
    Entry list = new Entry(Bytes.EMPTY, utf8("1"), new Version(1, 0));
    for (int table = 0; table <= KnownLists.MAX_TABLES; table++) {
      lists.set("shop", utf8("table " + table), list);
      assertThat(lists.get("shop", utf8("table 0"))).isNotNull();
    }

    assertThat(lists.get("shop", utf8("table 1"))).isNull();
    assertThat(lists.get("another keyspace", utf8("table 0"))).isNull();
  }
}
