package dev.quoin.kv.storage.lmdb;

import static dev.quoin.kv.storage.lmdb.EngineFixture.key;
import static dev.quoin.kv.storage.lmdb.EngineFixture.value;
import static dev.quoin.kv.tck.internal.ColdFiles.kibForEach;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.KeyRange;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.tck.internal.ColdFiles;
import dev.quoin.kv.tck.internal.ColdFiles.HugeStore;
import dev.quoin.kv.tck.internal.FakeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what calls read from the disk when the store's file is not in memory. */
@EnabledOnOs(OS.LINUX)
@Tag("extended")
class LmdbColdDataTest {
  private static final int KEYS = 3_000;
  private static final int VALUE_BYTES = 4 << 10;

  @TempDir Path directory;

  private static void fill(LmdbEngine engine) {
    Table table = engine.table("t");
    try (WriteBatch batch = engine.newBatch()) {
      for (int i = 0; i < KEYS; i++) {
        batch.put(table, key(i), value(i, VALUE_BYTES));
      }
      engine.write(batch, Durability.SYNC);
    }
  }

  private LmdbEngine openCold(LmdbOptions options) {
    try (LmdbEngine engine = LmdbEngine.open(options)) {
      fill(engine);
    }
    ColdFiles.evict(directory);
    return LmdbEngine.open(options);
  }

  private static void get(LmdbEngine engine, int number) {
    assertThat(engine.get(engine.table("t"), key(number))).isEqualTo(value(number, VALUE_BYTES));
  }

  /** Returns whether the kernel has marked the whole map for random reads. */
  private boolean isMarkedAsRandom() throws IOException {
    String maps = Files.readString(Path.of("/proc/self/smaps"));
    String[] parts = maps.split(directory.toRealPath().resolve(DataFile.NAME).toString(), -1);
    assertThat(parts).as("text around the one map").hasSize(2);
    return parts[1]
        .lines()
        .filter(line -> line.startsWith("VmFlags:"))
        .findFirst()
        .orElseThrow()
        .contains(" rr");
  }

  @Test
  void getReadsOnlyItsOwnPages() {
    try (var _ = HugeStore.open();
        LmdbEngine engine = openCold(LmdbOptions.at(directory))) {
      get(engine, 0);

      assertThat(kibForEach(40, i -> get(engine, 70 * i + 50))).isLessThan(20);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void scanReadsAhead(boolean reverse) {
    try (var _ = HugeStore.open();
        LmdbEngine engine = openCold(LmdbOptions.at(directory));
        Cursor cursor =
            engine.scan(
                engine.table("t"), reverse ? ScanRange.reverse(KeyRange.all()) : ScanRange.all())) {
      // The values themselves have 8 KiB each.
      assertThat(kibForEach(21, i -> assertThat(cursor.next()).isTrue())).isGreaterThan(14);
    }
  }

  @Test
  void writesInKeyOrderReadAhead() {
    try (var _ = HugeStore.open();
        LmdbEngine engine = openCold(LmdbOptions.at(directory))) {
      Table table = engine.table("t");
      engine.delete(table, key(0), Durability.BUFFERED);

      // LMDB itself reads 4 KiB of each.
      assertThat(kibForEach(20, i -> engine.delete(table, key(1 + i), Durability.BUFFERED)))
          .isGreaterThan(12);
    }
  }

  @Test
  void readAheadFollowsTheSizeOfTheStores() throws IOException {
    FakeClock clock = new FakeClock();
    LmdbOptions options =
        LmdbOptions.builder(directory)
            .mapBytes(1 << 20)
            .platform(Platform.system().withClock(clock))
            .build();
    try (LmdbEngine engine = LmdbEngine.open(options)) {
      Runnable putLater =
          () -> {
            clock.advance(Duration.ofSeconds(1));
            engine.put(engine.table("t"), key(0), key(0), Durability.BUFFERED);
          };
      putLater.run();
      assertThat(isMarkedAsRandom()).isFalse();

      try (var _ = HugeStore.open()) {
        putLater.run();
        assertThat(isMarkedAsRandom()).isTrue();
        fill(engine);
        assertThat(isMarkedAsRandom()).as("after the map has grown").isTrue();
      }

      putLater.run();
      assertThat(isMarkedAsRandom()).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void settingHoldsWhateverTheSize(boolean readAhead) throws IOException {
    try (var _ = HugeStore.open();
        LmdbEngine engine = openCold(LmdbOptions.builder(directory).readAhead(readAhead).build())) {
      get(engine, 0);

      assertThat(isMarkedAsRandom()).isEqualTo(!readAhead);
    }
  }
}
