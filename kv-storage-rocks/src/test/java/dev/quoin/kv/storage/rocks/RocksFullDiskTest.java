package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.FullDiskTck;
import org.junit.jupiter.api.Tag;

@Tag("integration")
class RocksFullDiskTest extends FullDiskTck {
  @Override
  protected StorageEngineFactory factory() {
    return new RocksEngineFactory();
  }
}
