package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.HOME;
import static dev.quoin.kv.storage.mmap.EngineFixture.contents;
import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static dev.quoin.kv.storage.mmap.EngineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.storage.mmap.index.IndexFile;
import dev.quoin.kv.storage.mmap.segment.SegmentFiles;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the index file that an open engine saves, and the recovery that starts from it. */
@Tag("extended")
class SavedIndexTest {
  private static final Path INDEX = HOME.resolve(IndexFile.NAME);
  private static final Duration SAVE_TIME = Duration.ofMillis(1_100);

  private final CrashableFiles disk = new CrashableFiles();
  private final FaultyFiles files = new FaultyFiles(disk);
  private final VirtualTime time = new VirtualTime(1);
  private final Map<Bytes, Bytes> model = new TreeMap<>();
  private final List<Object> reports = new ArrayList<>();

  private MmapEngine open(FileStore store) {
    StorageListener listener =
        new StorageListener() {
          @Override
          public void hint(String message) {
            reports.add(message);
          }

          @Override
          public void damaged(String place) {
            reports.add(place);
          }

          @Override
          public void backgroundFailed(Throwable failure) {
            reports.add(failure);
          }
        };
    return MmapEngine.open(
        EngineFixture.options(store, time).syncInterval(Duration.ZERO).listener(listener).build());
  }

  private void put(MmapEngine engine, int from, int to) {
    for (int i = from; i < to; i++) {
      Bytes value = value(model.size() + i, 200);
      engine.put(engine.table("t"), key(i), value, Durability.BUFFERED);
      model.put(key(i), value);
    }
  }

  /** Recovers, checks the contents, and returns the number of reads from segment files. */
  private long recover(CrashableFiles found) {
    AtomicLong reads = new AtomicLong();
    FaultyFiles counting = new FaultyFiles(found);
    counting.probe((operation, file) ->
        reads.addAndGet(operation == FileOperation.READ && SegmentFiles.isSegment(file) ? 1 : 0));
    try (MmapEngine engine = EngineFixture.open(counting)) {
      assertHolds(engine, "t", model);
      return reads.get();
    }
  }

  private static void assertHolds(MmapEngine engine, String name, Map<Bytes, Bytes> expected) {
    Table table = engine.table(name);
    assertThat(contents(engine, table)).isEqualTo(expected);
    expected.forEach((key, value) -> assertThat(engine.get(table, key)).isEqualTo(value));
  }

  /** Checks that recovery scans few segments. It reads the header of every one. */
  private void assertRecoversFromTheIndex() throws IOException {
    long segments = disk.list(HOME).stream().filter(SegmentFiles::isSegment).count();
    CrashableFiles withoutIndex = disk.snapshot();
    withoutIndex.delete(INDEX);
    assertThat(recover(disk.snapshot()) - segments)
        .isLessThan((recover(withoutIndex) - segments) / 3);
  }

  @Test
  void recoveryScansOnlyTheSegmentsWrittenSinceTheLastSave() throws IOException {
    try (MmapEngine engine = open(files)) {
      put(engine, 0, 2_000);
      time.advance(SAVE_TIME);
      put(engine, 1_990, 2_030);
      assertRecoversFromTheIndex();
    }
    assertThat(reports).isEmpty();
  }

  @Test
  void indexOfACleanCloseServesTheNextRecovery() throws IOException {
    try (MmapEngine engine = open(files)) {
      put(engine, 0, 2_000);
    }
    try (MmapEngine engine = open(files)) {
      put(engine, 1_990, 2_030);
      assertRecoversFromTheIndex();
    }
  }

  @Test
  void fullRecoveryIsFollowedByASave() throws IOException {
    try (MmapEngine engine = open(files)) {
      put(engine, 0, 2_000);
    }
    disk.delete(INDEX);
    try (MmapEngine engine = open(files)) {
      time.advance(SAVE_TIME);
      put(engine, 0, 1);
      assertRecoversFromTheIndex();
    }
  }

  @Test
  void savesBecomeRarerAsTheStoreGrows() {
    List<Integer> keysAtSaves = new ArrayList<>();
    files.probe((operation, file) -> {
      if (operation == FileOperation.RENAME && file.equals(INDEX)) {
        keysAtSaves.add(model.size());
      }
    });
    try (MmapEngine engine = open(files)) {
      for (int i = 0; i < 4_000; i += 20) {
        put(engine, i, i + 20);
        time.advance(SAVE_TIME);
      }
      time.advance(Duration.ofMinutes(1));
      assertThat(keysAtSaves).doesNotHaveDuplicates().last().matches(keys -> keys > 3_500);
      assertThat(keysAtSaves.stream().mapToInt(keys -> keys).sum()).isLessThan(16 * 4_000);
    }
  }

  @Test
  void burstOfWritesPostponesTheSaveUntilItEnds() {
    MmapOptions options =
        EngineFixture.options(files, time)
            .segmentBytes(16 << 20)
            .compactInBackground(false)
            .build();
    try (MmapEngine engine = MmapEngine.open(options);
        WriteBatch batch = engine.newBatch()) {
      Table table = engine.table("t");
      for (int second = 0; second < 3; second++) {
        for (int i = 0; i < 260_000; i++) {
          batch.put(table, Bytes.utf8(second + "-" + i), Bytes.EMPTY);
          if (batch.count() == 10_000) {
            engine.write(batch, Durability.BUFFERED);
            batch.clear();
          }
        }
        time.advance(Duration.ofSeconds(1));
      }
      assertThat(disk.exists(INDEX)).isFalse();
      time.advance(SAVE_TIME);
      assertThat(disk.exists(INDEX)).isTrue();
    }
  }

  @Test
  void powerLossRightAfterASaveKeepsTheBufferedWritesThatItReflects() throws IOException {
    MmapEngine engine = open(files);
    put(engine, 0, 500);
    files.probe((operation, file) -> {
      if (operation == FileOperation.CREATE && file.endsWith(IndexFile.NAME + ".new")) {
        files.heal();
        put(engine, 100, 105); // after the snapshot, but before the trees are written
        contents(engine, engine.table("t"));
      }
    });
    time.advance(SAVE_TIME);
    disk.syncDirectory(HOME);
    CrashableFiles found = disk.afterPowerLoss(1);
    assertThatThrownBy(engine::close).isInstanceOf(KvException.class);
    assertThat(found.exists(INDEX)).isTrue();
    recover(found);
  }

  @Test
  void indexSavedAfterASyncSurvivesAPowerLoss() throws IOException {
    for (int seed = 0; seed < 10; seed++) {
      CrashableFiles own = new CrashableFiles();
      MmapEngine engine = open(own);
      put(engine, 0, 500);
      engine.sync(); // appends a watermark, which the save's sync does not cover
      time.advance(SAVE_TIME);
      own.syncDirectory(HOME);
      CrashableFiles found = own.afterPowerLoss(seed);
      assertThatThrownBy(engine::close).isInstanceOf(KvException.class);
      try (MmapEngine recovered = EngineFixture.open(found)) {
        assertHolds(recovered, "t", model);
        assertThat(found.exists(INDEX)).as("recovery used the index").isTrue();
      }
    }
  }

  @Test
  void indexAheadOfTheLogIsNotReportedAsDamage() throws IOException {
    try (MmapEngine engine = open(files)) {
      Table table = engine.table("t");
      CrashableFiles older = null;
      for (int i = 0; i < 3_000; i++) {
        // The trees must read such keys from the log to tell them apart.
        engine.put(
            table, Bytes.utf8(i / 100 + "/customer-orders/" + i), key(i), Durability.BUFFERED);
        older = i == 2_899 ? disk.snapshot() : older;
      }
      time.advance(SAVE_TIME);
      older.replace(INDEX, disk.readAll(INDEX));
      try (MmapEngine recovered = open(older)) {
        assertThat(contents(recovered, recovered.table("t"))).hasSize(2_900);
      }
    }
    assertThat(reports).isEmpty();
  }

  @Test
  void staleIndexThatWouldNotFitInTheHeapIsNotLoaded() throws IOException {
    LongSupplier otherStores = () -> Runtime.getRuntime().maxMemory();
    try (MmapEngine engine = open(files)) {
      put(engine, 0, 300);
      time.advance(SAVE_TIME);
      CrashableFiles found = disk.snapshot();
      ProcessMemory.register(otherStores);
      try (MmapEngine recovered = EngineFixture.open(found)) {
        assertHolds(recovered, "t", model);
        assertThat(found.exists(INDEX)).isFalse();
      } finally {
        ProcessMemory.unregister(otherStores);
      }
    }
  }

  @Test
  void damagedTruncatedOrForeignIndexOnlyMakesRecoverySlower() throws IOException {
    CrashableFiles other = new CrashableFiles();
    try (MmapEngine engine =
        MmapEngine.open(EngineFixture.options(other, new VirtualTime(2)).build())) {
      engine.put(engine.table("t"), key(1), key(1), Durability.BUFFERED);
    }
    try (MmapEngine engine = open(files)) {
      put(engine, 0, 300);
      time.advance(SAVE_TIME);
      put(engine, 290, 310);
      byte[] intact = disk.readAll(INDEX);
      List<byte[]> wrong = new ArrayList<>(List.of(other.readAll(INDEX)));
      for (int at = 0; at < intact.length; at += 2_999) {
        wrong.add(Arrays.copyOf(intact, at));
        wrong.add(intact.clone());
        wrong.getLast()[at] ^= 1;
      }
      for (byte[] content : wrong) {
        CrashableFiles found = disk.snapshot();
        found.replace(INDEX, content);
        recover(found);
      }
    }
  }

  @Test
  void indexThatIsAheadOfTheLogIsDiscarded() throws IOException {
    try (MmapEngine engine = open(files)) {
      put(engine, 0, 300);
      engine.sync();
      CrashableFiles older = disk.snapshot();
      Map<Bytes, Bytes> before = new TreeMap<>(model);
      put(engine, 300, 301);
      time.advance(SAVE_TIME);
      older.replace(INDEX, disk.readAll(INDEX));
      try (MmapEngine recovered = EngineFixture.open(older)) {
        assertHolds(recovered, "t", before);
        assertThat(older.exists(INDEX)).isFalse();
      }
    }
  }

  @Test
  void indexOfAnOpenEngineHasAGenerationThatEarlierReleasesReject() throws IOException {
    try (MmapEngine engine = open(files)) {
      put(engine, 0, 300);
      time.advance(SAVE_TIME);
      // After the block header, the magic number and the format. Manifests count from 1.
      assertThat(ByteBuffer.wrap(disk.readAll(INDEX)).getLong(24)).isNegative();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"WRITE", "SYNC"})
  void failedSaveKeepsThePreviousIndexAndTheEngineWorking(FileOperation failing)
      throws IOException {
    try (MmapEngine engine = open(files)) {
      put(engine, 0, 300);
      time.advance(SAVE_TIME);
      byte[] previous = disk.readAll(INDEX);
      files.probe((operation, file) -> {
        if (operation == failing && file.endsWith(IndexFile.NAME + ".new")) {
          throw new IOException("no room");
        }
      });
      put(engine, 300, 600);
      time.advance(Duration.ofMinutes(1));
      assertThat(reports).singleElement().asString().contains("no room");
      assertThat(disk.readAll(INDEX)).isEqualTo(previous);
      assertThat(disk.exists(HOME.resolve(IndexFile.NAME + ".new"))).isFalse();
      put(engine, 600, 601);
      recover(disk.snapshot());
    }
  }

  @Test
  void indexGivesWayBeforeAWriteIsRejectedForLackOfSpace() {
    AtomicLong capacity = new AtomicLong(1L << 30);
    FileStore small =
        new ForwardingFiles(disk) {
          @Override
          public long usableBytes(Path path) {
            return capacity.get() - disk.usedBytes();
          }
        };
    try (MmapEngine engine = open(small)) {
      put(engine, 0, 2_000);
      time.advance(SAVE_TIME);
      assertThat(disk.exists(INDEX)).isTrue();
      capacity.set(disk.usedBytes());
      put(engine, 2_000, 2_040);
      assertThat(disk.exists(INDEX)).isFalse();
    }
  }

  @Test
  void recoveryFromTheIndexEqualsAFullRecoveryUnderCompactionsDeletesAndDrops() throws IOException {
    Random random = new Random(Seeds.next("saved index"));
    Map<String, Map<Bytes, Bytes>> tables = new HashMap<>();
    CrashableFiles current = disk;
    int resumed = 0;
    int rounds = Seeds.rounds(150);
    for (int round = 0; round < rounds; round++) {
      CrashableFiles killed;
      try (MmapEngine engine = open(current)) {
        for (int steps = random.nextInt(400); steps > 0; steps--) {
          change(engine, tables, random);
        }
        killed = current.snapshot();
      }
      CrashableFiles withIndex = killed.snapshot();
      CrashableFiles withoutIndex = killed.snapshot();
      withoutIndex.delete(INDEX);
      try (MmapEngine quick = EngineFixture.open(withIndex);
          MmapEngine full = EngineFixture.open(withoutIndex)) {
        // Recovery deletes an index that it could not use.
        assertThat(withIndex.exists(INDEX)).isEqualTo(killed.exists(INDEX));
        resumed += withIndex.exists(INDEX) ? 1 : 0;
        tables.forEach((name, expected) -> assertHolds(quick, name, expected));
        assertThat(quick.statistics().entries()).isEqualTo(full.statistics().entries());
        assertThat(quick.statistics().liveBytes()).isEqualTo(full.statistics().liveBytes());
        quick.compact(); // fails if the live bytes of a segment are wrong
      }
      current = random.nextInt(5) == 0 ? current : killed;
    }
    assertThat(resumed).isGreaterThan(rounds / 2);
    assertThat(reports).isEmpty();
  }

  private void change(MmapEngine engine, Map<String, Map<Bytes, Bytes>> tables, Random random) {
    int choice = random.nextInt(300);
    String name = "t" + random.nextInt(3);
    Table table = engine.table(name);
    Map<Bytes, Bytes> expected = tables.computeIfAbsent(name, _ -> new TreeMap<>());
    if (choice == 0) {
      engine.dropTable(table);
      tables.remove(name);
    } else if (choice == 1) {
      engine.compact();
    } else if (choice < 10) {
      assertThat(contents(engine, table)).isEqualTo(expected);
    } else if (choice < 130) {
      time.runNext();
    } else {
      try (WriteBatch batch = engine.newBatch()) {
        for (int count = 1 + random.nextInt(3); count > 0; count--) {
          Bytes key = key(random.nextInt(150));
          if (random.nextInt(4) == 0) {
            batch.delete(table, key);
            expected.remove(key);
          } else {
            expected.put(key, value(random.nextInt(), random.nextInt(300)));
            batch.put(table, key, expected.get(key));
          }
        }
        engine.write(batch, Durability.BUFFERED);
      }
    }
  }
}
