package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A transaction that is started by the function of another. */
class NestedTransactionsTest {
  private static final Bytes COUNT = utf8("count");
  private static final Bytes RESULT = utf8("result");

  @TempDir private Path directory;
  private EmbeddedKv kv;
  private int attempts;

  @BeforeEach
  void open() {
    kv = EmbeddedKv.open(Stores.engine(directory.resolve("store")));
  }

  @AfterEach
  void close() {
    kv.close();
  }

  private static boolean increment(Kv store) {
    return store.transact(tx -> {
      tx.increment("a", COUNT, 1);
      return true;
    });
  }

  private void outer(Consumer<Transaction> work) {
    kv.transact(tx -> {
      attempts++;
      work.accept(tx);
      tx.put("b", RESULT, utf8("done"));
      return true;
    });
  }

  private void assertFailsSoon(Consumer<Transaction> work) {
    assertThatThrownBy(() -> outer(work))
        .hasMessageContaining("a nested transact()")
        .isInstanceOfSatisfying(
            KvException.class,
            e -> {
              assertThat(e.code()).isEqualTo(ErrorCode.CONFLICT);
              assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED);
            });
    assertThat(kv.keyspace("a").get(COUNT).orElseThrow().value()).isEqualTo(utf8("3"));
    assertThat(kv.keyspace("b").get(RESULT)).isEmpty();
  }

  @Test
  void parentFailsSoonIfItsChildChangesAKeyThatItHasRead() {
    assertFailsSoon(tx -> {
      tx.get("a", COUNT);
      increment(kv);
    });
  }

  @Test
  void parentFailsSoonIfADeeplyNestedRequestChangesARangeThatItHasRead() {
    TransactionRequest request =
        TransactionRequest.builder()
            .then(TransactionRequest.Operation.increment("a", COUNT, 1))
            .build();
    assertFailsSoon(tx -> {
      tx.scan("a", Scan.all());
      kv.transact(inner -> kv.transact(request));
    });
  }

  @Test
  void childMayCreateWhatItsParentFoundMissing() {
    outer(tx -> {
      if (tx.get("a", COUNT).isEmpty()) {
        increment(kv);
      }
    });

    assertThat(attempts).isEqualTo(2);
    assertThat(kv.keyspace("b").get(RESULT)).isPresent();
  }

  @Test
  void otherConflictsAreNotBlamedOnAnEarlierChildOrOneOfAnotherStore() {
    try (Kv mirror = EmbeddedKv.open(Stores.engine(directory.resolve("mirror")))) {
      outer(tx -> {
        increment(kv);
        tx.get("a", COUNT);
        increment(mirror);
        if (attempts < 6) {
          kv.keyspace("a").increment(COUNT, 1);
        }
      });
    }

    assertThat(attempts).isEqualTo(6);
    assertThat(kv.keyspace("b").get(RESULT)).isPresent();
  }

  private void fillUpTo(int size) {
    outer(tx -> {
      int found = tx.scan("a", Scan.all().limit(size)).entries().size();
      if (found < size) {
        kv.transact(inner -> {
          inner.put("a", utf8("key-" + found), COUNT);
          return true;
        });
      }
    });
  }

  @Test
  void childMayFillARangeKeyByKeyButNotWithoutEnd() {
    fillUpTo(10);

    assertThat(attempts).isEqualTo(11);
    assertThatThrownBy(() -> fillUpTo(500)).hasMessageContaining("in 100 attempts");
  }

  @Test
  void childThatDeletesNothingIsNotBlamedForOtherWriters() {
    outer(tx -> {
      tx.scan("a", Scan.all());
      kv.transact(inner -> {
        inner.delete("a", RESULT);
        return true;
      });
      if (attempts < 6) {
        CompletableFuture.runAsync(() -> increment(kv)).join();
      }
    });

    assertThat(attempts).isEqualTo(6);
  }
}
