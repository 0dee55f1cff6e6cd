package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.StorageEngineTck;
import java.util.List;
import java.util.Map;

class MmapEngineTckTest extends StorageEngineTck {
  @Override
  protected StorageEngineFactory factory() {
    return new MmapEngineFactory();
  }

  @Override
  protected List<Map<String, String>> badSettings() {
    return List.of(
        Map.of("segment-bytes", "7"),
        Map.of("segment-bytes", "large"),
        Map.of("index-memory-bytes", "-1"),
        Map.of("garbage-ratio", "2"),
        Map.of("compact-in-background", "perhaps"));
  }
}
