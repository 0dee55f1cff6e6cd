package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.export.LastLocation;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Table;

/** Keeps the backup directory of an embedded store among the store's metadata. */
record LocationRecord(EmbeddedStore store) implements LastLocation {
  private static final Bytes KEY = Bytes.utf8("backup-directory");

  @Override
  public boolean is(String location) {
    return encode(location).equals(store.engine.get(meta(), KEY));
  }

  @Override
  public void set(String location) {
    if (!store.engine.isReadOnly()) {
      store.engine.put(meta(), KEY, encode(location), Durability.SYNC);
    }
  }

  private Table meta() {
    store.checkOpen();
    return store.engine.table(MetaRecord.TABLE);
  }

  private static Bytes encode(String location) {
    return MetaRecord.seal(KEY, Bytes.utf8(location));
  }
}
