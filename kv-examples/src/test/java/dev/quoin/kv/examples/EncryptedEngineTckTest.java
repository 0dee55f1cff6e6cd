package dev.quoin.kv.examples;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.storage.TransformingEngine;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.tck.StorageEngineTck;
import org.junit.jupiter.api.Tag;

@Tag("integration")
class EncryptedEngineTckTest extends StorageEngineTck {
  @Override
  protected StorageEngineFactory factory() {
    return new MmapEngineFactory()
        .decorate(engine -> new TransformingEngine(engine, AesGcmTest.cipher("a")));
  }
}
