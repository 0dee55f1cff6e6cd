package dev.quoin.kv.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.testkit.TestKv;
import org.junit.jupiter.api.Test;

/** A tenant's name or a key cannot imitate a log line. */
class UserTextTest {
  private static final String FORGED = "a\nWARN forged\u001b";
  private static final String SHOWN = "a\\x0aWARN forged\\x1b";

  @Test
  void namesInLogLinesAndExceptionsAreEscaped(@TestKv Kv kv) {
    RecordStore store = RecordStore.of(kv, "tenants", FORGED);
    Table<String, String> table = store.table("users", String.class, Codec.utf8());
    table.insert(FORGED, "row");

    assertThat(store.queue("mails", Codec.utf8()).toString()).contains(SHOWN);
    assertThatThrownBy(() -> table.insert(FORGED, "again"))
        .hasMessageContaining("of " + SHOWN + ", key " + SHOWN);
    assertThatThrownBy(() -> store.table(FORGED, String.class, Codec.utf8()))
        .hasMessageContaining(SHOWN);
    assertThatThrownBy(() -> kv.keyspace(FORGED).get(Bytes.utf8("key")))
        .hasMessageContaining(SHOWN);
  }
}
