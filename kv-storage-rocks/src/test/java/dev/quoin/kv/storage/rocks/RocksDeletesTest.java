package dev.quoin.kv.storage.rocks;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RocksDeletesTest {
  private static final int KEYS = 300_000;

  private static final int DOCUMENTS = 200;
  private static final int DOCUMENT_BYTES = 50_000;

  @TempDir Path dir;
  private final VirtualTime time = new VirtualTime(1);
  private final Random random = new Random(1);

  @Test
  @Tag("integration")
  void scansBecomeFastAgainAfterAMassDelete() throws Exception {
    try (RocksEngine engine = RocksEngine.open(RocksOptions.at(dir));
        WriteBatch batch = engine.newBatch()) {
      Table table = engine.table("t");
      for (int i = 0; i < KEYS; i++) {
        batch.put(table, key(i), Bytes.EMPTY);
      }
      batch.put(table, utf8("last"), Bytes.EMPTY);
      engine.write(batch, Durability.BUFFERED);
      batch.clear();
      for (int i = 0; i < KEYS; i++) {
        batch.delete(table, key(i));
      }
      engine.write(batch, Durability.BUFFERED);

      Awaits.until("a scan within 3 ms", () -> scanNanos(engine, table) < 3_000_000);
    }
  }

  @Test
  @Tag("integration")
  void idleEngineFreesTheSpaceOfAFewLargeValuesAmongManySmallOnes() throws Exception {
    try (RocksEngine engine = open()) {
      Table table = engine.table("t");
      for (int i = 0; i < 100 * DOCUMENTS; i++) {
        engine.put(table, utf8("small-" + i), Bytes.EMPTY, Durability.BUFFERED);
      }
      putDocuments(engine);
      engine.compact();
      deleteDocuments(engine);
      awaitShrinking();
    }
  }

  @Test
  void idleEngineFreesDeletedDataOnceTheSnapshotThatSawItIsClosed() throws Exception {
    try (RocksEngine engine = open()) {
      putDocuments(engine);
      try (Snapshot snapshot = engine.snapshot()) {
        deleteDocuments(engine);
        time.advance(Duration.ofSeconds(10));
        assertThat(snapshot.get(engine.table("t"), key(0))).isNotNull();
      }
      awaitShrinking();
    }
  }

  @Test
  void closingFreesDeletedDataAlthoughNoBackgroundTaskHasRun() throws Exception {
    try (RocksEngine engine = open()) {
      putDocuments(engine);
      engine.compact();
    }
    try (RocksEngine engine = open()) {
      deleteDocuments(engine);
    }
    assertThat(dataBytes()).isLessThan(DOCUMENTS * DOCUMENT_BYTES / 5);
  }

  @Test
  void deletingAFewEntriesRewritesNoFile() throws Exception {
    try (RocksEngine engine = open()) {
      putDocuments(engine);
      engine.compact();
      long before = engine.tableFileBytes();
      for (int i = 0; i < DOCUMENTS; i += 20) {
        engine.delete(engine.table("t"), key(i), Durability.BUFFERED);
      }
      time.advance(Duration.ofSeconds(10));
      assertThat(engine.tableFileBytes()).isEqualTo(before);
    }
  }

  @Test
  void shortLivedSmallEntriesAmongLargeOnesRewriteNoFile() throws Exception {
    try (RocksEngine engine = open()) {
      putDocuments(engine);
      engine.compact();
      Set<Path> before = tableFiles();
      for (int i = 0; i < 10 * DOCUMENTS; i++) {
        Bytes lock = key(i % DOCUMENTS).concat(utf8(":" + i));
        engine.put(engine.table("t"), lock, Bytes.EMPTY, Durability.BUFFERED);
        engine.delete(engine.table("t"), lock, Durability.BUFFERED);
      }
      time.advance(Duration.ofSeconds(10));
      assertThat(tableFiles()).isSubsetOf(before);
    }
  }

  private Set<Path> tableFiles() throws IOException {
    try (Stream<Path> files = Files.list(dir)) {
      return files.filter(file -> file.toString().endsWith(".sst")).collect(Collectors.toSet());
    }
  }

  /** Opens an engine on a small disk, which gives it files of 1 MiB. */
  private RocksEngine open() {
    FileStore files =
        new ForwardingFiles(Platform.system().files()) {
          @Override
          public long usableBytes(Path path) {
            return 128 << 20;
          }
        };
    Platform platform = Platform.system().withScheduler(time).withFiles(files);
    return RocksEngine.open(RocksOptions.builder(dir).platform(platform).build());
  }

  private void putDocuments(RocksEngine engine) {
    byte[] document = new byte[DOCUMENT_BYTES];
    for (int i = 0; i < DOCUMENTS; i++) {
      random.nextBytes(document);
      engine.put(engine.table("t"), key(i), Bytes.copyOf(document), Durability.BUFFERED);
    }
  }

  private static void deleteDocuments(RocksEngine engine) {
    for (int i = 0; i < DOCUMENTS; i++) {
      engine.delete(engine.table("t"), key(i), Durability.BUFFERED);
    }
  }

  /**
   * Lets time pass until the files shrink. RocksDB compacts and deletes files on threads of its
   * own, so the number of checks that the engine needs varies.
   */
  private void awaitShrinking() throws Exception {
    Awaits.until(
        "smaller files",
        () -> {
          time.advance(Duration.ofSeconds(1));
          return dataBytes() < DOCUMENTS * DOCUMENT_BYTES / 5;
        });
  }

  private long dataBytes() throws IOException {
    try (Stream<Path> files = Files.list(dir)) {
      return files
          .filter(file -> file.toString().endsWith(".sst") || file.toString().endsWith(".log"))
          .mapToLong(file -> file.toFile().length())
          .sum();
    }
  }

  private static long scanNanos(RocksEngine engine, Table table) {
    long began = System.nanoTime();
    try (Cursor cursor = engine.scan(table, ScanRange.all())) {
      assertThat(cursor.next()).isTrue();
      assertThat(cursor.key()).isEqualTo(utf8("last"));
    }
    return System.nanoTime() - began;
  }

  private static Bytes key(int i) {
    return utf8("%08d".formatted(i));
  }
}
