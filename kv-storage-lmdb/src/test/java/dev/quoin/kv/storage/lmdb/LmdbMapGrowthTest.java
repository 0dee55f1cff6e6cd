package dev.quoin.kv.storage.lmdb;

import static dev.quoin.kv.storage.lmdb.EngineFixture.key;
import static dev.quoin.kv.storage.lmdb.EngineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.Table;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.Meta;

class LmdbMapGrowthTest {
  private static final int INITIAL_KEYS = 200;
  private static final int WRITERS = 3;
  private static final int KEYS_PER_WRITER = 2000;

  @TempDir Path directory;

  /** Before raising the version, check what {@link Environment} says about idle transactions. */
  @Test
  void lmdbHasTheVersionWhoseResizingWeRelyOn() {
    NativeLibrary.load();
    Meta.Version version = Meta.version();
    assertThat(List.of(version.major, version.minor, version.patch)).containsExactly(0, 9, 38);
    assertThatThrownBy(() -> NativeLibrary.checkVersion(1, 0))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNSUPPORTED));
  }

  @Test
  void snapshotAndItsCursorSurviveAResizedMap() {
    LmdbOptions options = LmdbOptions.builder(directory).mapBytes(1 << 20).build();
    try (LmdbEngine engine = LmdbEngine.open(options)) {
      Table table = engine.table("t");
      for (int i = 0; i < 10; i++) {
        engine.put(table, key(i), value(i, 1000), Durability.BUFFERED);
      }
      try (Snapshot before = engine.snapshot();
          Cursor cursor = before.scan(table, ScanRange.all())) {
        for (int i = 0; i < 10; i++) {
          assertThat(cursor.next()).isTrue();
          assertThat(cursor.value()).isEqualTo(value(i, 1000));
          engine.put(table, key(9 - i), value(i, 1 << 20), Durability.BUFFERED);
          assertThat(before.get(table, key(9 - i))).isEqualTo(value(9 - i, 1000));
        }
        assertThat(cursor.next()).isFalse();
      }
      assertThat(engine.statistics().details().get("map_growths")).isGreaterThanOrEqualTo(3L);
    }
  }

  @Test
  @Tag("integration")
  void memoryMapGrowsDuringConcurrentReadsWritesAndOpenCursors() throws Exception {
    LmdbOptions options =
        LmdbOptions.builder(directory)
            .mapBytes(1 << 20)
            .crashSafety(CrashSafety.PROCESS_END)
            .build();
    try (LmdbEngine engine = LmdbEngine.open(options)) {
      Table table = engine.table("t");
      for (int i = 0; i < INITIAL_KEYS; i++) {
        engine.put(table, key(i), value(i, 1000), Durability.BUFFERED);
      }
      AtomicBoolean written = new AtomicBoolean();
      try (Snapshot before = engine.snapshot();
          Cursor forward = before.scan(table, ScanRange.all());
          Cursor reverse = before.scan(table, ScanRange.reverse(ScanRange.all().keys()))) {
        for (int i = 0; i < INITIAL_KEYS / 2; i++) {
          assertThat(forward.next()).isTrue();
          assertThat(reverse.next()).isTrue();
        }
        List<Callable<Void>> tasks = new ArrayList<>();
        List<Callable<Void>> writers = new ArrayList<>();
        for (int w = 0; w < WRITERS; w++) {
          int first = INITIAL_KEYS + w * KEYS_PER_WRITER;
          writers.add(() -> {
            for (int i = first; i < first + KEYS_PER_WRITER; i++) {
              engine.put(table, key(i), value(i, 1000), Durability.BUFFERED);
            }
            return null;
          });
        }
        tasks.add(() -> {
          try {
            EngineFixture.runConcurrently(writers);
          } finally {
            written.set(true);
          }
          return null;
        });
        tasks.add(() -> {
          int i = 0;
          while (!written.get()) {
            int number = i++ % INITIAL_KEYS;
            assertThat(engine.get(table, key(number))).isEqualTo(value(number, 1000));
            assertThat(before.get(table, key(number))).isEqualTo(value(number, 1000));
          }
          return null;
        });
        tasks.add(() -> {
          while (!written.get()) {
            assertThat(EngineFixture.count(before, table)).isEqualTo(INITIAL_KEYS);
          }
          return null;
        });
        EngineFixture.runConcurrently(tasks);
        assertThat(engine.statistics().details().get("map_growths")).isGreaterThanOrEqualTo(3L);
        for (int i = INITIAL_KEYS / 2; i < INITIAL_KEYS; i++) {
          assertThat(forward.next()).isTrue();
          assertThat(forward.key()).isEqualTo(key(i));
          assertThat(forward.value()).isEqualTo(value(i, 1000));
          assertThat(reverse.next()).isTrue();
          assertThat(reverse.key()).isEqualTo(key(INITIAL_KEYS - 1 - i));
        }
        assertThat(forward.next()).isFalse();
        assertThat(reverse.next()).isFalse();
      }
      assertThat(EngineFixture.count(engine, table))
          .isEqualTo(INITIAL_KEYS + WRITERS * KEYS_PER_WRITER);
      Bytes large = value(7, 16 << 20);
      engine.put(table, key(0), large, Durability.BUFFERED);
      assertThat(engine.get(table, key(0))).isEqualTo(large);
      engine.verify();
      engine.dropTable(table);
      assertThat(engine.tableNames()).isEmpty();
    }
  }
}
