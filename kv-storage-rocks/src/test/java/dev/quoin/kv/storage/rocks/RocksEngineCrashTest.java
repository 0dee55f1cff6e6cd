package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.CrashTck;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class RocksEngineCrashTest extends CrashTck {
  @Override
  protected StorageEngineFactory factory() {
    return new RocksEngineFactory();
  }
}
