package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.internal.BackgroundSyncSuite;

class RocksBackgroundSyncTest extends BackgroundSyncSuite {
  @Override
  protected StorageEngineFactory factory() {
    return new RocksEngineFactory();
  }
}
