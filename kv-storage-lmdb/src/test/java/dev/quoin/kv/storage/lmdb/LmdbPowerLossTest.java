package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.PowerLossTck;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class LmdbPowerLossTest extends PowerLossTck {
  @Override
  protected StorageEngineFactory factory() {
    return new LmdbEngineFactory();
  }
}
