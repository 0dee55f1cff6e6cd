package dev.quoin.kv.testkit.aging;

import dev.quoin.kv.storage.lmdb.LmdbEngineFactory;
import java.util.Map;
import org.junit.jupiter.api.Tag;

@Tag("campaign")
final class LmdbAgingTest extends EmbeddedAging {
  LmdbAgingTest() {
    super(new LmdbEngineFactory(), Map.of());
  }
}
