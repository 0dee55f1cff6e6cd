package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.CrashTck;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** Runs the kit with small segments, in which 1 KiB without a sync starts the mapped appends. */
@Tag("integration")
class MappedWritesCrashTest extends CrashTck {
  @Override
  protected StorageEngineFactory factory() {
    return new MmapEngineFactory();
  }

  @Override
  protected Map<String, String> settings() {
    return Map.of("segment-bytes", "16000");
  }
}
