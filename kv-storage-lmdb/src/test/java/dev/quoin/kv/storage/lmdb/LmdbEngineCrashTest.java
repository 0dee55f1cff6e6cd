package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.CrashTck;

class LmdbEngineCrashTest extends CrashTck {
  @Override
  protected StorageEngineFactory factory() {
    return new LmdbEngineFactory();
  }
}
