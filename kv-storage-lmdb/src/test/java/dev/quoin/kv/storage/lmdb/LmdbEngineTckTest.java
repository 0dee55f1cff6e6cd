package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.StorageEngineTck;
import java.util.List;
import java.util.Map;

class LmdbEngineTckTest extends StorageEngineTck {
  @Override
  protected StorageEngineFactory factory() {
    return new LmdbEngineFactory();
  }

  @Override
  protected List<Map<String, String>> badSettings() {
    return List.of(
        Map.of("crash-safety", "none"),
        Map.of("read-ahead", "yes"),
        Map.of("map-bytes", "big"),
        Map.of("map-bytes", "1"),
        Map.of("max-readers", "0"),
        Map.of("longReadMillis", "-1"));
  }
}
