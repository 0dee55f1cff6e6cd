package dev.quoin.kv.examples;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.core.EmbeddedKv;
import org.junit.jupiter.api.Test;

class KeysOnlyAdviceTest {
  @Test
  void refusedKeysOnlyScanRecommendsOnlyMethodsThatItsViewHas() {
    Scan scan = Scan.all().keysOnly();
    try (Kv kv = EmbeddedKv.open(new HeapEngine())) {
      TypedKeyspace<String, String> users = kv.keyspace("users").typed(Codec.utf8(), Codec.utf8());

      assertThatThrownBy(() -> users.scan(scan)).hasMessageContaining("use keys(scan)");
      assertThatThrownBy(() -> kv.transact(transaction -> users.in(transaction).scan(scan)))
          .hasMessageContaining("remove keysOnly()")
          .hasMessageNotContaining("keys(scan)");
      assertThatThrownBy(() -> users.async().scan(scan).join())
          .hasMessageContaining("remove keysOnly()")
          .hasMessageNotContaining("keys(scan)");
    }
  }
}
