package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.contents;
import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static dev.quoin.kv.storage.mmap.EngineFixture.value;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.storage.mmap.segment.ManifestFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutdatedManifestTest {
  @ParameterizedTest
  @CsvSource({"old, 100", "new, 1"})
  void openFailsAndDeletesNothingWhenTheManifestIsOutdated(
      String table, int entries, @TempDir Path home) throws IOException {
    MmapOptions options = MmapOptions.builder(home).segmentBytes(EngineFixture.SEGMENT).build();
    Path manifest = home.resolve(ManifestFile.NAME);
    put(options, "old", 1);
    byte[] outdated = Files.readAllBytes(manifest);
    put(options, table, entries);
    byte[] current = Files.readAllBytes(manifest);
    Files.write(manifest, outdated);

    assertFails(ErrorCode.DAMAGED, () -> MmapEngine.open(options));

    Files.write(manifest, current);
    try (MmapEngine engine = MmapEngine.open(options)) {
      assertThat(contents(engine, engine.table(table))).hasSize(entries);
    }
  }

  private static void put(MmapOptions options, String table, int entries) {
    try (MmapEngine engine = MmapEngine.open(options)) {
      for (int i = 0; i < entries; i++) {
        engine.put(engine.table(table), key(i), value(i, 200), Durability.BUFFERED);
      }
    }
  }
}
