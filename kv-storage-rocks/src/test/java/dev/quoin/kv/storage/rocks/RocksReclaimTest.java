package dev.quoin.kv.storage.rocks;

import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.internal.ReclaimSuite;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class RocksReclaimTest extends ReclaimSuite {
  @Override
  protected StorageEngineFactory factory() {
    return new RocksEngineFactory();
  }

  @Test
  void compactFailsWhileTheDiskHasTooLittleFreeSpace() {
    diskBytes = engine.statistics().diskBytes() + (2 << 20);
    assertFails(ErrorCode.NO_SPACE, engine::compact);
    diskBytes = 16 << 20;
    engine.compact();
  }

  @Test
  void compactWritesLargerSstFilesAfterTheDiskGrows() {
    assertThat(engine.statistics().details().get("sst_files")).isGreaterThan(10);
    diskBytes = 1L << 40;
    assertThat(tryWrite()).isTrue();
    time.advance(Duration.ofSeconds(1));
    engine.compact();
    assertThat(engine.statistics().details().get("sst_files")).isLessThan(4);
  }
}
