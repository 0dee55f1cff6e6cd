package dev.quoin.kv.storage.lmdb;

import static dev.quoin.kv.storage.lmdb.EngineFixture.key;
import static dev.quoin.kv.storage.lmdb.EngineFixture.value;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.internal.FakeClock;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The free space that a store with {@code write-map} leaves, to avoid a SIGBUS. */
class LmdbWriteMapMarginTest {
  @Test
  void deletesMayUseHalfOfTheMargin(@TempDir Path data) {
    FakeClock clock = new FakeClock();
    FaultyFiles files = new FaultyFiles(Platform.system().files());
    Platform platform = Platform.system().withClock(clock).withFiles(files);
    try (LmdbEngine engine =
        LmdbEngine.open(LmdbOptions.builder(data).writeMap(true).platform(platform).build())) {
      Table table = engine.table("t");
      engine.put(table, key(0), value(0, 10), Durability.BUFFERED);
      engine.put(table, key(1), value(1, 10), Durability.BUFFERED);

      files.limitSpace(100 << 20);
      clock.advance(Duration.ofMillis(10));
      assertFails(
          ErrorCode.NO_SPACE, () -> engine.put(table, key(2), value(2, 10), Durability.BUFFERED));
      engine.delete(table, key(0), Durability.BUFFERED);
      assertThat(engine.get(table, key(0))).isNull();

      files.limitSpace(60 << 20);
      clock.advance(Duration.ofMillis(10));
      assertFails(ErrorCode.NO_SPACE, () -> engine.delete(table, key(1), Durability.BUFFERED));
    }
  }
}
