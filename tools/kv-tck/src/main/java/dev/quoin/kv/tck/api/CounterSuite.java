package dev.quoin.kv.tck.api;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@link Transaction#tryDecrement}. Skipped if the store lacks transactions or updates. */
abstract class CounterSuite extends KvSuite {
  private static final Bytes SEATS = utf8("seats");
  private static final Bytes RECEIPT = utf8("receipt");

  CounterSuite(KvTck subject) {
    super(subject);
  }

  @BeforeEach
  void skipIfUnsupported() {
    assumeUpdates();
    assumeSupported(() -> kv.inTransaction(tx -> tx.delete(users.name(), RECEIPT)));
  }

  private boolean take(Transaction tx, long amount) {
    return tx.tryDecrement(users.name(), SEATS, amount);
  }

  private boolean take(long amount) {
    return kv.transact(tx -> take(tx, amount));
  }

  private long seats() {
    return Codec.int64().decode(users.get(SEATS).orElseThrow().value());
  }

  @Test
  void subtractsOnlyFromACounterThatIsLargeEnough() {
    assertThat(List.of(take(1), take(0))).containsExactly(false, true);
    assertThat(users.get(SEATS)).isEmpty();

    users.put(SEATS, utf8("5"), PutOptions.ALWAYS.expiresAfter(Duration.ofHours(1)));
    assertThat(List.of(take(6), take(5), take(1), take(0)))
        .containsExactly(false, true, false, true);
    assertThat(seats()).isZero();
    assertThat(users.expiry(SEATS)).isPresent();

    users.put(SEATS, utf8("5"), PutOptions.ALWAYS.expiresAt(Instant.EPOCH));
    assertThat(take(1)).isFalse();
  }

  @Test
  void seesTheTransactionsOwnWrites() {
    users.put(SEATS, utf8("1"));
    kv.inTransaction(tx -> {
      tx.increment(users.name(), SEATS, 2);
      assertThat(List.of(take(tx, 2), take(tx, 2), take(tx, 1))).containsExactly(true, false, true);
      tx.put(users.name(), SEATS, utf8("7"));
      assertThat(List.of(take(tx, 8), take(tx, 3))).containsExactly(false, true);
    });
    assertThat(seats()).isEqualTo(4);
  }

  @Test
  void rejectsANegativeAmountAndAValueThatIsNoCounter() {
    assertThatIllegalArgumentException().isThrownBy(() -> take(-1));
    for (String value : List.of("", "text", "07", "9223372036854775808")) {
      users.put(SEATS, utf8(value));
      refused(ErrorCode.CONDITION_FAILED, () -> take(1));
    }
  }

  @Test
  void runsAgainIfAConcurrentWriteChangesEitherResult() {
    users.put(SEATS, utf8("3"));
    assertThat(racingWith("2", tx -> take(tx, 3))).isFalse();
    assertThat(racingWith("3", tx -> take(tx, 3))).isTrue();
    assertThat(seats()).isZero();

    users.put(SEATS, utf8("3"));
    refused(ErrorCode.CONDITION_FAILED, () -> racingWith("text", tx -> take(tx, 3)));
  }

  /** Runs a function that also writes, and changes the counter before its first commit. */
  private boolean racingWith(String value, Function<Transaction, Boolean> work) {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    return kv.transact(tx -> {
      boolean result = work.apply(tx);
      tx.put(users.name(), RECEIPT, utf8(Boolean.toString(result)));
      if (isFirst.getAndSet(false)) {
        users.put(SEATS, utf8(value));
      }
      return result;
    });
  }
}
