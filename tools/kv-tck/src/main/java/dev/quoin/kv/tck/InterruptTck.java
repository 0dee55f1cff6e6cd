package dev.quoin.kv.tck;

import static dev.quoin.kv.tck.Samples.key;
import static dev.quoin.kv.tck.Samples.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that interrupts neither fail calls nor affect other threads, and stay set. */
@SuppressWarnings("JUnitMethodInvoked") // Some tests repeat another one before they check more.
abstract class InterruptTck extends StorageSuite {
  private static final List<Durability> DURABILITIES = List.of(Durability.values());

  InterruptTck(EngineUnderTest subject) {
    super(subject);
  }

  @AfterEach
  void clearInterruptStatus() {
    Thread.interrupted();
  }

  /** Makes a call with the interrupt status set, and asserts that it is still set afterwards. */
  private static void runInterrupted(String what, Runnable call) {
    Thread.currentThread().interrupt();
    call.run();
    assertThat(Thread.interrupted()).as("interrupt status after " + what).isTrue();
  }

  @Test
  void anInterruptedThreadWritesAndReads() {
    for (int tens = 0; tens < DURABILITIES.size(); tens++) {
      Durability durability = DURABILITIES.get(tens);
      int n = tens * 10;
      runInterrupted("put", () -> engine.put(table, key(n), value(n), durability));
      runInterrupted("put", () -> engine.put(table, key(n + 1), value(1), durability));
      runInterrupted("delete", () -> engine.delete(table, key(n + 1), durability));
      runInterrupted(
          "write",
          () -> {
            try (WriteBatch batch = engine.newBatch()) {
              batch.put(table, key(n + 2), value(n + 2));
              engine.write(batch, durability);
            }
          });
    }
    runInterrupted("sync", engine::sync);
    readInterrupted();
  }

  @Test
  @Tag(DURABILITY)
  void anInterruptedThreadReadsItsWritesAfterAReopen() {
    anInterruptedThreadWritesAndReads();
    reopen();
    readInterrupted();
  }

  private void readInterrupted() {
    for (int n : new int[] {0, 2, 10, 12, 20, 22}) {
      runInterrupted("get", () -> assertThat(engine.get(table, key(n))).isEqualTo(value(n)));
    }
    runInterrupted("scan", () -> assertThat(Samples.pairs(engine, table)).hasSize(6));
    runInterrupted(
        "snapshot",
        () -> {
          try (Snapshot snapshot = engine.snapshot()) {
            assertThat(Samples.pairs(snapshot, table)).hasSize(6);
            assertThat(snapshot.get(table, key(2))).isEqualTo(value(2));
          }
        });
  }

  @Test
  void engineMaintenanceOperationsSucceedOnAnInterruptedThread() {
    putAll(0, 100);
    runInterrupted("table", () -> engine.put(engine.table("u"), key(1), value(1), Durability.SYNC));
    runInterrupted("compact", engine::compact);
    runInterrupted("verify", engine::verify);
    runInterrupted("statistics", () -> assertThat(engine.statistics().entries()).isNotNegative());

    runInterrupted("dropTable", () -> engine.dropTable(engine.table("u")));
    runInterrupted("close", engine::close);
    runInterrupted("open", () -> engine = open(home()));
    table = engine.table("t");
  }

  @Test
  @Tag(DURABILITY)
  void anInterruptedThreadMaintainsAndCopiesTheFiles() {
    engineMaintenanceOperationsSucceedOnAnInterruptedThread();
    assertThat(engine.tableNames()).containsExactly("t");
    assertThat(Samples.pairs(engine, table)).hasSize(100);
    runInterrupted("checkpoint", () -> engine.checkpoint(scratch.resolve("checkpoint")));
    StorageEngine copy = open(scratch.resolve("checkpoint"));
    assertThat(copy.tableNames()).containsExactly("t");
    assertThat(Samples.pairs(copy, copy.table("t"))).hasSize(100);
  }

  @Test
  void engineStaysUsableByOtherThreadsAfterCallsFromAnInterruptedThread() {
    runInterrupted("put", () -> put(1));
    runInterrupted("scan", () -> Samples.pairs(engine, table));
    Workers workers = new Workers();
    workers.start(() -> {
      put(2);
      engine.put(table, key(3), value(3), Durability.SYNC);
      assertThat(engine.get(table, key(1))).isEqualTo(value(1));
      assertThat(Samples.pairs(engine, table)).hasSize(3);
    });
    workers.join();
  }

  /** Writers and readers are interrupted repeatedly, and all their calls must succeed. */
  @Test
  void interruptsDuringCallsLoseNoData() {
    int callsPerThread = 60;
    CountDownLatch begun = new CountDownLatch(4);
    AtomicInteger ended = new AtomicInteger();
    Workers workers = new Workers();
    List<Thread> targets = new ArrayList<>();
    Table own = table;
    for (int group = 0; group < DURABILITIES.size(); group++) {
      Durability durability = DURABILITIES.get(group);
      int base = group * 1000;
      targets.add(
          workers.start(() -> {
            begun.countDown();
            for (int i = 0; i < callsPerThread; i++) {
              engine.put(own, key(base + i), value(base + i), durability);
            }
            ended.incrementAndGet();
          }));
    }
    targets.add(
        workers.start(() -> {
          begun.countDown();
          for (int i = 0; i < callsPerThread; i++) {
            assertThat(engine.get(own, key(9999))).isNull();
            Samples.pairs(engine, own);
          }
          ended.incrementAndGet();
        }));
    workers.await(begun);
    while (ended.get() < 4 && !workers.hasFailed()) {
      targets.forEach(Thread::interrupt);
      Workers.pauseBriefly();
    }
    workers.join();
    engine.sync();
    assertThat(Samples.pairs(engine, table)).hasSize(3 * callsPerThread);
  }

  @Test
  @Tag(DURABILITY)
  void writesOfInterruptedThreadsSurviveAReopen() {
    interruptsDuringCallsLoseNoData();
    assertReopenChangesNothing();
  }
}
