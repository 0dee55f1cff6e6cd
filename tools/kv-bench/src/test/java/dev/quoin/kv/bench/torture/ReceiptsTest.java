package dev.quoin.kv.bench.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.testkit.TestKv;
import org.junit.jupiter.api.Test;

class ReceiptsTest {
  private final Receipts receipts = new Receipts();

  @Test
  void reportsALostOrRepeatedTransfer(@TestKv Kv kv) {
    Keyspace store = kv.keyspace(Kv.DEFAULT_KEYSPACE);
    assertThat(receipts.violation(kv)).isEqualTo("no transfer was acknowledged");
    receipts.transact(kv, tx -> {});
    assertThat(receipts.violation(kv)).isNull();

    store.increment(Receipts.key(0), 1);
    assertThat(receipts.violation(kv)).endsWith("acknowledged, but took effect 2 times");
    store.delete(Receipts.key(0));
    assertThat(receipts.violation(kv)).endsWith("acknowledged, but took effect 0 times");
  }

  @Test
  void reportsARejectedTransferThatTookEffect(@TestKv Kv kv) {
    receipts.transact(kv, tx -> {});
    assertThatThrownBy(
            () -> receipts.transact(kv, tx -> tx.delete(Kv.DEFAULT_KEYSPACE, Bytes.EMPTY)))
        .isInstanceOf(KvException.class);
    assertThat(receipts.violation(kv)).isNull();

    kv.keyspace(Kv.DEFAULT_KEYSPACE).increment(Receipts.key(1), 1);
    assertThat(receipts.violation(kv)).endsWith("NOT_APPLIED, but took effect 1 times");
  }
}
