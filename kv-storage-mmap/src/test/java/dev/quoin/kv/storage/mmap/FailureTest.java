package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.contents;
import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static dev.quoin.kv.storage.mmap.EngineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.storage.mmap.index.IndexFile;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import dev.quoin.kv.storage.mmap.segment.SegmentHeader;
import dev.quoin.kv.tck.Workers;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests full disks, failed writes and syncs, interrupts, and the index memory limit. */
class FailureTest {
  @TempDir Path dir;

  private static KvException failureOf(ThrowingCallable call) {
    KvException failure = catchThrowableOfType(KvException.class, call);
    assertThat(failure).as("expected a KvException").isNotNull();
    return failure;
  }

  @Test
  void failedWriteIsNotAppliedAndLaterWritesSucceed() {
    CrashableFiles disk = new CrashableFiles();
    FaultyFiles files = new FaultyFiles(disk);
    MmapEngine engine = EngineFixture.open(files);
    Table table = engine.table("t");
    Map<Bytes, Bytes> model = new TreeMap<>();
    for (int i = 0; i < 30; i++) {
      Bytes key = key(i);
      if (i % 3 == 1) {
        files.failAfter(FileOperation.WRITE, 0);
        KvException failure =
            failureOf(() -> engine.put(table, key, Bytes.EMPTY, Durability.BUFFERED));
        assertThat(failure.code()).isEqualTo(ErrorCode.IO_ERROR);
        assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        files.heal();
      } else {
        model.put(key, value(i, 100));
        engine.put(table, key, model.get(key), Durability.BUFFERED);
      }
    }
    assertThat(contents(engine, table)).isEqualTo(model);
    try (MmapEngine again = EngineFixture.open(disk.afterKill())) {
      assertThat(contents(again, again.table("t"))).isEqualTo(model);
    }
  }

  @Test
  void fullDiskRejectsWritesButServesReadsUntilSpaceIsFreed() {
    FaultyFiles files = new FaultyFiles(new CrashableFiles());
    try (MmapEngine engine = EngineFixture.open(files)) {
      Table table = engine.table("t");
      files.limitSpace(20_000);
      int written = 0;
      KvException failure = null;
      while (failure == null) {
        try {
          engine.put(table, key(written), value(written, 500), Durability.BUFFERED);
          written++;
        } catch (KvException e) {
          failure = e;
        }
      }
      assertThat(failure.code()).isEqualTo(ErrorCode.NO_SPACE);
      assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
      assertThat(contents(engine, table)).hasSize(written);
      files.heal();
      files.limitSpace(Long.MAX_VALUE);
      engine.put(table, key(written), Bytes.EMPTY, Durability.SYNC);
      assertThat(contents(engine, table)).hasSize(written + 1);
    }
  }

  @Test
  void checkpointCopiesFilesWhenHardLinksFail() {
    CrashableFiles disk = new CrashableFiles();
    FaultyFiles files = new FaultyFiles(disk);
    Map<Bytes, Bytes> model = new TreeMap<>();
    Path copy = EngineFixture.HOME.resolveSibling("copy");
    try (MmapEngine engine = EngineFixture.open(files)) {
      Table table = engine.table("t");
      for (int i = 0; i < 100; i++) {
        model.put(key(i), value(i, 20_000));
        engine.put(table, key(i), model.get(key(i)), Durability.BUFFERED);
      }
      files.fail(FileOperation.LINK);
      engine.checkpoint(copy);
      engine.put(table, key(1), Bytes.EMPTY, Durability.BUFFERED);
    }
    MmapOptions options =
        MmapOptions.builder(copy)
            .platform(new VirtualTime(1).platform().withFiles(disk.afterPowerLoss(1)))
            .build();
    try (MmapEngine copied = MmapEngine.open(options)) {
      assertThat(contents(copied, copied.table("t"))).isEqualTo(model);
    }
  }

  @Test
  void failedSyncRejectsAllWritesUntilTheEngineIsReopened() {
    FaultyFiles files = new FaultyFiles(new CrashableFiles());
    MmapEngine engine = EngineFixture.open(files);
    Table table = engine.table("t");
    engine.put(table, key(1), Bytes.EMPTY, Durability.SYNC);
    files.fail(FileOperation.SYNC);
    KvException failure = failureOf(() -> engine.put(table, key(2), Bytes.EMPTY, Durability.SYNC));
    assertThat(failure.outcome()).isEqualTo(Outcome.IN_DOUBT);
    files.heal();
    for (Durability durability : Durability.values()) {
      KvException later = failureOf(() -> engine.put(table, key(3), Bytes.EMPTY, durability));
      assertThat(later.code()).isEqualTo(ErrorCode.IO_ERROR);
      assertThat(later.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }
    assertThat(failureOf(engine::sync).code()).isEqualTo(ErrorCode.IO_ERROR);
    assertThat(engine.get(table, key(1))).isEqualTo(Bytes.EMPTY);
    assertThat(failureOf(engine::close).outcome()).isEqualTo(Outcome.IN_DOUBT);
    try (MmapEngine again = EngineFixture.open(files)) {
      again.put(again.table("t"), key(3), Bytes.EMPTY, Durability.SYNC);
    }
  }

  @Test
  void engineStaysWritableAfterAWriteFailsBeforeItsFirstByte() {
    FaultyFiles files = new FaultyFiles(new CrashableFiles());
    try (MmapEngine engine = EngineFixture.open(files)) {
      Table table = engine.table("t");
      files.fail(FileOperation.WRITE);
      Bytes key = key(1);
      assertThat(failureOf(() -> engine.put(table, key, key, Durability.BUFFERED)).outcome())
          .isEqualTo(Outcome.NOT_APPLIED);
      files.heal();
      engine.put(table, key, key, Durability.BUFFERED);
      assertThat(engine.get(table, key)).isEqualTo(key);
    }
  }

  @Test
  void tornWriteThatCannotBeRolledBackRejectsWritesUntilReopen() {
    CrashableFiles disk = new CrashableFiles();
    FaultyFiles files = new FaultyFiles(disk);
    MmapEngine engine = EngineFixture.open(files);
    Table table = engine.table("t");
    Bytes key = key(1);
    engine.put(table, key, Bytes.EMPTY, Durability.BUFFERED);
    int end = SegmentHeader.BYTES + RecordFormat.align(RecordFormat.HEADER + key.length());
    files.probe((operation, file) -> {
      if (operation == FileOperation.WRITE) {
        try (StorageFile torn = disk.open(file, OpenMode.WRITE)) {
          torn.write(ByteBuffer.wrap(new byte[] {1, 2, 3, 4, 5}), end); // a torn write
        }
        throw new IOException("Input/output error");
      }
    });
    assertThat(failureOf(() -> engine.put(table, key, key, Durability.BUFFERED)).outcome())
        .isEqualTo(Outcome.IN_DOUBT);
    files.probe((operation, file) -> {});
    assertThat(failureOf(() -> engine.put(table, key, key, Durability.BUFFERED)).outcome())
        .isEqualTo(Outcome.NOT_APPLIED);
    assertThat(engine.get(table, key)).isEqualTo(Bytes.EMPTY);
    assertThat(failureOf(engine::close).outcome()).isEqualTo(Outcome.IN_DOUBT);
    try (MmapEngine again = EngineFixture.open(disk.afterKill())) {
      assertThat(again.get(again.table("t"), key)).isEqualTo(Bytes.EMPTY);
      again.put(again.table("t"), key, key, Durability.BUFFERED);
    }
  }

  @Test
  void tableCreationFailsWhenTheManifestCannotBeReplaced() {
    FaultyFiles files = new FaultyFiles(new CrashableFiles());
    try (MmapEngine engine = EngineFixture.open(files)) {
      files.fail(FileOperation.RENAME);
      assertThat(failureOf(() -> engine.table("t")).outcome()).isEqualTo(Outcome.NOT_APPLIED);
      files.heal();
      files.fail(FileOperation.SYNC_DIRECTORY);
      assertThat(failureOf(() -> engine.table("u")).outcome()).isEqualTo(Outcome.IN_DOUBT);
      files.heal();
      assertThat(failureOf(() -> engine.table("v")).code()).isEqualTo(ErrorCode.IO_ERROR);
    } catch (KvException e) {
      assertThat(e.outcome()).as("closing").isEqualTo(Outcome.IN_DOUBT);
    }
    try (MmapEngine again = EngineFixture.open(files)) {
      assertThat(again.tableNames()).doesNotContain("t", "v");
    }
  }

  @Test
  void failedOpenReleasesTheDirectoryLock() {
    FaultyFiles files = new FaultyFiles(new CrashableFiles());
    EngineFixture.open(files).close();
    files.fail(FileOperation.MAP);
    assertThat(failureOf(() -> EngineFixture.open(files)).code()).isEqualTo(ErrorCode.IO_ERROR);
    files.heal();
    EngineFixture.open(files).close();
  }

  @Test
  void engineReopensAfterCloseFailedToWriteTheIndexFile() {
    FaultyFiles files = new FaultyFiles(new CrashableFiles());
    List<String> hints = new ArrayList<>();
    StorageListener listener =
        new StorageListener() {
          @Override
          public void hint(String message) {
            hints.add(message);
          }
        };
    MmapEngine engine = EngineFixture.open(files, listener);
    engine.put(engine.table("t"), key(1), key(2), Durability.BUFFERED);
    files.probe((operation, file) -> {
      if (file.getFileName().toString().startsWith(IndexFile.NAME)) {
        throw new IOException("No space left on device");
      }
    });
    engine.close();
    assertThat(hints).hasSize(1);
    files.probe((operation, file) -> {});
    try (MmapEngine again = EngineFixture.open(files)) {
      assertThat(again.get(again.table("t"), key(1))).isEqualTo(key(2));
    }
  }

  @Test
  void deletingKeysAtTheIndexMemoryLimitMakesRoomForNewOnes() {
    MmapOptions options =
        EngineFixture.options(new CrashableFiles(), new VirtualTime(1))
            .segmentBytes(4 << 20)
            .indexMemoryBytes(1 << 20)
            .build();
    try (MmapEngine engine = MmapEngine.open(options)) {
      Table table = engine.table("t");
      int oldest = 0;
      int next = putUntilRejected(engine, table, 0);
      for (int round = 0; round < 10; round++) {
        int deleted = (next - oldest) / 20;
        for (int i = 0; i < deleted; i++) {
          engine.delete(table, key(oldest++), Durability.BUFFERED);
        }
        int before = next;
        next = putUntilRejected(engine, table, next);
        assertThat(next - before).as("new keys in round %s", round).isGreaterThan(deleted / 4);
      }
    }
  }

  /** Puts consecutive keys, and returns the number of the first that fails with NO_SPACE. */
  private static int putUntilRejected(MmapEngine engine, Table table, int first) {
    for (int i = first; ; i++) {
      try {
        engine.put(table, key(i), Bytes.EMPTY, Durability.BUFFERED);
      } catch (KvException e) {
        assertThat(e.code()).isEqualTo(ErrorCode.NO_SPACE);
        return i;
      }
    }
  }

  @Test
  void indexMemoryLimitRejectsNewKeysButAllowsOverwritesAndDeletes() {
    AtomicLong warnings = new AtomicLong();
    StorageListener listener =
        new StorageListener() {
          @Override
          public void indexMemoryLow(long indexBytes, long limitBytes) {
            warnings.incrementAndGet();
            assertThat(indexBytes).isBetween(limitBytes / 2, limitBytes);
          }
        };
    MmapOptions options =
        EngineFixture.options(new CrashableFiles(), new VirtualTime(1))
            .segmentBytes(4 << 20)
            .indexMemoryBytes(1 << 20)
            .listener(listener)
            .build();
    try (MmapEngine engine = MmapEngine.open(options)) {
      Table table = engine.table("t");
      KvException failure = null;
      int keys = 0;
      while (failure == null) {
        try {
          engine.put(table, key(keys), Bytes.EMPTY, Durability.BUFFERED);
          keys++;
        } catch (KvException e) {
          failure = e;
        }
      }
      assertThat(keys).isGreaterThan(10_000);
      assertThat(warnings).hasPositiveValue();
      assertThat(failure.code()).isEqualTo(ErrorCode.NO_SPACE);
      assertThat(failure)
          .hasMessageContaining("index of " + keys + " keys")
          .hasMessageContaining("per key");
      assertThat(engine.statistics().indexBytes()).isLessThanOrEqualTo((1 << 20) + 4096);
      engine.put(table, key(1), key(1), Durability.BUFFERED);
      engine.delete(table, key(2), Durability.BUFFERED);
      assertThat(contents(engine, table)).hasSize(keys - 1);
    }
  }

  @Test
  void batchLargerThanASegmentIsStoredAndSurvivesAReopen() {
    CrashableFiles disk = new CrashableFiles();
    Map<Bytes, Bytes> model = new TreeMap<>();
    try (MmapEngine engine = EngineFixture.open(disk);
        WriteBatch batch = engine.newBatch()) {
      Table table = engine.table("t");
      for (int round = 0; round < 3; round++) {
        batch.clear();
        for (int i = 0; i < 50; i++) {
          Bytes value = value(i + round, 1000);
          batch.put(table, key(i * 3 + round), value);
          model.put(key(i * 3 + round), value);
        }
        engine.write(batch, Durability.BUFFERED);
        engine.put(table, key(round), Bytes.EMPTY, Durability.BUFFERED);
        model.put(key(round), Bytes.EMPTY);
      }
      assertThat(contents(engine, table)).isEqualTo(model);
      engine.verify();
    }
    try (MmapEngine again = EngineFixture.open(disk.afterKill())) {
      assertThat(contents(again, again.table("t"))).isEqualTo(model);
    }
  }

  @Test
  void concurrentSyncWritesShareFileSyncs() {
    AtomicLong syncs = new AtomicLong();
    StorageListener listener =
        new StorageListener() {
          @Override
          public void synced(long nanos, long writes) {
            syncs.incrementAndGet();
            // On tmpfs, a sync takes no time in which other writers could arrive.
            LockSupport.parkNanos(1_000_000);
          }
        };
    MmapOptions options = MmapOptions.builder(dir).segmentBytes(1 << 20).listener(listener).build();
    int writers = 32;
    int each = 20;
    try (MmapEngine engine = MmapEngine.open(options)) {
      Table table = engine.table("t");
      Workers workers = new Workers();
      for (int w = 0; w < writers; w++) {
        int first = w * each;
        workers.start(() -> {
          for (int i = 0; i < each; i++) {
            engine.put(table, key(first + i), Bytes.EMPTY, Durability.SYNC);
          }
        });
      }
      workers.join();
      assertThat(contents(engine, table)).hasSize(writers * each);
      assertThat(syncs.get()).isBetween(1L, writers * (each / 3L));
    }
  }

  @Test
  void anInterruptedWriterFinishesAndStaysInterrupted() {
    try (MmapEngine engine =
        MmapEngine.open(MmapOptions.builder(dir).segmentBytes(8 << 10).build())) {
      Table table = engine.table("t");
      Workers workers = new Workers();
      workers.start(() -> {
        for (int i = 0; i < 500; i++) {
          Thread.currentThread().interrupt();
          engine.put(table, key(i), value(i, 100), Durability.BUFFERED);
          if (i % 50 == 0) {
            engine.sync();
          }
        }
        assertThat(Thread.currentThread().isInterrupted()).isTrue();
      });
      workers.join();
      assertThat(contents(engine, table)).hasSize(500);
      engine.verify();
    }
  }

  @Test
  void indexMemoryLimitAppliesToMixedBatchesEvenIfOnlyTheirMetadataKeysAreNew() {
    MmapOptions options =
        EngineFixture.options(new CrashableFiles(), new VirtualTime(1))
            .segmentBytes(4 << 20)
            .indexMemoryBytes(256 << 10)
            .build();
    try (MmapEngine engine = MmapEngine.open(options);
        WriteBatch batch = engine.newBatch()) {
      Table data = engine.table("t");
      Table metadata = engine.table("m");
      engine.keepRoomFor(metadata);
      KvException failure =
          failureOf(() -> {
            for (int i = 0; i < 20_000; i++) {
              batch.clear();
              batch.put(data, key(0), Bytes.EMPTY);
              batch.put(metadata, key(i), Bytes.EMPTY);
              engine.write(batch, Durability.BUFFERED);
            }
          });
      assertThat(failure.code()).isEqualTo(ErrorCode.NO_SPACE);
      engine.put(metadata, Bytes.utf8("lease"), Bytes.EMPTY, Durability.BUFFERED);
    }
  }
}
