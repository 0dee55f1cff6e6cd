package dev.quoin.kv.tck;

import static dev.quoin.kv.tck.Samples.key;
import static dev.quoin.kv.tck.Samples.noise;
import static dev.quoin.kv.tck.Samples.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests syncing and durability across a clean close. {@link CrashTck} covers crashes. */
abstract class DurabilityTck extends StorageSuite {
  private static final int THREADS = 64;

  DurabilityTck(EngineUnderTest subject) {
    super(subject);
  }

  @Test
  @Tag(DURABILITY)
  void bufferedAndSyncedWritesSurviveACleanClose() {
    for (Durability durability : List.of(Durability.BUFFERED, Durability.SYNC)) {
      for (int i = 0; i < 20; i++) {
        engine.put(table, Bytes.utf8(durability + "-" + i), value(i), durability);
        engine.put(table, Bytes.utf8(durability + "-gone-" + i), value(i), durability);
        engine.delete(table, Bytes.utf8(durability + "-gone-" + i), durability);
      }
    }
    reopen();
    for (Durability durability : List.of(Durability.BUFFERED, Durability.SYNC)) {
      for (int i = 0; i < 20; i++) {
        assertThat(engine.get(table, Bytes.utf8(durability + "-" + i))).isEqualTo(value(i));
        assertThat(engine.get(table, Bytes.utf8(durability + "-gone-" + i))).isNull();
      }
    }
  }

  @Test
  void batchesWrittenWithoutDurabilityAreAllOrNothingAfterAReopen() {
    Table other = engine.table("other");
    for (int i = 0; i < 50; i++) {
      try (WriteBatch batch = engine.newBatch()) {
        batch.put(table, key(i), value(i));
        batch.put(other, key(i), value(i));
        engine.write(batch, Durability.NONE);
      }
    }
    reopen();
    List<Samples.Pair> recovered = Samples.pairs(engine, table);
    assertThat(Samples.pairs(engine, engine.table("other"))).isEqualTo(recovered);
    assertThat(recovered)
        .allSatisfy(pair ->
            assertThat(pair.value().toUtf8())
                .endsWith("-" + Integer.parseInt(pair.key().toUtf8().substring(4))));
  }

  @Test
  @Tag(DURABILITY)
  void syncPersistsEarlierWritesThatRequestedNoDurability() {
    for (int i = 0; i < 100; i++) {
      engine.put(table, key(i), value(i), Durability.NONE);
    }
    engine.delete(table, key(50), Durability.NONE);
    engine.sync();
    reopen();
    assertThat(Samples.pairs(engine, table)).hasSize(99);
    assertThat(engine.get(table, key(50))).isNull();
    assertThat(engine.get(table, key(99))).isEqualTo(value(99));
  }

  @Test
  @Tag(DURABILITY)
  void theLastWriteOfAKeyWinsAfterReopenWhenDurabilitiesDiffer() {
    engine.put(table, key(1), value(1), Durability.NONE);
    engine.put(table, key(1), value(2), Durability.BUFFERED);
    engine.put(table, key(2), value(1), Durability.NONE);
    engine.delete(table, key(2), Durability.BUFFERED);
    engine.put(table, key(3), value(1), Durability.BUFFERED);
    engine.put(table, key(3), value(2), Durability.SYNC);
    engine.put(table, key(4), value(1), Durability.SYNC);
    engine.delete(table, key(4), Durability.BUFFERED);
    reopen();
    assertThat(engine.get(table, key(1))).isEqualTo(value(2));
    assertThat(engine.get(table, key(2))).isNull();
    assertThat(engine.get(table, key(3))).isEqualTo(value(2));
    assertThat(engine.get(table, key(4))).isNull();
  }

  @Test
  void syncWithoutPendingWritesSucceeds() {
    engine.sync();
    engine.sync();
    put(1);
    engine.sync();
    engine.sync();
    assertThat(engine.get(table, key(1))).isEqualTo(value(1));
  }

  @Test
  @Tag(DURABILITY)
  void engineHoldsTheSameEntriesAfterEveryReopen() {
    for (int round = 0; round < 6; round++) {
      for (int i = 0; i < 100; i++) {
        put(key(i * 7 % 100 + round * 10), noise(round, 200));
      }
      delete(key(round));
      List<Samples.Pair> before = Samples.pairs(engine, table);
      reopen();
      assertThat(Samples.pairs(engine, table))
          .as("first reopen, round %s", round)
          .isEqualTo(before);
      reopen();
      assertThat(Samples.pairs(engine, table))
          .as("second reopen, round %s", round)
          .isEqualTo(before);
    }
  }

  @Test
  void anEngineThatWasNeverWrittenReopens() {
    engine.dropTable(table);
    engine.close();
    engine = open(home());
    assertThat(engine.tableNames()).isEmpty();
    reopen();
    assertThat(Samples.pairs(engine, table)).isEmpty();
  }

  @Test
  @Tag(DURABILITY)
  void manySmallWritesSurviveAReopen() {
    for (int i = 0; i < 1000; i++) {
      put(key(i), noise(i, 1000));
    }
    for (int i = 0; i < 1000; i += 2) {
      put(key(i), noise(-i, 500));
    }
    reopen();
    assertThat(Samples.keys(engine, table, ScanRange.all())).hasSize(1000);
    for (int i = 0; i < 1000; i++) {
      assertThat(engine.get(table, key(i)))
          .as("key %s", i)
          .isEqualTo(i % 2 == 0 ? noise(-i, 500) : noise(i, 1000));
    }
  }

  @Test
  @Tag(DURABILITY)
  void syncedWritesOfManyThreadsSurviveAReopen() {
    syncFromManyThreads(4);
    reopen();
    assertThat(Samples.keys(engine, table, ScanRange.all())).hasSize(THREADS * 4);
  }

  @Test
  @Tag(DURABILITY)
  void engineNeedsFewerDiskSyncsThanWritesWhenSyncedWritesAreConcurrent() {
    put(1);
    long before = events.syncs();
    engine.sync();
    assumeTrue(events.syncs() > before, "the engine does not report syncs to its listener");
    before = events.syncs();
    events.slowDownSyncs();
    syncFromManyThreads(8);
    // The size of a group commit depends on the device, so only require some grouping.
    assertThat(events.syncs() - before)
        .as("syncs for %s SYNC writes from %s threads", THREADS * 8, THREADS)
        .isLessThan(THREADS * 8 * 9 / 10);
  }

  @Test
  @Tag(DURABILITY)
  void aFailedSyncIsReportedOnceAndFailsLaterWrites() throws Exception {
    FaultyFiles files = new FaultyFiles(Platform.system().files());
    EngineEvents reported = new EngineEvents();
    Path directory = scratch.resolve("failing");
    StorageEngine failing = subject.open(directory, Platform.system().withFiles(files), reported);
    Table failingTable = failing.table("t");
    failing.put(failingTable, key(1), value(1), Durability.SYNC);
    long syncs = files.count(FileOperation.SYNC);
    files.fail(FileOperation.SYNC);
    KvException first =
        failureOf(() -> failing.put(failingTable, key(2), value(2), Durability.SYNC));
    files.heal();
    if (first == null) {
      failing.close();
      assertThat(files.count(FileOperation.SYNC))
          .as("the engine ignored a failed sync")
          .isEqualTo(syncs);
      abort("the engine bypasses the platform's file I/O, so no failure can be injected");
      return;
    }
    assertThat(first.code()).isEqualTo(ErrorCode.IO_ERROR);
    for (Durability durability : List.of(Durability.BUFFERED, Durability.SYNC)) {
      assertThat(failureOf(() -> failing.put(failingTable, key(3), value(3), durability)))
          .as("%s", durability)
          .isNotNull();
    }
    // If background work hit the failure first, its thread may not have reached the listener yet.
    Awaits.until(
        "the failure to be reported",
        () -> reported.failures().stream().anyMatch(failure -> failure.startsWith("device")));
    assertThat(reported.failures().stream().filter(failure -> failure.startsWith("device")))
        .containsExactly("device failed: " + directory);
    closeQuietly(failing);
    try (StorageEngine again = subject.open(directory, events)) {
      Table table = again.table("t");
      assertThat(again.get(table, key(1))).isEqualTo(value(1));
      // Background work may hit the failure first, in which case the write is rejected.
      assertThat(again.get(table, key(2)) != null && first.outcome() == Outcome.NOT_APPLIED)
          .as("a write reported as NOT_APPLIED was applied: %s", first)
          .isFalse();
      again.put(table, key(3), value(3), Durability.SYNC);
    }
  }

  /** Closes a failed engine, whose final sync may fail with IN_DOUBT. */
  private static void closeQuietly(StorageEngine failing) {
    try {
      failing.close();
    } catch (KvException e) {
      assertThat(e.outcome()).as("outcome of close: %s", e).isEqualTo(Outcome.IN_DOUBT);
    }
  }

  private static @Nullable KvException failureOf(Runnable call) {
    try {
      call.run();
      return null;
    } catch (KvException e) {
      return e;
    }
  }

  private void syncFromManyThreads(int writes) {
    CountDownLatch start = new CountDownLatch(1);
    Workers workers = new Workers();
    for (int t = 0; t < THREADS; t++) {
      int thread = t;
      workers.start(() -> {
        start.await();
        for (int i = 0; i < writes; i++) {
          int number = thread * writes + i;
          engine.put(table, key(number), value(number), Durability.SYNC);
        }
      });
    }
    start.countDown();
    workers.join();
  }
}
