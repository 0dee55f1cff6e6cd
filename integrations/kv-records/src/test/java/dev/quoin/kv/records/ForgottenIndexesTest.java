package dev.quoin.kv.records;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.records.Checks.MINUTE;
import static dev.quoin.kv.records.Order.CUSTOMER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.reference.VirtualTime;
import dev.quoin.kv.testkit.TestKv;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A release stops declaring an index, and deletes a row, while no background work runs. */
class ForgottenIndexesTest {
  private final FakeClock clock = new FakeClock();
  private Kv kv;
  private Table<Long, Order> declared;
  private Table<Long, Order> undeclared;

  @BeforeEach
  void deploy(@TestKv Kv opened) {
    kv = opened;
    RecordStore store =
        RecordStore.of(kv, "shop")
            .withPlatform(Platform.system().withClock(clock).withScheduler(new VirtualTime(1)));
    declared = store.table("orders", Long.class, Order.CODEC, CUSTOMER);
    undeclared = store.table("orders", Long.class, Order.CODEC);
    declared.insert(1L, Order.of("ann", "a"));
    clock.advance(Duration.ofDays(7));
  }

  @Test
  void rollbackWithinMinutesCausesOneLogLineAndNoProblem() {
    try (LoggedWarnings warnings = new LoggedWarnings()) {
      undeclared.delete(1L);
      undeclared.put(2L, Order.of("bob", "b"));
      clock.advance(Duration.ofMinutes(59));
      assertThat(undeclared.verify()).isEmpty();
      declared.awaitIndexes(MINUTE);
      clock.advance(Duration.ofDays(1));

      assertThat(undeclared.verify()).isEmpty();
      assertThat(warnings.messages())
          .singleElement()
          .asString()
          .contains("table orders", "dropIndex(\"customer\", 1)");
    }
  }

  @Test
  void verifyNamesTheIndexAfterAnHourUntilItIsDropped() {
    undeclared.delete(1L);
    clock.advance(Duration.ofMinutes(40));
    undeclared.put(2L, Order.of("bob", "b"));
    clock.advance(Duration.ofMinutes(20));

    assertThat(undeclared.verify())
        .singleElement()
        .asString()
        .contains("index customer", "dropIndex(\"customer\", 1)");
    undeclared.dropIndex("customer", 1);
    assertThat(undeclared.verify()).isEmpty();
    assertThat(kv.keyspace("shop").count(KeyRange.all())).as("the list and a row").isEqualTo(2);
  }

  @Test
  void indexThatAnotherServiceKeepsCatchingUpIsNoProblem() throws Exception {
    for (long round = 0; round < 20; round++) {
      undeclared.put(round, Order.of("bob", "b"));
      assertThat(undeclared.verify()).isEmpty();
      var pass = new IndexPass<>(Objects.requireNonNull(declared.layout.indexers.get(CUSTOMER.id)));
      for (int step = 0; pass.step(); step++) {
        assertThat(step).isLessThan(5);
      }
      clock.advance(Duration.ofMinutes(10));
    }
  }

  @Test
  void notesOfAnEarlierReleaseHaveNoTimeAndAreNamedAtOnce() {
    undeclared.delete(1L);

    kv.keyspace("shop").put(declared.layout.listKey, utf8("1\ncustomer 1 plain NOTED"));

    assertThat(undeclared.verify()).singleElement().asString().contains("index customer");
  }
}
