package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.PowerLossTck;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** Uses small write buffers, so that RocksDB switches logs and flushes tables often. */
@Tag("extended")
class RocksPowerLossTest extends PowerLossTck {
  @Override
  protected StorageEngineFactory factory() {
    return new RocksEngineFactory();
  }

  @Override
  protected Map<String, String> settings() {
    return Map.of("table-buffer-bytes", "65536");
  }
}
