package dev.quoin.kv.storage.rocks;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.Table;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens copies of a running store whose write-ahead log is torn or damaged. */
@Tag("extended")
class RocksTornLogTest {
  private static final int SYNCED = 20;
  private static final int ALL = 2000;

  @TempDir Path dir;

  private RocksEngine running;
  private long syncedBytes;
  private int copies;

  @BeforeEach
  void writeAndStayOpen() throws IOException {
    running = RocksEngine.open(RocksOptions.builder(running()).syncInterval(Duration.ZERO).build());
    Table table = running.table("t");
    for (int i = 0; i < ALL; i++) {
      boolean synced = i < SYNCED;
      running.put(
          table,
          utf8("%08d".formatted(i)),
          utf8("x".repeat(i % 200)),
          synced ? Durability.SYNC : Durability.BUFFERED);
      if (i == SYNCED - 1) {
        syncedBytes = Files.size(log(running()));
      }
    }
  }

  @AfterEach
  void close() {
    running.close();
    assertThat(NativeObjects.live()).isZero();
  }

  @Test
  void recoveryStopsAtZerosInTheUnsyncedPartOfTheLog() throws IOException {
    long length = Files.size(log(running()));
    for (long at = syncedBytes; at < length; at += 3 * 4096 + 1111) {
      Path copy = copy();
      overwrite(log(copy), at, new byte[4096]);
      assertThat(recoveredWrites(copy)).as("zeros at %d", at).isBetween(SYNCED, ALL - 1);
    }
  }

  @Test
  void openFailsWithACorruptionErrorWhenTheSyncedPartOfTheLogIsOverwritten() throws IOException {
    byte[] other = "not what was written".getBytes(java.nio.charset.StandardCharsets.US_ASCII);
    for (byte[] damage : List.of(new byte[20], other)) {
      for (long at : new long[] {0, 7, 100, syncedBytes / 2, syncedBytes - damage.length}) {
        Path copy = copy();
        overwrite(log(copy), at, damage);
        assertDamaged(copy);
        assertDamaged(copy);
      }
    }
  }

  @Test
  void openFailsWithACorruptionErrorWhenTheSyncedPartOfTheLogIsTruncated() throws IOException {
    for (long length : new long[] {0, 100, syncedBytes - 1}) {
      Path copy = copy();
      try (FileChannel log = FileChannel.open(log(copy), StandardOpenOption.WRITE)) {
        log.truncate(length);
      }
      assertDamaged(copy);
    }
  }

  @Test
  void rocksEngineRecoversUpToTheFirstWalGapIfTheLastSyncPositionIsUnknown() throws IOException {
    Path copy = copy();
    Files.delete(copy.resolve("quoin.synced"));
    overwrite(log(copy), 40_000, new byte[4096]);
    assertThat(recoveredWrites(copy)).isBetween(SYNCED, ALL - 1);
    assertThat(recoveredWrites(copy)).isBetween(SYNCED, ALL - 1);
  }

  @Test
  void readOnlyOpenSeesTheSameEntriesAsRecoveryAndChangesNoFile() throws IOException {
    for (long at : new long[] {syncedBytes, 32_768, 40_000}) {
      Path copy = copy();
      overwrite(log(copy), at, new byte[4096]);
      Map<Path, Bytes> before = contents(copy);
      RocksOptions readOnly = RocksOptions.builder(copy).readOnly(true).build();
      int seen = recoveredWrites(readOnly);
      try (RocksEngine engine = RocksEngine.open(readOnly);
          Snapshot snapshot = engine.snapshot()) {
        Table table = engine.table("t");
        engine.verify();
        assertThat(snapshot.get(table, utf8("00000001"))).isEqualTo(utf8("x"));
        assertThat(engine.statistics().diskBytes()).isPositive();
        for (Runnable write :
            List.<Runnable>of(
                () -> engine.delete(table, utf8("k"), Durability.BUFFERED),
                () -> engine.table("new"),
                () -> engine.dropTable(table),
                engine::compact)) {
          assertFails(ErrorCode.UNSUPPORTED, write::run);
        }
      }
      assertThat(contents(copy)).isEqualTo(before);
      assertThat(recoveredWrites(copy)).isEqualTo(seen);
    }
  }

  @Test
  void recoveryReportsEachDiscardedLogTailAndKeepsCopiesOfTheLatestFour() throws IOException {
    Path copy = copy();
    List<Long> cuts = new ArrayList<>();
    StorageListener listener =
        new StorageListener() {
          @Override
          public void tailCut(String file, long bytes) {
            cuts.add(bytes);
          }
        };
    for (int i = 0; i < 6; i++) {
      Files.writeString(log(copy), "tail " + i, StandardOpenOption.APPEND);
      assertThat(recoveredWrites(RocksOptions.builder(copy).listener(listener).build()))
          .isEqualTo(ALL);
    }
    Map<Path, Bytes> kept = contents(copy);
    kept.keySet().removeIf(file -> !file.toString().contains("quoin.cut-"));
    assertThat(kept.values())
        .map(Bytes::toUtf8)
        .containsExactly("tail 2", "tail 3", "tail 4", "tail 5");
    assertThat(cuts).hasSize(6).containsOnly(6L);
  }

  private static Map<Path, Bytes> contents(Path directory) throws IOException {
    Map<Path, Bytes> contents = new TreeMap<>();
    for (Path file : Platform.system().files().list(directory)) {
      contents.put(file, Bytes.copyOf(Files.readAllBytes(file)));
    }
    return contents;
  }

  private Path running() {
    return dir.resolve("running");
  }

  /** Opens a store, asserts that it holds a prefix of the writes, and returns the prefix length. */
  private static int recoveredWrites(Path directory) {
    return recoveredWrites(RocksOptions.at(directory));
  }

  private static int recoveredWrites(RocksOptions options) {
    try (RocksEngine engine = RocksEngine.open(options);
        Cursor cursor = engine.scan(engine.table("t"), ScanRange.all())) {
      int count = 0;
      for (; cursor.next(); count++) {
        assertThat(cursor.key()).isEqualTo(utf8("%08d".formatted(count)));
      }
      return count;
    }
  }

  private static void assertDamaged(Path directory) {
    assertFails(ErrorCode.DAMAGED, () -> RocksEngine.open(RocksOptions.at(directory)).close());
  }

  private Path copy() throws IOException {
    Path copy = Files.createDirectory(dir.resolve("copy-" + copies++));
    try (Stream<Path> files = Files.list(running())) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
    }
    return copy;
  }

  private static Path log(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(".log")).findFirst().orElseThrow();
    }
  }

  private static void overwrite(Path file, long at, byte[] bytes) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(bytes), at);
    }
  }
}
