package dev.quoin.kv.testkit.aging;

import dev.quoin.kv.storage.rocks.RocksEngineFactory;
import java.util.Map;
import org.junit.jupiter.api.Tag;

@Tag("campaign")
final class RocksAgingTest extends EmbeddedAging {
  RocksAgingTest() {
    super(new RocksEngineFactory(), Map.of("table-buffer-bytes", "65536"));
  }

  @Override
  protected boolean shrinksItsFiles() {
    return true;
  }
}
