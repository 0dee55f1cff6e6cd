package dev.quoin.kv.storage.lmdb;

import static dev.quoin.kv.storage.lmdb.EngineFixture.key;
import static dev.quoin.kv.storage.lmdb.EngineFixture.value;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Closes an engine that is in use. Every call must succeed or fail with CLOSED. */
@Tag("integration")
class LmdbCloseTest {
  private static final int ROUNDS = 50;

  @TempDir Path directory;

  private interface Work {
    void run(LmdbEngine engine, Table table);
  }

  @Test
  void closeDuringConcurrentCallsFailsThemWithAClosedErrorAndNeverCrashes() throws Exception {
    LmdbOptions options =
        LmdbOptions.builder(directory)
            .crashSafety(CrashSafety.PROCESS_END)
            .mapBytes(1 << 20)
            .build();
    for (int round = 0; round < ROUNDS; round++) {
      LmdbEngine engine = LmdbEngine.open(options);
      Table table = engine.table("t");
      CountDownLatch started = new CountDownLatch(4);
      List<Callable<Void>> tasks = new ArrayList<>();
      tasks.add(() -> untilClosed(engine, table, started, LmdbCloseTest::write));
      tasks.add(() -> untilClosed(engine, table, started, (e, t) -> e.get(t, key(1))));
      tasks.add(() -> untilClosed(engine, table, started, LmdbCloseTest::scan));
      tasks.add(() -> untilClosed(engine, table, started, LmdbCloseTest::snapshot));
      tasks.add(() -> {
        started.await();
        engine.close();
        return null;
      });
      EngineFixture.runConcurrently(tasks);
    }
    try (LmdbEngine engine = LmdbEngine.open(options)) {
      engine.verify();
    }
  }

  @Test
  void cursorsAndSnapshotsFailAfterEngineCloseButCanStillBeClosed() {
    LmdbEngine engine = LmdbEngine.open(LmdbOptions.at(directory));
    Table table = engine.table("t");
    for (int i = 0; i < 100; i++) {
      engine.put(table, key(i), value(i, 10), Durability.NONE);
    }
    Snapshot snapshot = engine.snapshot();
    Cursor cursor = engine.scan(table, ScanRange.all());
    Cursor ofSnapshot = snapshot.scan(table, ScanRange.all());
    assertThat(cursor.next()).isTrue();
    engine.close();
    engine.close();
    assertFails(ErrorCode.CLOSED, cursor::next);
    assertFails(ErrorCode.CLOSED, ofSnapshot::next);
    assertFails(ErrorCode.CLOSED, () -> snapshot.get(table, key(1)));
    assertFails(ErrorCode.CLOSED, engine::verify);
    assertFails(ErrorCode.CLOSED, engine::statistics);
    assertFails(ErrorCode.CLOSED, () -> engine.checkpoint(directory.resolve("x")));
    cursor.close();
    ofSnapshot.close();
    snapshot.close();
  }

  private static Void untilClosed(
      LmdbEngine engine, Table table, CountDownLatch started, Work work) {
    try {
      work.run(engine, table);
      started.countDown();
      while (true) {
        work.run(engine, table);
      }
    } catch (KvException e) {
      if (e.code() != ErrorCode.CLOSED) {
        throw e;
      }
      started.countDown();
      return null;
    }
  }

  private static void write(LmdbEngine engine, Table table) {
    int number = (int) (System.nanoTime() & 0xFFF);
    engine.put(table, key(number), value(number, 700), Durability.BUFFERED);
  }

  private static void scan(LmdbEngine engine, Table table) {
    try (Cursor cursor = engine.scan(table, ScanRange.all())) {
      while (cursor.next()) {
        assertThat(cursor.value().length()).isEqualTo(700);
      }
    }
  }

  private static void snapshot(LmdbEngine engine, Table table) {
    try (Snapshot snapshot = engine.snapshot();
        Cursor cursor = snapshot.scan(table, ScanRange.all().withoutValues())) {
      if (cursor.next()) {
        assertThat(snapshot.get(table, cursor.key())).isNotNull();
      }
    }
  }
}
