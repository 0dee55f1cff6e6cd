package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.CrashTck;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class MmapCrashTckTest extends CrashTck {
  @Override
  protected StorageEngineFactory factory() {
    return new MmapEngineFactory();
  }
}
