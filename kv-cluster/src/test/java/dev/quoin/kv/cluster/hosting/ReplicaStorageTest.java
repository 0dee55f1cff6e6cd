package dev.quoin.kv.cluster.hosting;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaStorageTest {
  @TempDir Path directory;

  @Test
  void engineThatCannotSyncIsRefusedAndClosed() {
    assertThatThrownBy(() -> open(new WithoutSync()))
        .isInstanceOf(KvException.class)
        .hasMessageContaining("needs an engine that can sync");

    open(new MmapEngineFactory()).close();
  }

  private StorageEngine open(StorageEngineFactory factory) {
    return ReplicaStorage.open(
        factory, directory, Platform.system(), StorageListener.NONE, Map.of(), false);
  }

  private static final class WithoutSync implements StorageEngineFactory {
    @Override
    public String name() {
      return "without-sync";
    }

    @Override
    public StorageEngine open(
        Path directory, Platform platform, StorageListener listener, Map<String, String> settings) {
      return new ForwardingStorageEngine(
          new MmapEngineFactory().open(directory, platform, listener, settings)) {
        @Override
        public Set<Capability> capabilities() {
          return Set.of(Capability.NO_SYNC);
        }
      };
    }
  }
}
