package dev.quoin.kv.tck;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.storage.rocks.RocksEngineFactory;
import dev.quoin.kv.tck.fault.UnsyncedWrites;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The power-loss kit fails an engine that never asks its library to sync. */
@Tag("integration")
class UnsyncedRocksTest extends PowerLossTck {
  @Override
  protected StorageEngineFactory factory() {
    return new RocksEngineFactory()
        .decorate(engine ->
            new ForwardingStorageEngine(engine) {
              @Override
              public void write(WriteBatch batch, Durability durability) {
                super.write(batch, Durability.BUFFERED);
              }
            });
  }

  /** The syncs in the background would often make up for the missing ones. */
  @Override
  protected Map<String, String> settings() {
    return Map.of("sync-interval-millis", "0");
  }

  @Test
  @Override
  void engineRecoversWritesWithoutGapsAtLeastUpToTheLastSyncAfterAPowerLoss() throws IOException {
    assumeTrue(UnsyncedWrites.isPossible(), "this test needs Linux and a C compiler");
    assertThatThrownBy(super::engineRecoversWritesWithoutGapsAtLeastUpToTheLastSyncAfterAPowerLoss)
        .hasMessageContaining("which had synced");
  }
}
