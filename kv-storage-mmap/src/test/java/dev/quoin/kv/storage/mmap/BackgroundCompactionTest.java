package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.contents;
import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static dev.quoin.kv.storage.mmap.EngineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Background compaction must leave CPUs and threads to the requests. */
@Tag("extended")
class BackgroundCompactionTest implements StorageListener {
  private final MmapEngineFactory factory = new MmapEngineFactory();
  private final VirtualTime time = new VirtualTime(1);
  private final List<StorageEngine> engines = new ArrayList<>();
  private final List<FaultyFiles> disks = new ArrayList<>();
  private final CompletableFuture<Void> inStep = new CompletableFuture<>();
  private int running;
  private int maxRunning;

  @Override
  public void compactionStarted(long bytes) {
    maxRunning = Math.max(maxRunning, ++running);
    inStep.complete(null);
  }

  @Override
  public void compactionEnded(long nanos, long readBytes, long writtenBytes) {
    running--;
  }

  @AfterEach
  void closeEngines() {
    engines.forEach(StorageEngine::close);
  }

  @Test
  void enginesOfOneFactoryShareALimitOnConcurrentCompactions() {
    queueRounds();
    time.runAll();
    assertThat(maxRunning).isEqualTo(CompactionQueue.MAX_ROUNDS);
    assertThat(engines).allMatch(BackgroundCompactionTest::isSorted);
  }

  @Test
  void closingAnEngineReleasesItsCompactionSlot() {
    queueRounds();
    time.runNext();
    assertThat(running).isOne();
    engines.subList(0, engines.size() - 1).forEach(StorageEngine::close);
    time.runAll();
    assertThat(engines).last().matches(BackgroundCompactionTest::isSorted);
  }

  @Test
  void manualCompactionDoesNotStarveQueuedBackgroundCompactionsOfOtherEngines() {
    queueRounds();
    time.run();
    assertThat(running).isEqualTo(CompactionQueue.MAX_ROUNDS);
    engines.subList(0, running).forEach(StorageEngine::compact);
    time.runAll();
    assertThat(engines).allMatch(BackgroundCompactionTest::isSorted);
  }

  @Test
  void failedBackgroundCompactionIsRetriedAndDoesNotBlockOtherEngines() {
    queueRounds();
    disks.subList(0, disks.size() - 1).forEach(disk -> disk.fail(FileOperation.WRITE));
    time.advance(Duration.ofSeconds(10));
    disks.forEach(FaultyFiles::heal);
    assertThat(engines)
        .filteredOn(BackgroundCompactionTest::isSorted)
        .containsExactly(engines.getLast());
    time.runAll();
    assertThat(engines).as("after the retries").allMatch(BackgroundCompactionTest::isSorted);
  }

  @Test
  void stalledSchedulerDoesNotBlockCompactionOfAnEngineWithAnotherScheduler() {
    queueRounds();
    VirtualTime other = new VirtualTime(2);
    StorageEngine engine = open(other, 2_000);
    scan(engine);
    other.runAll();
    assertThat(engine).matches(BackgroundCompactionTest::isSorted);
  }

  @Test
  void engineServesStatisticsAndSchedulesNoExtraTaskWhileCompactionRuns() {
    StorageEngine engine = open(time, 2_000);
    // The engine ignores what a listener throws, so a future collects the failures.
    CompletableFuture<Void> checked =
        inStep.thenRun(() -> {
          scan(engine);
          assertThat(time.waiting()).as("scheduled tasks").isZero();
          assertThat(CompletableFuture.supplyAsync(engine::statistics))
              .succeedsWithin(Duration.ofSeconds(30));
        });
    scan(engine);
    time.runAll();
    assertThat(checked).isCompleted();
  }

  @Test
  void mmapEngineKeepsTheBacklogOfIndexUpdatesBoundedDuringCompaction() {
    StorageEngine engine = open(time, 100_000);
    scan(engine);
    while (time.runNext()) {
      assertThat(engine.statistics().details().get("deltaEntries")).isLessThan(20_000);
    }
    assertThat(engine).matches(BackgroundCompactionTest::isSorted);
  }

  @Test
  void scanOfASnapshotLeavesTheFreeSpaceToWritesAndSortingResumesAfterIt() {
    StorageEngine engine = open(time, 20_000);
    Table table = engine.table("t");
    disks.get(0).limitSpace(engine.statistics().diskBytes());

    try (Snapshot snapshot = engine.snapshot()) {
      contents(snapshot, table);
      time.advance(Duration.ofSeconds(10));
      for (int i = 0; i < 300; i++) {
        engine.put(table, key(20_000 + i), value(i, 1_000), Durability.BUFFERED);
      }
      disks.get(0).heal();
      time.advance(Duration.ofSeconds(10));
      assertThat(isSorted(engine)).isFalse();
    }

    time.runAll();
    assertThat(isSorted(engine)).isTrue();
  }

  private void queueRounds() {
    for (int i = 0; i < CompactionQueue.MAX_ROUNDS + 2; i++) {
      open(time, 2_000);
    }
    engines.forEach(BackgroundCompactionTest::scan);
  }

  /** Opens an engine with about ten unsorted segments. One scan triggers their compaction. */
  private StorageEngine open(VirtualTime scheduler, int entries) {
    FaultyFiles disk = new FaultyFiles(new CrashableFiles());
    disks.add(disk);
    StorageEngine engine =
        factory.open(
            EngineFixture.HOME,
            scheduler.platform().withFiles(disk),
            this,
            Map.of("segment-bytes", Integer.toString(5 * entries)));
    engines.add(engine);
    Table table = engine.table("t");
    for (int i = 0; i < entries; i++) {
      engine.put(table, key(i * 7 % entries), value(i, 8), Durability.BUFFERED);
    }
    scheduler.runAll();
    return engine;
  }

  private static void scan(StorageEngine engine) {
    contents(engine, engine.table("t"));
  }

  private static boolean isSorted(StorageEngine engine) {
    return engine.statistics().details().get("orderedSegments") > 5;
  }
}
