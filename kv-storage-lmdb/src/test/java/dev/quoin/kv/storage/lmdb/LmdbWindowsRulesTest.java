package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.StorageEngineTck;
import dev.quoin.kv.tck.internal.WindowsRulesFactory;
import org.junit.jupiter.api.Tag;

/** Runs the storage kit on a file store that refuses what Windows forbids. */
@Tag("integration")
public class LmdbWindowsRulesTest extends StorageEngineTck {
  public static final class Factory extends WindowsRulesFactory {
    public Factory() {
      super(new LmdbEngineFactory());
    }
  }

  @Override
  protected StorageEngineFactory factory() {
    return new Factory();
  }
}
