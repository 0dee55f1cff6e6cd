package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.CrashTck;
import dev.quoin.kv.tck.StorageEngineTck;
import dev.quoin.kv.tck.internal.WindowsRulesFactory;
import java.util.Map;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Runs the storage kit on a file store that refuses what Windows forbids. */
@Tag("integration")
public class MmapWindowsRulesTest extends StorageEngineTck {
  /** Small segments are sealed, and so unmapped, during most tests. */
  private static final Map<String, String> SETTINGS = Map.of("segment-bytes", "1048576");

  public static final class Factory extends WindowsRulesFactory {
    public Factory() {
      super(new MmapEngineFactory());
    }
  }

  @Override
  protected StorageEngineFactory factory() {
    return new Factory();
  }

  @Override
  protected Map<String, String> settings() {
    return SETTINGS;
  }

  @Nested
  class Crashes extends CrashTck {
    @Override
    protected StorageEngineFactory factory() {
      return new Factory();
    }

    @Override
    protected Map<String, String> settings() {
      return SETTINGS;
    }
  }
}
