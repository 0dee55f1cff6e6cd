package dev.quoin.kv.records;

import static dev.quoin.kv.records.Checks.MINUTE;
import static dev.quoin.kv.records.Checks.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.reference.VirtualTime;
import dev.quoin.kv.testkit.TestKv;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A unique index beside the notes of an old version, while no background work runs. */
@Tag("extended")
class UniquenessTest {
  private Kv kv;
  private Table<Long, Order> old;
  private Table<Long, Order> orders;
  private int rowsIndexed;

  @BeforeEach
  void deploy(@TestKv Kv opened) {
    kv = opened;
    RecordStore store =
        RecordStore.of(kv, "shop")
            .withPlatform(Platform.system().withScheduler(new VirtualTime(1)));
    Index<Order, String> reference =
        Index.unique(
            "reference",
            String.class,
            order -> {
              rowsIndexed++;
              return order.reference();
            });
    old = store.table("orders", Long.class, Order.CODEC);
    orders = store.table("orders", Long.class, Order.CODEC, reference);
    orders.insert(0L, order("first"));
  }

  private static Order order(String reference) {
    return Order.of("ann", reference);
  }

  private static void assertDuplicate(long of, Runnable write) {
    assertFails(
        ErrorCode.CONDITION_FAILED, write, "the row with key " + of + " has the same value");
  }

  @Test
  void valueThatAnOldVersionHasWrittenIsTaken() {
    LongStream.rangeClosed(1, 1_000).forEach(id -> old.insert(id, order("r" + id)));

    assertDuplicate(1_000, () -> orders.insert(-1L, order("r1000")));
    assertDuplicate(7, () -> orders.put(8L, order("r7")));
    assertDuplicate(7, () -> orders.update(0L, row -> order("r7")));
    assertDuplicate(7, () -> kv.transact(tx -> orders.in(tx).update(0L, row -> order("r7"))));
    // This write changes neither the note nor the list of indexes.
    old.put(7L, order("moved"));
    assertDuplicate(7, () -> orders.insert(-1L, order("moved")));
    orders.insert(-1L, order("r7"));

    orders.awaitIndexes(MINUTE);
    assertThat(orders.verify()).isEmpty();
  }

  @Test
  void duplicateKeepsItsValueWhenTheOwnerOfTheEntryIsDeleted() {
    old.insert(1L, order("first"));
    assertFails(ErrorCode.CONDITION_FAILED, () -> orders.awaitIndexes(MINUTE), "key 1");
    orders.delete(0L);

    assertDuplicate(1, () -> orders.insert(2L, order("first")));
  }

  @Test
  void transactionReadsTheNotedRowsOnceAndDoesNotConflictWithAnOldVersion() {
    LongStream.rangeClosed(1, 1_000).forEach(id -> old.insert(id, order("r" + id)));
    rowsIndexed = 0;

    kv.transact(tx -> {
      orders.in(tx).delete(7L);
      orders.in(tx).insert(-7L, order("r7"));
      LongStream.range(2_000, 2_100).forEach(id -> orders.in(tx).insert(id, order("r" + id)));
      CompletableFuture.runAsync(() -> old.put(5_000L, order("late"))).join();
      return true;
    });

    assertThat(rowsIndexed).isBetween(1_000, 1_500);
  }

  @Test
  void insertBesideTenThousandPermanentNotesReadsNoneOfTheirRows() {
    LongStream.range(0, 20_000).forEach(id -> old.put(id, order("r" + id / 2)));
    assertFails(ErrorCode.CONDITION_FAILED, () -> orders.awaitIndexes(MINUTE), "10000 of the rows");
    rowsIndexed = 0;

    orders.insert(30_000L, order("new"));

    assertThat(rowsIndexed).isLessThan(5);
    orders.delete(14L);
    assertDuplicate(15, () -> orders.insert(30_001L, order("r7")));
    old.insert(30_002L, order("late"));
    assertDuplicate(30_002, () -> orders.insert(30_003L, order("late")));
  }

  @Test
  void writesGoOnWhileTheIndexIsFarBehindAndAreCheckedOnceItHasCaughtUp() {
    LongStream.rangeClosed(1, 10_001).forEach(id -> old.insert(id, order("r" + id)));
    rowsIndexed = 0;
    orders.insert(-1L, order("new"));
    assertThat(rowsIndexed).isLessThan(5);

    orders.awaitIndexes(MINUTE);
    old.insert(20_000L, order("late"));

    assertDuplicate(20_000, () -> orders.insert(-2L, order("late")));
  }

  /** Returns a table whose index is not even listed, after an old version has written its rows. */
  private Table<Long, Order> tenantWith(long rows) {
    RecordStore tenant =
        RecordStore.of(kv, "shop", "tenant")
            .withPlatform(Platform.system().withScheduler(new VirtualTime(1)));
    Index<Order, ?> reference = orders.layout.indexers.values().iterator().next().index;
    Table<Long, Order> declared = tenant.table("orders", Long.class, Order.CODEC, reference);
    declared.awaitIndexes(MINUTE);
    tenant
        .table("orders", Long.class, Order.CODEC)
        .insertAll(
            LongStream.range(0, rows).mapToObj(id -> new Row<>(id, order("r" + id / 2))).toList());
    rowsIndexed = 0;
    return declared;
  }

  @Test
  void smallTableIsCheckedWholeDuringTheBuildAndItsDuplicatesStayWritable() {
    Table<Long, Order> tenant = tenantWith(1_000);

    assertDuplicate(998, () -> tenant.insert(-1L, order("r499")));
    assertDuplicate(0, () -> kv.transact(tx -> tenant.in(tx).update(9L, row -> order("r0"))));
    assertThat(tenant.update(0L, Order::next)).isPresent();
    assertThat(tenant.update(1L, Order::next)).isPresent();
  }

  @Test
  void checkDuringTheBuildIsNoPartOfTheTransaction() {
    Table<Long, Order> tenant = tenantWith(4);
    tenant.insert(10L, order("listed"));
    AtomicInteger runs = new AtomicInteger();

    kv.inTransaction(tx -> {
      tenant.in(tx).insert(11L, order("new"));
      long key = 20L + runs.incrementAndGet();
      CompletableFuture.runAsync(() -> tenant.insert(key, order("other" + key))).join();
    });

    assertThat(runs).hasValue(1);
  }

  @Test
  void writesDuringTheBuildOfALargeTableReadNoRows() {
    Table<Long, Order> tenant = tenantWith(1_001);
    tenant.insert(-1L, order("new"));
    // The table was found large, so no write scans it again.
    tenant.byKey().range(0L, 900L).deleteAll();
    rowsIndexed = 0;

    tenant.insert(-2L, order("newer"));

    assertThat(rowsIndexed).isLessThan(5);
  }
}
