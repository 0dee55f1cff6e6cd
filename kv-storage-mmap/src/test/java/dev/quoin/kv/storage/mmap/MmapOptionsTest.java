package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.inject.Guice;
import com.google.inject.Stage;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.nio.file.Path;
import java.util.Map;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MmapOptionsTest {
  @TempDir Path dir;

  @Test
  void mmapOptionsDefaultTo64MibSegmentsAndBackgroundCompaction() {
    MmapOptions options = MmapOptions.at(dir);
    assertThat(options.directory()).isEqualTo(dir);
    assertThat(options.segmentBytes()).isEqualTo(64 << 20);
    assertThat(options.garbageRatio()).isEqualTo(0.12);
    assertThat(options.busyGarbageRatio()).isEqualTo(0.5);
    assertThat(options.compactInBackground()).isTrue();
    assertThat(options.indexMemoryBytes()).isEqualTo(Runtime.getRuntime().maxMemory() / 10 * 7);
    assertThat(options.platform()).isSameAs(Platform.system());
    assertThat(options.listener()).isNotSameAs(StorageListener.NONE);
    assertThat(options.syncInterval()).hasSeconds(1);
  }

  @Test
  void serviceLoaderFindsTheMmapFactoryWhichAcceptsValidSettings() {
    StorageEngineFactory factory =
        ServiceLoader.load(StorageEngineFactory.class).stream()
            .map(ServiceLoader.Provider::get)
            .filter(found -> found.name().equals("mmap"))
            .findFirst()
            .orElseThrow();
    Map<String, String> settings =
        Map.of(
            "segment-bytes", "65536",
            "index-memory-bytes", "1000000",
            "garbage-ratio", "0.2",
            "busy-garbage-ratio", "0.3",
            "compact-in-background", "false");
    try (StorageEngine engine =
        factory.open(dir, Platform.system(), StorageListener.NONE, settings)) {
      assertThat(engine.name()).isEqualTo("mmap");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "segment-bytes, 12, 4096",
    "segment-bytes, many, a whole number",
    "index-memory-bytes, 0, 65536",
    "garbage-ratio, 1.5, 0.01 to 0.9",
    "busy-garbage-ratio, 0.91, 0.01 to 0.9",
    "compact-in-background, yes, false or true",
    "colour, blue, one of busy-garbage-ratio"
  })
  void invalidSettingIsRejectedWithItsNameAndExpectedValues(
      String name, String value, String expected) {
    assertFails(
        ErrorCode.INVALID_ARGUMENT,
        () ->
            new MmapEngineFactory()
                .open(dir, Platform.system(), StorageListener.NONE, Map.of(name, value)),
        name,
        expected);
  }

  @Test
  void mmapOptionsRejectACompactionThresholdThatIsLowerUnderLoadThanWhenIdle() {
    assertThat(MmapOptions.builder(dir).garbageRatio(0.7).build().busyGarbageRatio())
        .isEqualTo(0.7);
    MmapOptions.Builder less = MmapOptions.builder(dir).garbageRatio(0.3).busyGarbageRatio(0.2);
    assertFails(
        ErrorCode.INVALID_ARGUMENT,
        less::build,
        "busyGarbageRatio: 0.2 (expected: >= garbageRatio 0.3)");
  }

  @Test
  void guiceModuleOpensASingletonEngineLazily() {
    var injector =
        Guice.createInjector(Stage.PRODUCTION, new MmapStorageModule(MmapOptions.at(dir)));
    assertThat(dir).as("before the first injection").isEmptyDirectory();
    try (StorageEngine engine = injector.getInstance(StorageEngine.class)) {
      assertThat(injector.getInstance(StorageEngine.class)).isSameAs(engine);
    }
  }
}
