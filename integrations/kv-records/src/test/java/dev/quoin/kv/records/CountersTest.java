package dev.quoin.kv.records;

import static dev.quoin.kv.records.Checks.assertFails;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.testkit.TestKv;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class CountersTest {
  private static Counters<Long> balances(Kv kv) {
    return RecordStore.of(kv, "shop").counters("balances", Long.class);
  }

  @Test
  void counterStartsAtZeroAndTryDecrementNeverOverdrawsIt(@TestKv Kv kv) {
    Counters<Long> balances = balances(kv);
    assertThat(balances.get(10L)).isZero();
    assertThat(balances.tryDecrement(10L, 1)).isFalse();
    assertThat(balances.stream()).isEmpty();

    balances.increment(10L, 5);
    balances.increment(2L, -1);
    assertThat(balances.tryDecrement(10L, 6)).isFalse();
    assertThat(balances.tryDecrement(10L, 5)).isTrue();
    assertThat(balances.stream()).containsExactly(entry(2L, -1L), entry(10L, 0L));

    balances.delete(2L);
    assertThat(balances.stream()).containsExactly(entry(10L, 0L));
  }

  @Test
  void paymentCommitsWithItsRowAndJobDespiteAConcurrentCredit(@TestKv Kv kv) {
    RecordStore shop = RecordStore.of(kv, "shop");
    Counters<Long> balances = balances(kv);
    Table<Long, String> statements = shop.table("statements", Long.class, Codec.utf8());
    WorkQueue<String> payouts = shop.queue("payouts", Codec.utf8());
    balances.increment(1L, 10);
    AtomicInteger attempts = new AtomicInteger();

    kv.inTransaction(tx -> {
      attempts.incrementAndGet();
      assertThat(balances.in(tx).tryDecrement(1L, 7)).isTrue();
      balances.in(tx).increment(2L, 7);
      statements.in(tx).insert(1L, "paid");
      payouts.in(tx).add("pay");
      CompletableFuture.runAsync(() -> balances.increment(1L, 100)).join();
    });

    assertThat(attempts).hasValue(1);
    assertThat(balances.stream()).containsExactly(entry(1L, 103L), entry(2L, 7L));
    assertThat(statements.get(1L)).contains("paid");
    assertThat(shop.queues()).containsExactly("payouts");
  }

  @Test
  void transactionSeesItsOwnChangesAndAFailureDiscardsThem(@TestKv Kv kv) {
    Counters<Long> balances = balances(kv);
    balances.increment(1L, 10);
    balances.increment(2L, 10);

    assertThatThrownBy(() ->
            kv.inTransaction(tx -> {
              Counters<Long> own = balances.in(tx);
              own.delete(2L);
              own.increment(3L, 1);
              assertThat(own.tryDecrement(1L, 4)).isTrue();
              assertThat(own.get(1L)).isEqualTo(6);
              assertThat(own.stream()).containsExactly(entry(1L, 6L), entry(3L, 1L));
              throw new IllegalStateException("declined");
            }))
        .hasMessage("declined");

    assertThat(balances.stream()).containsExactly(entry(1L, 10L), entry(2L, 10L));
  }

  @Test
  void snapshotKeepsItsValuesAndRejectsWrites(@TestKv Kv kv) {
    Counters<Long> balances = balances(kv);
    balances.increment(1L, 10);

    long sum =
        kv.read(
            Set.of("shop"),
            view -> {
              assertThat(balances.in(view).get(1L)).isEqualTo(10);
              balances.increment(1L, 1);
              assertThatThrownBy(() -> balances.in(view).increment(1L, 1))
                  .isInstanceOf(UnsupportedOperationException.class);
              return balances.in(view).stream().mapToLong(Map.Entry::getValue).sum();
            });

    assertThat(sum).isEqualTo(10);
  }

  @Test
  void countersAreNoTableAndGoWithTheirStore(@TestKv Kv kv) {
    RecordStore shop = RecordStore.of(kv, "shop");
    Table<Long, String> namesake = shop.table("balances", Long.class, Codec.utf8());
    balances(kv).increment(1L, 10);
    assertThat(shop.tables()).isEmpty();
    assertThat(shop.queues()).isEmpty();

    namesake.put(1L, "row");
    namesake.drop();
    assertThat(balances(kv).stream()).containsExactly(entry(1L, 10L));

    shop.drop();
    assertThat(kv.keyspace("shop").count(KeyRange.all())).isZero();
  }

  @Test
  void valueThatAnotherProgramHasOverwrittenFailsWithItsKey(@TestKv Kv kv) {
    balances(kv).increment(1L, 10);
    Keyspace shop = kv.keyspace("shop");
    shop.put(shop.scan(Scan.all()).entries().get(0).key(), Bytes.utf8("12.50"));

    assertFails(ErrorCode.CONDITION_FAILED, () -> balances(kv).get(1L), "balances#counters");
  }

  @Test
  void rejectsBadArgumentsAndAKeyspaceThatEvicts(@TestKv Kv kv) {
    RecordStore shop = RecordStore.of(kv, "shop");
    assertThatIllegalArgumentException().isThrownBy(() -> shop.counters("a#b", Long.class));
    assertThatIllegalArgumentException().isThrownBy(() -> shop.counters("a", Thread.class));
    assertThatIllegalArgumentException().isThrownBy(() -> balances(kv).tryDecrement(1L, -1));

    kv.setCapacity("cache", Capacity.ofEntries(10));
    Counters<Long> evicted = RecordStore.of(kv, "cache").counters("a", Long.class);
    assertFails(ErrorCode.INVALID_ARGUMENT, () -> evicted.increment(1L, 1), "has a capacity");
  }
}
