package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.internal.NativeLibrarySuite;
import org.junit.jupiter.api.Tag;

@Tag("integration")
class NativeLibraryTest extends NativeLibrarySuite {
  @Override
  protected StorageEngineFactory factory() {
    return new LmdbEngineFactory();
  }
}
