package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.PowerLossTck;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class MmapPowerLossTckTest extends PowerLossTck {
  @Override
  protected StorageEngineFactory factory() {
    return new MmapEngineFactory();
  }
}
