package dev.quoin.kv.records;

import static dev.quoin.kv.records.Checks.assertFails;
import static dev.quoin.kv.records.Order.CUSTOMER;
import static dev.quoin.kv.records.Order.REFERENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.spi.routing.RouteRule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Calls for many rows beside single updates of those rows. */
@Tag("simulation")
class BusyTableTest {
  private static final int ROWS = 600;

  private final Testbed cluster = Application.startCluster(1, RouteRule.single());
  private final Application job = new Application(cluster);
  private final Application shop = new Application(cluster);
  private final SplittableRandom random = cluster.newRandom();
  private final Table<Long, Order> plain = orders(shop, CUSTOMER);

  /** The other process updates the rows below this key. */
  private long busyRows = ROWS;

  private long slowAttemptMillis;
  private int rowsIndexed;

  /** Lets the other process write after every hundred rows that the job has indexed. */
  private final Table<Long, Order> disturbed =
      orders(
          job,
          Index.of(
              "customer",
              String.class,
              order -> {
                if (++rowsIndexed % 100 == 0) {
                  update();
                }
                return order.customer();
              }));

  private static Table<Long, Order> orders(Application application, Index<Order, String> customer) {
    return application.store.table("orders", Long.class, Order.CODEC, customer, REFERENCE);
  }

  /** Uses another thread, so that the updates are not nested in the job's transaction. */
  private void update() {
    cluster.runOnThread(
        "update",
        () -> {
          for (int i = 0; i < 5; i++) {
            plain.update(random.nextLong(busyRows), Order::next);
          }
        });
    cluster.run(Duration.ofMillis(slowAttemptMillis));
  }

  private static List<Row<Long, Order>> rows(int count, String customer) {
    return LongStream.range(0, count)
        .mapToObj(key -> new Row<>(key, Order.of(customer, "r" + key)))
        .toList();
  }

  @BeforeEach
  void fill() {
    plain.insertAll(rows(ROWS, "ann"));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void putAllOfSeveralBatchesAndDeleteAllShrinkTheirBatches() {
    assertThat(disturbed.putAll(rows(ROWS, "bob"))).isEqualTo(ROWS);
    assertThat(plain.by(CUSTOMER).equalTo("bob").count()).isEqualTo(ROWS);

    busyRows = 300;
    assertThat(disturbed.byKey().range(0L, busyRows).deleteAll()).isEqualTo(300);
    assertThat(plain.count()).isEqualTo(ROWS - 300);
    assertThat(plain.verify()).isEmpty();
  }

  @Test
  void putAllOfOneBatchStaysAtomic() {
    busyRows = 200;
    slowAttemptMillis = 1_000;

    assertFails(
        ErrorCode.CONFLICT,
        () -> disturbed.putAll(rows(200, "bob")),
        "no earlier row",
        "pass fewer rows");

    assertThat(plain.by(CUSTOMER).equalTo("bob").count()).isZero();
  }

  @Test
  void duplicateDoesNotSplitItsBatch() {
    busyRows = 200;
    slowAttemptMillis = 1_000;
    List<Row<Long, Order>> rows = new ArrayList<>(rows(ROWS, "bob"));
    rows.set(200, new Row<>(200L, Order.of("bob", "r599")));

    assertFails(ErrorCode.CONFLICT, () -> disturbed.putAll(rows), "no earlier row");

    assertThat(plain.by(CUSTOMER).equalTo("bob").count()).isZero();
  }

  @Test
  void deleteAllFollowsRowsThatAreMovedBeyondTheLastOne() {
    Table<Long, Order> notes =
        shop.store.table("notes", Long.class, Order.CODEC, changed(() -> {}));
    notes.insertAll(rows(2_000, "ann"));
    Runnable edit =
        () -> LongStream.range(1_980, 1_990).forEach(key -> notes.update(key, Order::next));
    Index<Order, Changed> editing =
        changed(() -> {
          if (++rowsIndexed == 3_000) {
            cluster.runOnThread("edit", edit);
          }
        });

    long deleted =
        job.store
            .table("notes", Long.class, Order.CODEC, editing)
            .by(editing)
            .prefix("ann")
            .deleteAll();

    assertThat(rowsIndexed).isGreaterThan(3_000);
    assertThat(deleted).isEqualTo(2_000);
    assertThat(notes.count()).isZero();
  }

  @Test
  void deleteAllFindsARowThatMovesBetweenTheScanOfTheIndexAndItsRead() {
    Index<Order, Changed> changed = changed(() -> {});
    Table<Long, Order> edited = shop.store.table("notes", Long.class, Order.CODEC, changed);
    Table<Long, Order> notes = job.store.table("notes", Long.class, Order.CODEC, changed);
    int[] edits = new int[1];
    Runnable edit = () -> edits[0] += edited.update(1L, Order::next).isPresent() ? 1 : 0;

    for (int round = 0; round < 30; round++) {
      notes.insertAll(rows(3, "ann"));
      cluster.runOnThread("warm", edit);
      shop.process.executeBlocking(edit);
      cluster.run(Duration.ofNanos(round * 200_000L));

      assertThat(notes.by(changed).prefix("ann").deleteAll()).isEqualTo(3);
      cluster.run(Duration.ofMillis(100));
    }

    assertThat(edits[0]).as("the edits that came first").isGreaterThan(30);
  }

  @Test
  void deleteAllEndsBesideSteadyInsertsOfMatchingRows() {
    Index<Order, Changed> changed = changed(() -> {});
    Table<Long, Order> inserted = shop.store.table("notes", Long.class, Order.CODEC, changed);
    Table<Long, Order> notes = job.store.table("notes", Long.class, Order.CODEC, changed);
    notes.insertAll(rows(2_000, "ann"));
    long[] lowestKey = new long[1];
    int maxInserts = 5_000;
    for (int writer = 0; writer < 8; writer++) {
      shop.repeat(
          2,
          () -> lowestKey[0] > -maxInserts,
          () -> inserted.insert(--lowestKey[0], Order.of("ann", "")));
    }

    long deleted = notes.by(changed).prefix("ann").deleteAll();

    assertThat(lowestKey[0]).as("the inserts go on").isGreaterThan(-maxInserts);
    assertThat(deleted).isGreaterThan(2_000);
    assertThat(notes.byKey().range(0L, null).count()).isZero();
    shop.close();
  }

  record Changed(String customer, long number) {}

  private static Index<Order, Changed> changed(Runnable onEachRow) {
    return Index.of(
        "changed",
        Changed.class,
        order -> {
          onEachRow.run();
          return new Changed(order.customer(), order.number());
        });
  }
}
