package dev.quoin.kv.testkit.aging;

import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import java.util.Map;
import org.junit.jupiter.api.Tag;

@Tag("integration")
final class MmapAgingTest extends EmbeddedAging {
  MmapAgingTest() {
    super(new MmapEngineFactory(), Map.of("segment-bytes", "32768"));
  }

  @Override
  protected boolean shrinksItsFiles() {
    return true;
  }
}
