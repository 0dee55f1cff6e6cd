package dev.quoin.kv.storage.rocks;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
@Tag("extended")
class RocksLostLogTest {
  private static final FileStore FILES = Platform.system().files();

  @TempDir Path running;
  @TempDir Path copy;
  private final List<Damage> findings = new ArrayList<>();
  private RocksEngine engine;

  @BeforeEach
  void open() {
    engine = RocksEngine.open(RocksOptions.builder(running).tableBufferBytes(256 << 10).build());
    put("t", "first", 1);
  }

  @AfterEach
  void close() {
    engine.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void openFailsWithACorruptionErrorWhenTheOnlyWriteAheadLogIsMissing(boolean afterFlush)
      throws IOException {
    if (afterFlush) {
      startNewLog();
    }
    Files.delete(copyStore().get(0));
    assertDamagedAndUnchanged();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void openFailsWithACorruptionErrorWhenOneOfThreeWriteAheadLogsIsMissing(int index)
      throws IOException {
    fillThreeLogs();
    Files.delete(copyStore().get(index));
    assertDamagedAndUnchanged();
  }

  @Test
  void openFailsWithACorruptionErrorWhenTheManifestLacksTheLastFlush() throws IOException {
    Path manifest = Manifest.current(FILES, running);
    int beforeFlush = (int) Files.size(manifest);
    engine.close();
    Files.write(manifest, Arrays.copyOf(Files.readAllBytes(manifest), beforeFlush + 10));
    copyStore();
    assertDamagedAndUnchanged();
  }

  @Test
  void cleanlyClosedRocksStoreOpensEvenIfItsEmptyWalFileWasDeleted() throws IOException {
    engine.close();
    Files.delete(copyStore().get(0));
    assertOpens();
  }

  @Test
  void rocksEngineOpensIfACrashAfterRecoveryLeftItsRecordedSyncPositionStale() throws IOException {
    put("dropped", "key", 1);
    engine.dropTable(engine.table("dropped"));
    copyStore();
    byte[] marker = Files.readAllBytes(copy.resolve("quoin.synced"));
    for (int i = 0; i < 3; i++) {
      assertOpens();
      Files.write(copy.resolve("quoin.synced"), marker);
    }
  }

  @Test
  void salvageContinuesAfterADamagedRecordThatSpansBlocks() throws IOException {
    put("t", "damaged", 40_000);
    put("t", "next", 40_000);
    try (StorageFile log = FILES.open(copyStore().get(0), OpenMode.WRITE)) {
      log.write(ByteBuffer.allocate(1), 35_000);
    }
    try (StorageEngine saved = openDamaged()) {
      assertThat(saved.get(saved.table("t"), utf8("damaged"))).isNull();
      assertThat(saved.get(saved.table("t"), utf8("next"))).isEqualTo(utf8("x".repeat(40_000)));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void openFailsWithACorruptionErrorWhenOneOfThreeWriteAheadLogsIsEmptied(int index)
      throws IOException {
    startNewLog();
    fillThreeLogs();
    Files.write(copyStore().get(index), new byte[0]);
    assertDamagedAndUnchanged();
  }

  private void startNewLog() throws IOException {
    engine.verify();
    while (WriteAheadLogs.list(FILES, running).size() > 1) {
      Thread.onSpinWait();
    }
    put("t", "second", 1);
  }

  /** The unflushed entry of the first table keeps all logs live. */
  private void fillThreeLogs() throws IOException {
    for (int i = 0; WriteAheadLogs.list(FILES, running).size() < 3; i++) {
      put("busy", "key-" + i, 50_000);
    }
    put("busy", "last", 1); // a sync may have started the third log, which is then still empty
  }

  private void put(String table, String key, int bytes) {
    engine.put(engine.table(table), utf8(key), utf8("x".repeat(bytes)), Durability.SYNC);
  }

  /** Copies the store as a crash would leave it, and returns the logs of the copy. */
  private List<Path> copyStore() throws IOException {
    // The manifest goes first, so that a concurrent flush cannot add a file that the copy lacks.
    Path manifest = Manifest.current(FILES, running);
    Files.copy(manifest, copy.resolve(manifest.getFileName()));
    for (Path file : FILES.list(running)) {
      if (!file.equals(manifest) && !file.toString().contains("OPTIONS-")) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
    }
    return WriteAheadLogs.list(FILES, copy);
  }

  private StorageEngine openDamaged() {
    return new RocksEngineFactory().openDamaged(copy, Platform.system(), Map.of(), findings::add);
  }

  private void assertOpens() {
    try (RocksEngine opened = RocksEngine.open(RocksOptions.at(copy))) {
      assertThat(opened.get(opened.table("t"), utf8("first"))).isEqualTo(utf8("x"));
    }
  }

  private void assertDamagedAndUnchanged() throws IOException {
    List<Path> before = FILES.list(copy);
    RocksOptions options = RocksOptions.builder(copy).listener(StorageListener.NONE).build();
    assertFails(ErrorCode.DAMAGED, () -> RocksEngine.open(options).close());
    assertThat(FILES.list(copy)).isEqualTo(before);
    openDamaged().close();
    assertThat(findings).map(Damage::effect).containsExactly(Damage.Effect.LOST);
  }
}
