package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.CrashTck;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class LmdbEngineCrashTest extends CrashTck {
  @Override
  protected StorageEngineFactory factory() {
    return new LmdbEngineFactory();
  }
}
