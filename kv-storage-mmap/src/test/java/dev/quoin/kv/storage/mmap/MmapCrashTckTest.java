package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.CrashTck;

class MmapCrashTckTest extends CrashTck {
  @Override
  protected StorageEngineFactory factory() {
    return new MmapEngineFactory();
  }
}
