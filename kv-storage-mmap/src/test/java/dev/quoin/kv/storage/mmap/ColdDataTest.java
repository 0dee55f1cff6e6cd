package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static dev.quoin.kv.storage.mmap.EngineFixture.value;
import static dev.quoin.kv.tck.internal.ColdFiles.kibForEach;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.KeyRange;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.ForwardingFile;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.MappedRegion;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageReader;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.internal.ColdFiles;
import dev.quoin.kv.tck.internal.ColdFiles.HugeStore;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Counts what calls read from the disk when the store's files are not in memory. */
@EnabledOnOs(OS.LINUX)
@Tag("extended")
class ColdDataTest {
  private static final int KEYS = 6_000;
  private static final int VALUE_BYTES = 4 << 10;

  @TempDir Path directory;
  private final WatchedFiles files = new WatchedFiles();
  private final List<Long> rounds = new CopyOnWriteArrayList<>();

  private final class WatchedFiles extends ForwardingFiles {
    final AtomicInteger opened = new AtomicInteger();
    final List<MemorySegment> maps = new CopyOnWriteArrayList<>();
    final AtomicLong written = new AtomicLong();
    volatile long evictAtWritten = Long.MAX_VALUE;
    volatile boolean canOpen = true;
    boolean isLikeWindows;

    WatchedFiles() {
      super(Platform.system().files());
    }

    @Override
    public boolean canChangeMappedFiles() {
      return !isLikeWindows;
    }

    @Override
    public StorageFile open(Path path, FileStore.OpenMode mode) throws IOException {
      opened.incrementAndGet();
      if (!canOpen && mode == FileStore.OpenMode.READ) {
        throw new IOException("too many open files");
      }
      return new ForwardingFile(super.open(path, mode)) {
        @Override
        public MappedRegion mapRegion(int size, boolean forWriting) throws IOException {
          MappedRegion region = file.mapRegion(size, forWriting);
          maps.add(MemorySegment.ofBuffer(region.view()));
          return region;
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
          if (written.addAndGet(source.remaining()) > evictAtWritten) {
            evictAtWritten = Long.MAX_VALUE;
            evict();
          }
          file.write(source, position);
        }
      };
    }

    void evict() {
      maps.stream().filter(map -> map.scope().isAlive()).forEach(MemorySegment::unload);
      ColdFiles.evict(directory);
    }
  }

  private MmapEngine open() {
    StorageListener listener =
        new StorageListener() {
          @Override
          public void compactionStarted(long bytes) {
            rounds.add(bytes);
          }
        };
    return MmapEngine.open(
        MmapOptions.builder(directory)
            .segmentBytes(16 << 20)
            .compactInBackground(false)
            .listener(listener)
            .platform(Platform.system().withFiles(files))
            .build());
  }

  /** Returns a permutation of the keys, in which neighbors are far apart. */
  private static int scattered(int i, int keys) {
    return (int) (i * 7_919L % keys);
  }

  private void fill(int keys) {
    try (MmapEngine engine = open()) {
      Table table = engine.table("t");
      for (int i = 0; i < keys; i++) {
        int number = scattered(i, keys);
        engine.put(table, key(number), value(number, VALUE_BYTES), Durability.BUFFERED);
      }
    }
  }

  private MmapEngine openCold() {
    fill(KEYS);
    ColdFiles.evict(directory);
    return open();
  }

  private static void get(StorageReader reader, Table table, int i) {
    int number = i * 37 % KEYS;
    assertThat(reader.get(table, key(number))).isEqualTo(value(number, VALUE_BYTES));
  }

  @Test
  void getReadsOnlyItsOwnPages() {
    try (var _ = HugeStore.open();
        MmapEngine engine = openCold();
        Snapshot snapshot = engine.snapshot()) {
      Table table = engine.table("t");

      assertThat(kibForEach(50, i -> get(engine, table, i))).as("first gets").isLessThan(20);
      assertThat(kibForEach(50, i -> get(snapshot, table, 50 + i))).as("snapshot").isLessThan(20);
      long amongHits =
          kibForEach(
              20,
              i -> {
                for (int hit = 0; hit < 2_000; hit++) {
                  var _ = engine.get(table, key(0));
                }
                get(engine, table, 100 + i);
              });
      assertThat(amongHits).as("among hits").isLessThan(20);
    }
  }

  @Test
  void shortScanOfASortedSegmentReadsNoWindow() {
    try (MmapEngine engine = openCold()) {
      engine.compact();
    }
    ColdFiles.evict(directory);
    try (var _ = HugeStore.open();
        MmapEngine engine = open()) {
      Table table = engine.table("t");
      get(engine, table, 0);

      long kib =
          kibForEach(
              20,
              i -> {
                try (Cursor cursor =
                    engine.scan(table, ScanRange.forward(KeyRange.atLeast(key(290 * i))))) {
                  assertThat(cursor.next()).isTrue();
                  assertThat(cursor.value()).isEqualTo(value(290 * i, VALUE_BYTES));
                }
              });

      assertThat(kib).isLessThan(100);
    }
  }

  @Test
  void scanOfKeysThatHaveSinceBeenOverwrittenReadsNoWindow() {
    try (var _ = HugeStore.open();
        MmapEngine engine = openCold();
        Cursor cursor = engine.scan(engine.table("t"), ScanRange.all().withoutValues())) {
      for (int i = 0; i < 30; i++) {
        engine.put(engine.table("t"), key(i), value(i, 100), Durability.BUFFERED);
      }

      assertThat(kibForEach(30, _ -> assertThat(cursor.next()).isTrue())).isLessThan(20);
    }
  }

  @Test
  void overwriteReadsOnlyTheKeyOfTheOldRecord() {
    int puts = 1_200;
    try (var _ = HugeStore.open();
        MmapEngine engine = openCold()) {
      Table table = engine.table("t");

      long kib =
          kibForEach(
              puts,
              i -> {
                engine.put(table, key(i * 5), value(i, 100), Durability.BUFFERED);
                if (i == puts - 1) {
                  assertThat(engine.statistics().entries()).isEqualTo(KEYS);
                }
              });

      // The whole store has 20 KiB for each put.
      assertThat(kib).isLessThan(12);
    }
  }

  @Test
  void storeThatFitsInMemoryIsWarmedByReadAhead() {
    try (MmapEngine engine = openCold()) {
      assertGetsOpenNoFile(engine);
    }
  }

  @Test
  void getOpensNoFileWhereMissesCannotBeSeen() {
    files.isLikeWindows = true;
    try (var _ = HugeStore.open();
        MmapEngine engine = openCold()) {
      assertGetsOpenNoFile(engine);
    }
  }

  private void assertGetsOpenNoFile(MmapEngine engine) {
    Table table = engine.table("t");
    int before = files.opened.get();
    for (int i = 0; i < KEYS; i++) {
      get(engine, table, i);
    }
    // The engine may prepare its next segment meanwhile.
    assertThat(files.opened.get() - before).isLessThan(10);
  }

  @Test
  void getReadsTheMappingIfTheFileCannotBeOpened() {
    try (var _ = HugeStore.open();
        MmapEngine engine = openCold()) {
      Table table = engine.table("t");
      files.canOpen = false;
      get(engine, table, 1);
      files.canOpen = true;
    }
  }

  @Test
  @Tag("integration")
  void compactionTakesOneRoundIfItsInputStaysInMemory() {
    fill(50_000);
    ColdFiles.evict(directory);
    try (MmapEngine engine = open()) {
      engine.compact();
    }
    assertThat(rounds).hasSize(1);
  }

  @Test
  @Tag("integration")
  void compactionTakesSmallRoundsOnceItsInputIsEvicted() {
    int keys = 50_000;
    fill(keys);
    try (MmapEngine engine = open()) {
      files.evictAtWritten = files.written.get() + (8 << 20);

      long kib = kibForEach(1, _ -> engine.compact());

      assertThat(kib).isLessThan(2L * keys * VALUE_BYTES / 1024);
      assertThat(rounds.subList(1, rounds.size()))
          .isNotEmpty()
          .allMatch(bytes -> bytes < RoundInput.MIN_BYTES * 5 / 4);
      assertThat(EngineFixture.contents(engine, engine.table("t"), ScanRange.all().withoutValues()))
          .hasSize(keys);
    }
  }
}
