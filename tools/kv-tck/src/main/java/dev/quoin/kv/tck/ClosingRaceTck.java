package dev.quoin.kv.tck;

import static dev.quoin.kv.tck.Samples.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests closing an engine while other threads call each of its methods. */
abstract class ClosingRaceTck extends StorageSuite {
  private static final int ROUNDS = 2;

  ClosingRaceTck(EngineUnderTest subject) {
    super(subject);
  }

  @Test
  void callsRacingWithCloseSucceedOrFailWithAClosedError() {
    race(CALLS);
  }

  @Test
  @Tag(DURABILITY)
  void checkpointsRacingWithCloseSucceedOrFailWithAClosedError() {
    race(Stream.concat(CALLS.stream(), Stream.of(CHECKPOINT)).toList());
  }

  private void race(List<NamedCall> calls) {
    for (int round = 0; round < Seeds.rounds(ROUNDS); round++) {
      int number = round;
      AtomicBoolean closed = new AtomicBoolean();
      SplittableRandom seed = new SplittableRandom(number);
      CountDownLatch started = new CountDownLatch(calls.size());
      Workers workers = new Workers();
      for (NamedCall call : calls) {
        SplittableRandom random = seed.split();
        workers.start(() -> repeat(call, number, random, started, closed));
      }
      workers.await(started);
      engine.close();
      closed.set(true);
      workers.join();
      engine = open(home());
      table = engine.table("t");
      assertThat(Samples.pairs(engine, table))
          .allSatisfy(pair -> assertThat(pair.value()).isEqualTo(pair.key()));
    }
  }

  private void repeat(
      NamedCall call,
      int round,
      SplittableRandom random,
      CountDownLatch started,
      AtomicBoolean closed) {
    StorageEngine current = engine;
    Table handle = table;
    for (int iteration = 0; ; iteration++) {
      boolean closedBeforeCall = closed.get();
      try {
        call.action().on(this, current, handle, random.nextInt(500), round * 1_000_000 + iteration);
        assertThat(closedBeforeCall).as("%s succeeded after the engine was closed", call).isFalse();
      } catch (KvException e) {
        if (e.code() != ErrorCode.CLOSED) {
          throw new AssertionError(call + " failed with a code other than CLOSED: " + e, e);
        }
        return;
      }
      if (iteration == 0) {
        started.countDown();
      }
      Workers.pauseBriefly();
    }
  }

  private interface Action {
    void on(ClosingRaceTck suite, StorageEngine engine, Table table, int number, int iteration);
  }

  /** A named call that one thread repeats until it fails with CLOSED. */
  private record NamedCall(String name, Action action) {
    @Override
    public String toString() {
      return name;
    }
  }

  private static final List<NamedCall> CALLS =
      List.of(
          new NamedCall("get", (suite, engine, table, n, iteration) -> engine.get(table, key(n))),
          new NamedCall(
              "put",
              (suite, engine, table, n, iteration) -> put(engine, table, n, Durability.BUFFERED)),
          new NamedCall(
              "put none",
              (suite, engine, table, n, iteration) -> put(engine, table, n, Durability.NONE)),
          new NamedCall(
              "put sync",
              (suite, engine, table, n, iteration) -> put(engine, table, n, Durability.SYNC)),
          new NamedCall(
              "delete",
              (suite, engine, table, n, iteration) ->
                  engine.delete(table, key(n), Durability.BUFFERED)),
          new NamedCall(
              "batch",
              (suite, engine, table, n, iteration) -> {
                try (WriteBatch batch = engine.newBatch()) {
                  for (int i = 0; i < 20; i++) {
                    batch.put(table, key(n + i), key(n + i));
                  }
                  engine.write(batch, Durability.BUFFERED);
                }
              }),
          new NamedCall(
              "scan", (suite, engine, table, n, iteration) -> Samples.pairs(engine, table)),
          new NamedCall(
              "reverse",
              (suite, engine, table, n, iteration) ->
                  Samples.pairs(
                      engine, table, ScanRange.reverse(KeyRange.lessThan(key(n))).withoutValues())),
          new NamedCall(
              "snapshot",
              (suite, engine, table, n, iteration) -> {
                try (Snapshot snapshot = engine.snapshot()) {
                  Bytes before = snapshot.get(table, key(n));
                  Samples.pairs(snapshot, table);
                  assertThat(snapshot.get(table, key(n))).isEqualTo(before);
                }
              }),
          new NamedCall(
              "tables",
              (suite, engine, table, n, iteration) -> {
                Table own = engine.table("own-" + iteration % 3);
                put(engine, own, n, Durability.BUFFERED);
                engine.dropTable(own);
                assertThat(engine.tableNames()).contains("t");
              }),
          new NamedCall("sync", (suite, engine, table, n, iteration) -> engine.sync()),
          new NamedCall("statistics", (suite, engine, table, n, iteration) -> engine.statistics()),
          new NamedCall("compact", (suite, engine, table, n, iteration) -> engine.compact()),
          new NamedCall("verify", (suite, engine, table, n, iteration) -> engine.verify()));

  private static final NamedCall CHECKPOINT =
      new NamedCall(
          "checkpoint",
          (suite, engine, table, n, iteration) ->
              engine.checkpoint(suite.scratch.resolve("checkpoint-" + iteration)));

  private static void put(StorageEngine engine, Table table, int n, Durability durability) {
    engine.put(table, key(n), key(n), durability);
  }
}
