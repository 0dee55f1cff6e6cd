package dev.quoin.kv.records;

import static dev.quoin.kv.records.Checks.MINUTE;
import static dev.quoin.kv.records.Checks.assertFails;
import static dev.quoin.kv.records.Tickets.NEW_CODEC;
import static dev.quoin.kv.records.Tickets.OLD_CODEC;
import static dev.quoin.kv.records.Tickets.STATUS;
import static dev.quoin.kv.records.Tickets.Status.CLOSED;
import static dev.quoin.kv.records.Tickets.Status.ON_HOLD;
import static dev.quoin.kv.records.Tickets.Status.OPEN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.records.Tickets.Status;
import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.reference.VirtualTime;
import dev.quoin.kv.testkit.TestKv;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An old release changes rows that have a new enum constant, and their entries go with them. */
@Tag("simulation")
class UndecodableRowsTest {
  /** Returns a store whose background work never runs. */
  private static RecordStore manual(Kv kv) {
    return RecordStore.of(kv, "shop")
        .withPlatform(Platform.system().withScheduler(new VirtualTime(1)));
  }

  private static Table<Long, Status> tickets(Kv kv, Codec<Status> codec) {
    return manual(kv).table("tickets", Long.class, codec, STATUS);
  }

  private static List<Row<Long, Status>> rows(long count, Status status) {
    return LongStream.range(0, count).mapToObj(id -> new Row<>(id, status)).toList();
  }

  private static void assertOnHold(Kv kv, long count) {
    Table<Long, Status> tickets = tickets(kv, NEW_CODEC);
    tickets.awaitIndexes(MINUTE);
    assertThat(tickets.by(STATUS).equalTo(ON_HOLD).count()).isEqualTo(count);
    assertThat(tickets.verify()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyKindOfWriteDeletesTheEntries(boolean isCatchingUp, @TestKv Kv kv) {
    tickets(kv, NEW_CODEC).insertAll(rows(10, ON_HOLD));
    if (isCatchingUp) {
      manual(kv).table("tickets", Long.class, NEW_CODEC).put(20L, OPEN);
    }
    Table<Long, Status> old = tickets(kv, OLD_CODEC);

    old.delete(0L);
    old.put(1L, CLOSED);
    kv.inTransaction(tx -> old.in(tx).delete(2L));
    old.putAll(List.of(new Row<>(3L, OPEN), new Row<>(3L, CLOSED), new Row<>(4L, OPEN)));
    old.byKey().range(5L, 7L).deleteAll();

    assertOnHold(kv, 3);
  }

  @Test
  void entriesOfANoteThatCannotBeDecodedGoWithIt(@TestKv Kv kv) {
    tickets(kv, NEW_CODEC).insertAll(rows(5, ON_HOLD));
    Table<Long, Status> withoutIndex = manual(kv).table("tickets", Long.class, NEW_CODEC);
    withoutIndex.putAll(rows(3, OPEN));
    withoutIndex.delete(3L);
    Table<Long, Status> old = tickets(kv, OLD_CODEC);

    old.update(0L, status -> CLOSED);
    old.awaitIndexes(MINUTE);

    assertOnHold(kv, 1);
  }

  @Test
  void rowKeepsAUniqueValueThatItHadBefore(@TestKv Kv kv) {
    Index<Status, String> only = Index.unique("only", String.class, status -> "same");
    manual(kv).table("tickets", Long.class, NEW_CODEC, only).insert(1L, ON_HOLD);
    Table<Long, Status> old = manual(kv).table("tickets", Long.class, OLD_CODEC, only);

    old.put(1L, CLOSED);

    assertFails(ErrorCode.CONDITION_FAILED, () -> old.insert(2L, OPEN), "key 1");
    assertThat(old.verify()).isEmpty();
  }

  @Test
  void rowThatChangesAfterTheSharedScanIsSearchedAgain(@TestKv Kv kv) {
    int[] revision = {0};
    Index<Status, Integer> moving = Index.of("moving", Integer.class, status -> revision[0]);
    Table<Long, Status> next = manual(kv).table("tickets", Long.class, NEW_CODEC, moving);
    next.insertAll(rows(3_000, ON_HOLD));
    int[] batches = {0};
    Kv busy =
        Intercepted.beforeEachCommit(
            kv,
            request -> {
              if (++batches[0] == 5) {
                next.delete(2_999L);
                revision[0]++;
                next.insert(2_999L, ON_HOLD);
              }
            });

    manual(busy).table("tickets", Long.class, OLD_CODEC, moving).putAll(rows(3_000, OPEN));

    assertThat(revision[0]).isOne();
    assertThat(kv.keyspace("shop").count(Keys.under(next.layout.entries(moving.id))))
        .isEqualTo(3_000);
  }

  /** A scan for each batch would make 20 scans of the index here. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void bulkCallScansTheIndexFourTimesWhateverItsSize(boolean deletes) {
    try (Testbed cluster = Application.startCluster(1, RouteRule.tag());
        Application application = new Application(cluster)) {
      tickets(application.kv, NEW_CODEC).insertAll(rows(10_000, ON_HOLD));
      Table<Long, Status> old = tickets(application.kv, OLD_CODEC);
      List<Row<Long, Status>> shuffled = new ArrayList<>(rows(10_000, CLOSED));
      Collections.shuffle(shuffled, new Random(1));
      application.requests.clear();

      assertThat(deletes ? old.byKey().all().deleteAll() : old.putAll(shuffled)).isEqualTo(10_000);

      var entries = Keys.under(old.layout.entries(STATUS.id));
      assertThat(application.requests)
          .filteredOn(it -> it instanceof Request.Scan scan && scan.scan().range().equals(entries))
          .hasSize(4);
      assertThat(application.kv.keyspace("shop").count(entries)).isEqualTo(deletes ? 0 : 10_000);
    }
  }
}
