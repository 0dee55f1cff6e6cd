package dev.quoin.kv.storage.lmdb;

import static dev.quoin.kv.storage.lmdb.EngineFixture.key;
import static dev.quoin.kv.storage.lmdb.EngineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests exhausted reader slots and long-running readers. */
class LmdbReadersTest {
  private static final Path MEMORY = Path.of("/proc/self/status");

  @TempDir Path directory;

  @Test
  void snapshotFailsWithAnOverloadErrorAtTheReaderLimitButGetSucceeds() {
    LmdbOptions options =
        LmdbOptions.builder(directory).maxReaders(8).readerWait(Duration.ofMillis(20)).build();
    try (LmdbEngine engine = LmdbEngine.open(options)) {
      Table table = engine.table("t");
      engine.put(table, key(1), value(1, 1), Durability.BUFFERED);
      List<Snapshot> open = new ArrayList<>();
      for (int i = 0; i < 6; i++) {
        open.add(engine.snapshot());
      }
      assertThatThrownBy(engine::snapshot)
          .isInstanceOfSatisfying(
              KvException.class,
              e -> {
                assertThat(e.code()).isEqualTo(ErrorCode.OVERLOADED);
                assertThat(e.isRetryable()).isTrue();
              });
      assertThat(engine.get(table, key(1))).isEqualTo(value(1, 1));
      open.remove(0).close();
      open.add(engine.snapshot());
      open.forEach(Snapshot::close);
      assertThat(engine.statistics().details()).containsEntry("open_snapshots_and_cursors", 0L);
    }
  }

  @Test
  void lmdbGetsSucceedWhenThreadsOutnumberTheMaxReadersSetting() {
    LmdbOptions options =
        LmdbOptions.builder(directory).maxReaders(4).readerWait(Duration.ofSeconds(20)).build();
    try (LmdbEngine engine = LmdbEngine.open(options)) {
      Table table = engine.table("t");
      engine.put(table, key(1), value(1, 1), Durability.BUFFERED);
      List<CompletableFuture<Void>> all = new ArrayList<>();
      for (int thread = 0; thread < 16; thread++) {
        all.add(
            CompletableFuture.runAsync(
                () -> {
                  for (int i = 0; i < 2_000; i++) {
                    assertThat(engine.get(table, key(1))).isEqualTo(value(1, 1));
                  }
                },
                task -> new Thread(task).start()));
      }
      all.forEach(CompletableFuture::join);
    }
  }

  @Test
  void lmdbEngineWarnsOnceAboutASnapshotThatStaysOpenTooLong() {
    List<String> hints = new ArrayList<>();
    LmdbOptions options =
        LmdbOptions.builder(directory)
            .longRead(Duration.ZERO)
            .listener(
                new StorageListener() {
                  @Override
                  public void hint(String message) {
                    hints.add(message);
                  }
                })
            .build();
    try (LmdbEngine engine = LmdbEngine.open(options);
        Snapshot snapshot = engine.snapshot()) {
      assertThat(snapshot.get(engine.table("later"), key(1))).isNull();
      engine.statistics();
      engine.statistics();
      assertThat(hints).hasSize(1).first().asString().contains("has been open for");
    }
  }

  /** Each leaked reader would hold 10 KB of native memory. */
  @Test
  @Tag("integration")
  void openingAndClosingAnLmdbEngineRepeatedlyLeaksNoNativeMemory() throws IOException {
    assumeTrue(Files.isReadable(MEMORY), "no " + MEMORY);
    openAndClose(10);
    long before = anonymousBytes();
    openAndClose(40);
    assertThat(anonymousBytes() - before).isLessThan(32 << 20);
  }

  private void openAndClose(int times) {
    for (int i = 0; i < times; i++) {
      try (LmdbEngine engine = LmdbEngine.open(LmdbOptions.at(directory))) {
        List<Snapshot> open = new ArrayList<>();
        for (int n = 0; n < 300; n++) {
          open.add(engine.snapshot());
        }
        open.forEach(Snapshot::close);
      }
    }
    System.gc();
  }

  /** Returns the resident memory of this process that is not backed by a file. */
  private static long anonymousBytes() throws IOException {
    return Files.readAllLines(MEMORY).stream()
        .filter(line -> line.startsWith("RssAnon"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
        .sum();
  }
}
