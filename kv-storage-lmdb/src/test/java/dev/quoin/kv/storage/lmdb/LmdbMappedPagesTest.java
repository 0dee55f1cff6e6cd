package dev.quoin.kv.storage.lmdb;

import static dev.quoin.kv.storage.lmdb.EngineFixture.key;
import static dev.quoin.kv.storage.lmdb.EngineFixture.value;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.runtime.SpaceReserve;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.internal.PrivateDisk;
import dev.quoin.kv.tck.internal.TestJvm;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Touching a hole of a mapped file on a full disk would end the child JVM with SIGBUS. */
@Tag("integration")
class LmdbMappedPagesTest {
  /** As many snapshots as the default number of readers allows. */
  private static final int ALL_SNAPSHOTS = 496;

  enum Scenario {
    READ,
    CREATE,
    FILL_SPARSE_DATA_FILE,
    OPEN_SPARSE_LOCK_FILE,
    OPEN_SPARSE_LOCK_FILE_WITHOUT_RESERVE,
    OPEN_READ_ONLY
  }

  @TempDir Path disk;
  @TempDir Path scratch;

  @ParameterizedTest
  @EnumSource
  void processSurvivesADiskThatAnotherProgramHasFilled(Scenario scenario) throws Exception {
    List<String> flags =
        List.of("-XX:-CreateCoredumpOnCrash", "-XX:ErrorFile=" + scratch.resolve("crash.log"));
    new TestJvm(flags, Child.class, disk, scenario).withDisk(disk, 16 << 20).run(0);
  }

  record Child(Path data, Path filler) {
    public static void main(String[] args) throws IOException {
      Child child = new Child(Path.of(args[0], "data"), Path.of(args[0], "filler"));
      switch (Scenario.valueOf(args[1])) {
        case READ -> child.read();
        case FILL_SPARSE_DATA_FILE -> child.fillSparse();
        case CREATE -> child.create();
        case OPEN_SPARSE_LOCK_FILE -> child.openSparse(true);
        case OPEN_SPARSE_LOCK_FILE_WITHOUT_RESERVE -> child.openSparse(false);
        case OPEN_READ_ONLY -> child.openReadOnly();
      }
    }

    private void read() {
      try (LmdbEngine engine = LmdbEngine.open(options().build())) {
        putOne(engine);
        fill();
        assertReaders(engine, ALL_SNAPSHOTS);
      }
    }

    /** With the setting {@code write-map}, earlier releases made the file as long as the map. */
    private void fillSparse() throws IOException {
      createStore();
      try (RandomAccessFile file =
          new RandomAccessFile(data.resolve(DataFile.NAME).toFile(), "rw")) {
        file.setLength(1L << 30);
      }
      try (LmdbEngine engine = LmdbEngine.open(options().build())) {
        assertThat(Files.size(data.resolve(DataFile.NAME))).isLessThan(1 << 20);
        Table table = engine.table("filled");
        AtomicInteger count = new AtomicInteger();
        assertFails(
            ErrorCode.NO_SPACE,
            () -> {
              for (; count.get() < 10_000; count.incrementAndGet()) {
                engine.put(table, key(count.get()), value(0, 10_000), Durability.BUFFERED);
              }
            });
        assertThat(count.get()).isGreaterThan(500);
        for (int i = 0; i < count.get(); i++) {
          engine.delete(table, key(i), Durability.BUFFERED);
        }
      }
    }

    private void create() throws IOException {
      fill();
      assertFails(ErrorCode.NO_SPACE, () -> LmdbEngine.open(options().build()).close());
      Files.delete(filler);
      createStore();
    }

    /** Earlier releases allocated only the first page of the lock file. */
    private void openSparse(boolean hasReserve) throws IOException {
      createStore();
      try (RandomAccessFile lock =
          new RandomAccessFile(data.resolve(LockFile.NAME).toFile(), "rw")) {
        long length = lock.length();
        lock.setLength(4096);
        lock.setLength(length);
      }
      if (!hasReserve) {
        Files.delete(data.resolve(SpaceReserve.NAME));
      }
      fill();
      try (LmdbEngine engine = LmdbEngine.open(options().build())) {
        if (hasReserve) {
          assertReaders(engine, ALL_SNAPSHOTS);
        } else {
          assertReaders(engine, 45);
          assertFails(ErrorCode.OVERLOADED, () -> assertReaders(engine, ALL_SNAPSHOTS));
        }
      }
    }

    private void openReadOnly() throws IOException {
      createStore();
      Files.delete(data.resolve(LockFile.NAME));
      fill();
      try (LmdbEngine engine = LmdbEngine.open(options().readOnly(true).build())) {
        assertReaders(engine, ALL_SNAPSHOTS);
      }
      assertThat(data.resolve(LockFile.NAME)).doesNotExist();
    }

    private LmdbOptions.Builder options() {
      return LmdbOptions.builder(data);
    }

    private void createStore() {
      try (LmdbEngine engine = LmdbEngine.open(options().build())) {
        putOne(engine);
      }
    }

    private void fill() {
      PrivateDisk.fill(filler, Long.MAX_VALUE);
    }

    private static Table putOne(LmdbEngine engine) {
      Table table = engine.table("t");
      engine.put(table, key(0), value(0, 10), Durability.SYNC);
      return table;
    }

    private static void assertReaders(LmdbEngine engine, int count) {
      Table table = engine.table("t");
      List<Snapshot> snapshots = Stream.generate(engine::snapshot).limit(count).toList();
      for (Snapshot snapshot : snapshots) {
        assertThat(snapshot.get(table, key(0))).isEqualTo(value(0, 10));
        snapshot.close();
      }
    }
  }
}
