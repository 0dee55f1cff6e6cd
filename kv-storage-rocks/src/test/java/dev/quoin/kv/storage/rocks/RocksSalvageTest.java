package dev.quoin.kv.storage.rocks;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.internal.SalvageSuite;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RocksSalvageTest extends SalvageSuite {
  @Override
  protected StorageEngineFactory factory() {
    return new RocksEngineFactory();
  }

  /** Leaves two overlapping table files, and a log that only the background task has synced. */
  @BeforeEach
  void copyARunningStore(@TempDir Path running) throws IOException {
    VirtualTime time = new VirtualTime(1);
    Random random = new Random(1);
    try (RocksEngine engine =
        RocksEngine.open(
            RocksOptions.builder(running)
                .platform(Platform.system().withScheduler(time))
                .build())) {
      for (int stride = 1; stride <= 3; stride++) {
        engine.verify();
        for (int i = 0; i < 1000; i += stride) {
          byte[] value = new byte[200];
          random.nextBytes(value);
          written.put(utf8("key-" + i), Bytes.copyOf(value));
          engine.put(engine.table("t"), utf8("key-" + i), Bytes.copyOf(value), Durability.BUFFERED);
        }
      }
      time.advance(Duration.ofSeconds(1));
      for (Path file : Platform.system().files().list(running)) {
        try {
          Files.copy(file, dir.resolve(file.getFileName()));
        } catch (NoSuchFileException e) {
          // RocksDB deletes obsolete logs in the background.
        }
      }
    }
  }

  @AfterEach
  void assertNoNativeObjectLeaks() {
    assertThat(NativeObjects.live()).isZero();
  }

  @Test
  void salvageLosesOnlyTheEntriesOfDamagedSstBlocks() throws IOException {
    flip(newest(".sst"), 10);
    flip(newest(".sst"), 50_000);
    Map<Bytes, Bytes> saved = salvage();
    assertThat(missingFrom(saved)).isBetween(2L, 40L);
    assertRevertedKeysAreNamed(saved);
  }

  @Test
  void salvageReadsTheOtherSstFilesWhenOneIsMissing() throws IOException {
    Files.delete(newest(".sst"));
    assertRevertedKeysAreNamed(salvage());
  }

  @Test
  void salvageLosesOnlyTheBatchOfADamagedLogRecord() throws IOException {
    Path log = newest(".log");
    for (long at : new long[] {5, 8, 32_770, Files.size(log) - 1}) {
      flip(log, at);
      assertDoesNotOpen();
      assertThat(missingFrom(salvage())).isOne();
      assertThat(findings).map(Damage::effect).containsExactly(Damage.Effect.LOST);
      flip(log, at);
    }
  }

  @Test
  void salvageLosesNothingToADamagedByteInManifestOrCurrentFile() throws IOException {
    for (Path file : List.of(newest("MANIFEST"), newest("CURRENT"))) {
      for (long at : new long[] {0, 5, 6, Files.size(file) - 3}) {
        flip(file, at);
        assertDoesNotOpen();
        assertThat(salvage()).isEqualTo(written);
        assertThat(findings).map(Damage::effect).containsExactly(Damage.Effect.HARMLESS);
        flip(file, at);
      }
    }
  }

  @Test
  void salvageCorrectsAZeroInTheFirstByteOfTheManifest() throws IOException {
    Path manifest = newest("MANIFEST");
    byte[] content = Files.readAllBytes(manifest);
    content[0] = (byte) (content[0] == 0 ? 1 : 0);
    Files.write(manifest, content);
    assertThat(salvage()).isEqualTo(written);
  }

  private void assertRevertedKeysAreNamed(Map<Bytes, Bytes> saved) {
    assertThat(saved.keySet()).isEqualTo(written.keySet());
    saved.entrySet().removeAll(written.entrySet());
    assertThat(findings).map(Damage::key).containsAll(saved.keySet());
    assertThat(findings).map(Damage::effect).contains(Damage.Effect.LOST);
  }

  private Path newest(String part) throws IOException {
    return Platform.system().files().list(dir).stream()
        .filter(file -> file.getFileName().toString().contains(part))
        .max(Comparator.naturalOrder())
        .orElseThrow();
  }
}
