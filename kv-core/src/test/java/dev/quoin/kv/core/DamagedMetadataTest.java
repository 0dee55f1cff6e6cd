package dev.quoin.kv.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DamagedMetadataTest {
  /** An engine without checksums returns such a key as if it were intact. */
  @Test
  void openingAStoreWithCorruptKeyspaceMetadataFailsWithoutDeletingItsTable(@TempDir Path home) {
    Bytes key = Bytes.utf8("keyspace/orders");
    try (Kv kv = EmbeddedKv.open(Stores.engine(home))) {
      kv.keyspace("orders").put(key, key);
    }
    try (StorageEngine engine = Stores.engine(home)) {
      Table meta = engine.table(MetaRecord.TABLE);
      engine.put(meta, Bytes.utf8("keyspbce/orders"), engine.get(meta, key), Durability.SYNC);
      engine.delete(meta, key, Durability.SYNC);

      assertThatThrownBy(() -> EmbeddedKv.open(engine))
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DAMAGED));
    }
    try (StorageEngine engine = Stores.engine(home)) {
      assertThat(engine.tableNames()).contains(StoreLayout.table(1));
    }
  }
}
