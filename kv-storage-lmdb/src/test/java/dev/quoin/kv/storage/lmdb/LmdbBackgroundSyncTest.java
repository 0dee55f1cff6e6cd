package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.internal.BackgroundSyncSuite;

class LmdbBackgroundSyncTest extends BackgroundSyncSuite {
  @Override
  protected StorageEngineFactory factory() {
    return new LmdbEngineFactory();
  }
}
