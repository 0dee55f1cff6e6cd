package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.OpenTransaction;
import dev.quoin.kv.Route;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.internal.transaction.TransactionRunner;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.internal.EngineDecorator;
import dev.quoin.kv.tck.internal.ForwardingStore;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DropDuringTransactionTest {
  private static final String STAGING = "staging";
  private static final Bytes KEY = utf8("price");

  private EmbeddedKv kv;
  private boolean dropsAtNextRead;
  private int questions;

  @BeforeEach
  void open(@TempDir Path directory) {
    kv =
        EmbeddedKv.open(
            new EngineDecorator(Stores.engine(directory)) {
              @Override
              public @Nullable Bytes get(Table table, Bytes key) {
                if (dropsAtNextRead) {
                  dropsAtNextRead = false;
                  kv.dropKeyspace(STAGING);
                }
                return super.get(table, key);
              }
            });
    kv.keyspace(STAGING).put(KEY, KEY);
    kv.createKeyspace("visits", Route.single());
  }

  @AfterEach
  void close() {
    kv.close();
  }

  @Test
  void dropDuringAReadLeavesTheKeyspaceEmpty() {
    dropsAtNextRead = true;

    Optional<Entry> found = kv.transact(tx -> tx.get(STAGING, KEY));

    assertThat(found).isEmpty();
  }

  @Test
  void dropDuringTheCommitRepeatsAFunctionThatOnlyReadsTheKeyspace() {
    List<Boolean> seen = new ArrayList<>();

    kv.inTransaction(tx -> {
      seen.add(tx.get(STAGING, KEY).isPresent());
      tx.increment("visits", KEY, 1);
      dropsAtNextRead = seen.size() == 1;
    });

    assertThat(seen).containsExactly(true, false);
    assertThat(kv.keyspace("visits").get(KEY).orElseThrow().value()).isEqualTo(utf8("1"));
  }

  @Test
  void dropDuringTheCommitFailsAWriteToTheKeyspace() {
    assertThatThrownBy(() ->
            kv.inTransaction(tx -> {
              tx.put(STAGING, KEY, tx.get(STAGING, KEY).orElseThrow().value());
              dropsAtNextRead = true;
            }))
        .hasFieldOrPropertyWithValue("code", ErrorCode.NOT_FOUND);
    assertThat(kv.keyspaces()).doesNotContain(STAGING);
  }

  @Test
  void handleAsksForAnAbsentKeyspaceAgainOnlyOnceItHasFoundAnEntry() {
    Store counting =
        new ForwardingStore(kv.store().local) {
          @Override
          public IntSupplier askKeyspaceNumber(String keyspace, long nanos) {
            questions++;
            return super.askKeyspaceNumber(keyspace, nanos);
          }
        };
    OpenTransaction tx =
        new TransactionRunner(counting, Platform.system(), Duration.ofMinutes(1)).begin();
    for (int i = 0; i < 100; i++) {
      assertThat(tx.get("new", utf8("k" + i))).isEmpty();
    }
    assertThat(questions).isOne();

    kv.keyspace("new").put(KEY, KEY);
    assertThat(tx.get("new", KEY)).isPresent();
    kv.dropKeyspace("new");

    assertThatThrownBy(tx::commit).hasMessageContaining("was dropped after the transaction");
  }
}
