package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.FullDiskTck;
import org.junit.jupiter.api.Tag;

@Tag("integration")
class LmdbFullDiskTest extends FullDiskTck {
  @Override
  protected StorageEngineFactory factory() {
    return new LmdbEngineFactory();
  }
}
