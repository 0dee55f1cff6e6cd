package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.FullDiskTck;

class MmapFullDiskTest extends FullDiskTck {
  @Override
  protected StorageEngineFactory factory() {
    return new MmapEngineFactory();
  }
}
