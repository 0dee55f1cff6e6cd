package dev.quoin.kv.storage.rocks;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.internal.TestJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damaged files must be reported, and must never yield a wrong value. */
@Tag("extended")
class RocksDamageTest {
  private static final int ENTRIES = 500;

  @TempDir Path dir;

  private final List<String> reported = new CopyOnWriteArrayList<>();

  @AfterEach
  void assertNoNativeObjectLeaks() {
    assertThat(NativeObjects.live()).isZero();
  }

  @Test
  void readsAndVerifyReportAFlippedBitInAnSstFile() throws IOException {
    try (RocksEngine engine = open()) {
      fill(engine.table("t"), engine);
    }
    Path file = only(".sst");
    flip(file, Files.size(file) / 2);

    try (RocksEngine engine = open()) {
      Table table = engine.table("t");
      assertFails(ErrorCode.DAMAGED, engine::verify);
      assertThat(reported).anyMatch(place -> place.contains(".sst"));
      assertFails(
          ErrorCode.DAMAGED,
          () -> {
            try (Cursor cursor = engine.scan(table, ScanRange.all())) {
              while (cursor.next()) {
                assertThat(cursor.value()).isEqualTo(value(number(cursor.key())));
              }
            }
          });
      int damaged = 0;
      for (int i = 0; i < ENTRIES; i++) {
        try {
          assertThat(engine.get(table, key(i))).isEqualTo(value(i));
        } catch (KvException e) {
          assertThat(e.code()).isEqualTo(ErrorCode.DAMAGED);
          damaged++;
        }
      }
      assertThat(damaged).isBetween(1, 8);
    }
  }

  @Test
  void syncReportsABadBlockThatACompactionHasMetAsDamage() throws Exception {
    try (RocksEngine engine = open()) {
      fill(engine.table("t"), engine);
    }
    Path file = only(".sst");
    flip(file, Files.size(file) / 2);

    RocksEngine engine = RocksEngine.open(RocksOptions.builder(dir).externalLog(true).build());
    Table table = engine.table("t");
    // Each sync writes a table file that overlaps the damaged one, until RocksDB compacts them.
    assertFails(
        ErrorCode.DAMAGED,
        () -> {
          for (int i = 0; i < 10_000; i++) {
            engine.put(table, key(0), value(0), Durability.NONE);
            engine.put(table, key(ENTRIES - 1), value(0), Durability.NONE);
            engine.sync();
          }
        });

    assertFails(ErrorCode.DAMAGED, engine::sync);
    engine.close();
  }

  @Test
  @Tag("integration")
  void openReportsAFlippedBitInTheSyncedWriteAheadLog() throws Exception {
    killedWriter();
    Path log = only(".log");
    flip(log, Files.size(log) / 2);
    assertFails(ErrorCode.DAMAGED, this::open);
    assertThat(reported).isNotEmpty();
  }

  @Test
  @Tag("integration")
  void recoveryDiscardsATornWriteAheadLogTail() throws Exception {
    int acknowledged = killedWriter();
    Path log = only(".log");
    byte[] content = Files.readAllBytes(log);
    Files.write(log, Arrays.copyOf(content, content.length - 20));
    try (RocksEngine engine = open()) {
      Table table = engine.table("t");
      for (int i = 0; i < acknowledged; i++) {
        assertThat(engine.get(table, key(i))).isEqualTo(value(i));
      }
      assertThat(engine.get(table, utf8("last"))).isNull();
    }
  }

  @Test
  void openFailsWithACorruptionErrorWhenAnSstFileIsMissing() throws IOException {
    try (RocksEngine engine = open()) {
      fill(engine.table("t"), engine);
    }
    Files.delete(only(".sst"));
    assertFails(ErrorCode.DAMAGED, this::open);
  }

  @Test
  void openFailsWithACorruptionErrorWhenTheManifestHasAFlippedBit() throws IOException {
    try (RocksEngine engine = open()) {
      fill(engine.table("t"), engine);
    }
    Path manifest =
        Platform.system().files().list(dir).stream()
            .filter(file -> file.getFileName().toString().startsWith("MANIFEST"))
            .findFirst()
            .orElseThrow();
    flip(manifest, Files.size(manifest) / 2);
    assertFails(ErrorCode.DAMAGED, this::open);
  }

  private RocksEngine open() {
    return RocksEngine.open(
        RocksOptions.builder(dir)
            .listener(
                new StorageListener() {
                  @Override
                  public void damaged(String place) {
                    reported.add(place);
                  }
                })
            .build());
  }

  /** Leaves a write-ahead log by halting a child JVM. Returns the number of synced writes. */
  private int killedWriter() throws Exception {
    new TestJvm(List.of(), Child.class, dir).run(Child.HALTED);
    return ENTRIES;
  }

  private Path only(String end) throws IOException {
    List<Path> found =
        Platform.system().files().list(dir).stream()
            .filter(file -> file.toString().endsWith(end))
            .toList();
    assertThat(found).hasSize(1);
    return found.get(0);
  }

  private static void flip(Path file, long position) throws IOException {
    byte[] content = Files.readAllBytes(file);
    content[(int) position] ^= 0x10;
    Files.write(file, content);
  }

  private static void fill(Table table, RocksEngine engine) {
    for (int i = 0; i < ENTRIES; i++) {
      engine.put(table, key(i), value(i), Durability.BUFFERED);
    }
  }

  private static Bytes key(int i) {
    return utf8("%08d".formatted(i));
  }

  private static int number(Bytes key) {
    return Integer.parseInt(key.toUtf8());
  }

  private static Bytes value(int i) {
    byte[] value = new byte[1000];
    new Random(i).nextBytes(value);
    return UnsafeBytes.wrap(value);
  }

  /** Writes and halts without closing the engine. */
  static final class Child {
    static final int HALTED = 7;

    private Child() {}

    public static void main(String[] args) {
      RocksEngine engine = RocksEngine.open(RocksOptions.at(Path.of(args[0])));
      fill(engine.table("t"), engine);
      engine.sync();
      engine.put(engine.table("t"), utf8("last"), value(0), Durability.BUFFERED);
      Runtime.getRuntime().halt(HALTED);
    }
  }
}
