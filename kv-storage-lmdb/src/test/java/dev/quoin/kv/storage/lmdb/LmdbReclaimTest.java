package dev.quoin.kv.storage.lmdb;

import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.internal.ReclaimSuite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class LmdbReclaimTest extends ReclaimSuite {
  @Override
  protected StorageEngineFactory factory() {
    return new LmdbEngineFactory();
  }

  @Test
  void lmdbCompactionOnAFullDiskFailsUntilTheOpenSnapshotIsClosed() {
    try (Snapshot snapshot = engine.snapshot()) {
      deleteEveryOtherKey();
      assertFails(ErrorCode.NO_SPACE, engine::compact);
      assertThat(EngineFixture.count(snapshot, table)).isEqualTo(written);
    }
    long sparse = engine.statistics().liveBytes();
    engine.compact();
    assertThat(engine.statistics().liveBytes()).isLessThan(sparse * 2 / 3);
  }
}
