package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.internal.transaction.TransactionRunner;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.internal.ForwardingStore;
import dev.quoin.kv.tck.internal.Stores;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Which concurrent writes make a transaction with a decrement run again. A client runs the same
 * code.
 */
class TryDecrementTest {
  private static final String NAME = "stock";
  private static final Bytes KEY = utf8("seats");

  @TempDir private Path directory;
  private EmbeddedKv kv;
  private Keyspace stock;
  private TransactionRunner transactions;
  private int attempts;

  /** The time of the transactions, which stands still unless a test moves it. */
  private long nanos;

  @BeforeEach
  void open() {
    kv = EmbeddedKv.open(Stores.engine(directory.resolve("store")));
    stock = kv.keyspace(NAME);
    Clock clock =
        new Clock() {
          @Override
          public long nanos() {
            return nanos;
          }

          @Override
          public long wallMillis() {
            return 0;
          }
        };
    Platform system = Platform.system();
    Platform platform = new Platform(clock, system.scheduler(), system.random(), system.files());
    transactions = new TransactionRunner(new Remote(), platform, Duration.ofMinutes(1));
  }

  private final class Remote extends ForwardingStore {
    Remote() {
      super(behind(kv));
    }

    @Override
    public void pause(Duration time) {
      nanos += time.toNanos();
    }
  }

  @AfterEach
  void close() {
    kv.close();
  }

  /** Returns the attempts of a function whose counter changes before its first commit. */
  private int attempts(long before, long after, Consumer<Transaction> work) {
    stock.put(KEY, Codec.int64().encode(before));
    attempts = 0;
    return transactions.run(tx -> {
      work.accept(tx);
      tx.put(NAME, utf8("receipt"), KEY);
      if (attempts++ == 0) {
        stock.put(KEY, Codec.int64().encode(after));
      }
      return attempts;
    });
  }

  private static void takeFive(Transaction tx) {
    var _ = tx.tryDecrement(NAME, KEY, 5);
  }

  private long counter() {
    return Codec.int64().decode(stock.get(KEY).orElseThrow().value());
  }

  @ParameterizedTest
  @CsvSource({
    // stored, changed to, own increment, attempts, result
    "9, 5, 0, 1, 0",
    "9, 4, 0, 2, 4",
    "0, 4, 0, 1, 4",
    "0, 5, 0, 2, 0",
    "9, 2, 3, 1, 0",
    "9, 1, 3, 2, 4",
    "0, 7, -3, 1, 4",
    "0, 8, -3, 2, 0",
    "0, 9223372036854775807, -9223372036854775808, 1, -1",
    "0, -9223372036854775802, 9223372036854775807, 1, 0",
    "0, -9223372036854775803, 9223372036854775807, 2, 4",
  })
  void onlyAChangedResultConflicts(long stored, long changed, long added, int expected, long left) {
    Consumer<Transaction> work = tx -> tx.increment(NAME, KEY, added);

    assertThat(attempts(stored, changed, work.andThen(TryDecrementTest::takeFive)))
        .isEqualTo(expected);
    assertThat(counter()).isEqualTo(left);
  }

  @ParameterizedTest
  @CsvSource({"4, 2", "5, 1", "9, 1", "10, 2"})
  void everyResultOfAnAttemptIsChecked(long changed, int expected) {
    Consumer<Transaction> take = TryDecrementTest::takeFive;

    assertThat(attempts(7, changed, take.andThen(take))).isEqualTo(expected);
  }

  @Test
  void anyReadOfTheKeyHasItsVersionChecked() {
    Consumer<Transaction> take = TryDecrementTest::takeFive;
    List<Consumer<Transaction>> reads =
        List.of(
            tx -> tx.get(NAME, KEY),
            tx -> tx.getAll(NAME, List.of(KEY)),
            tx -> tx.scan(NAME, Scan.prefix(KEY)));
    for (Consumer<Transaction> read : reads) {
      assertThat(attempts(9, 8, read.andThen(take))).isEqualTo(2);
      assertThat(attempts(9, 8, take.andThen(read).andThen(take))).isEqualTo(2);
    }
  }

  @Test
  void laterWriteKeepsTheCheckAndAnEarlierOneNeedsNone() {
    Consumer<Transaction> take = TryDecrementTest::takeFive;
    Consumer<Transaction> put = tx -> tx.put(NAME, KEY, utf8("6"));

    assertThat(attempts(9, 4, take.andThen(put).andThen(take))).isEqualTo(2);
    assertThat(attempts(9, 8, take.andThen(put).andThen(take))).isOne();
    assertThat(attempts(9, 4, put.andThen(take))).isOne();
    assertThat(counter()).isOne();
  }

  @Test
  void overflowBeforeADecrementIsReportedAlthoughADeleteFollows() {
    assertThatThrownBy(() ->
            attempts(
                9,
                Long.MAX_VALUE,
                tx -> {
                  tx.increment(NAME, KEY, 1);
                  takeFive(tx);
                  tx.delete(NAME, KEY);
                }))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TOO_LARGE));
  }

  @Test
  void ownPutThatExpiresBeforeTheCommitLeavesNoNegativeCounter() {
    boolean wasEnough =
        transactions.run(tx -> {
          tx.put(NAME, KEY, utf8("9"), Expiry.at(Instant.ofEpochSecond(1)));
          return tx.tryDecrement(NAME, KEY, 5);
        });

    assertThat(wasEnough).isTrue();
    assertThat(stock.get(KEY).map(Entry::value)).isEmpty();
  }

  /** Returns an application's decorator, which has only the default method. */
  private static Transaction decorate(Transaction tx) {
    return (Transaction)
        Proxy.newProxyInstance(
            Transaction.class.getClassLoader(),
            new Class<?>[] {Transaction.class},
            (proxy, method, arguments) ->
                method.isDefault()
                    ? InvocationHandler.invokeDefault(proxy, method, arguments)
                    : method.invoke(tx, arguments));
  }

  @Test
  void defaultMethodHasTheSameResultsAndChecksTheVersion() {
    assertThat(attempts(9, 5, tx -> takeFive(decorate(tx)))).isEqualTo(2);
    assertThat(counter()).isZero();
    assertThat(attempts(9, 4, tx -> takeFive(decorate(tx)))).isEqualTo(2);
    assertThat(counter()).isEqualTo(4);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> kv.transact(tx -> decorate(tx).tryDecrement(NAME, KEY, -1)));
    stock.put(KEY, utf8("07"));
    assertThatThrownBy(() -> kv.inTransaction(tx -> takeFive(decorate(tx))))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CONDITION_FAILED));
  }
}
