package dev.quoin.kv.storage.mmap.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.runtime.Platform;
import java.nio.file.Path;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MmapLogFactoryTest {
  @Test
  void serviceLoaderFindsAFactoryThatOpensAnMmapLog(@TempDir Path directory) {
    PhysicalLogFactory found =
        ServiceLoader.load(PhysicalLogFactory.class).findFirst().orElseThrow();
    try (PhysicalLog log = found.open(directory.resolve("log"), Platform.system())) {
      assertThat(log).isInstanceOf(MmapLog.class);
    }
  }
}
