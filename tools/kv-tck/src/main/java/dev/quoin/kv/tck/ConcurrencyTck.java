package dev.quoin.kv.tck;

import static dev.quoin.kv.tck.Samples.key;
import static dev.quoin.kv.tck.Samples.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageReader;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the visibility and atomicity of writes across threads. */
@SuppressWarnings("JUnitMethodInvoked") // Some tests repeat another one before they check more.
abstract class ConcurrencyTck extends StorageSuite {
  private static final int WRITERS = 3;
  private static final int KEYS = 24;
  private static final int ROUNDS = 2;

  ConcurrencyTck(EngineUnderTest subject) {
    super(subject);
  }

  /** Returns the number of writes per thread. */
  private static int writes() {
    return 500 * Seeds.rounds(ROUNDS);
  }

  private static int number(@Nullable Bytes value) {
    if (value == null) {
      return 0;
    }
    String text = value.toUtf8();
    return Integer.parseInt(text.substring(text.lastIndexOf('-') + 1));
  }

  private static Durability durability(int round) {
    return round % 500 == 0
        ? Durability.SYNC
        : round % 3 == 0 ? Durability.NONE : Durability.BUFFERED;
  }

  /** Each key is a counter with one writer. No read may return less than was acknowledged. */
  @Test
  void readsSeeAcknowledgedWritesAndAreMonotonic() {
    int writes = writes();
    AtomicIntegerArray acknowledged = new AtomicIntegerArray(KEYS);
    AtomicInteger writing = new AtomicInteger(WRITERS);
    Workers workers = new Workers();
    for (int w = 0; w < WRITERS; w++) {
      int writer = w;
      workers.start(() -> {
        try {
          for (int i = 1; i <= writes && !workers.hasFailed(); i++) {
            int k = writer + WRITERS * (i % (KEYS / WRITERS));
            engine.put(table, key(k), value(i), durability(i));
            acknowledged.set(k, i);
          }
        } finally {
          writing.decrementAndGet();
        }
      });
    }
    workers.start(() -> assertMonotonic(acknowledged, writing, seen -> readOne(engine, seen)));
    workers.start(() -> assertMonotonic(acknowledged, writing, this::readSnapshot));
    workers.start(() -> assertMonotonic(acknowledged, writing, seen -> readAll(engine, seen)));
    workers.start(() -> {
      while (writing.get() > 0) {
        engine.compact();
      }
    });
    workers.join();
    for (int k = 0; k < KEYS; k++) {
      assertThat(number(engine.get(table, key(k)))).as("key %s", k).isPositive();
    }
  }

  @Test
  @Tag(DURABILITY)
  void concurrentWritesOfEveryDurabilitySurviveAReopen() {
    readsSeeAcknowledgedWritesAndAreMonotonic();
    engine.sync();
    assertReopenChangesNothing();
  }

  private interface Reader {
    void at(int[] seen);
  }

  private static void assertMonotonic(
      AtomicIntegerArray acknowledged, AtomicInteger writing, Reader read) {
    int[] last = new int[KEYS];
    int[] floor = new int[KEYS];
    do {
      for (int k = 0; k < KEYS; k++) {
        floor[k] = Math.max(last[k], acknowledged.get(k));
      }
      int[] seen = floor.clone();
      read.at(seen);
      for (int k = 0; k < KEYS; k++) {
        assertThat(seen[k]).as("key %s", k).isGreaterThanOrEqualTo(floor[k]);
      }
      last = seen;
    } while (writing.get() > 0);
  }

  private void readOne(StorageReader reader, int[] seen) {
    for (int k = 0; k < KEYS; k++) {
      seen[k] = number(reader.get(table, key(k)));
    }
  }

  private void readAll(StorageReader reader, int[] seen) {
    for (Samples.Pair pair : Samples.pairs(reader, table)) {
      seen[number(pair.key())] = number(pair.value());
    }
  }

  private void readSnapshot(int[] seen) {
    try (Snapshot snapshot = engine.snapshot()) {
      readOne(snapshot, seen);
      int[] scanned = new int[KEYS];
      readAll(snapshot, scanned);
      assertThat(seen).as("snapshot gets, compared with a snapshot scan").isEqualTo(scanned);
    }
  }

  /** Each batch raises a counter and deletes the keys that the previous one has put. */
  @Test
  void noKindOfReadGoesBackBeforeABatchThatAnotherHasSeen() {
    assertReadsAgree(
        writes(),
        number ->
            writeInBatch(batch -> {
              batch.put(table, key(0), value(number));
              for (int k = 1; k <= KEYS; k++) {
                batch.delete(table, key((number - 1) % 2 * KEYS + k));
                batch.put(table, key(number % 2 * KEYS + k), value(number));
              }
            }),
        (value, seen) -> number(value));
  }

  /**
   * Odd writes put their number and even ones delete it, so an absent key follows the last put
   * seen.
   */
  @Test
  void noKindOfReadGoesBackBeforeAPutOrDeleteThatAnotherHasSeen() {
    assertReadsAgree(
        10 * writes(),
        number -> {
          if (number % 2 == 1) {
            engine.put(table, key(0), value(number), Durability.BUFFERED);
          } else {
            delete(key(0));
          }
        },
        (value, seen) -> value == null ? seen + seen % 2 : number(value));
  }

  /**
   * Polls key 0 with one kind of read until it changes, and then reads it at once with another.
   *
   * @param progress returns the number of the write that a value shows, given the last one seen
   */
  private void assertReadsAgree(
      int writes, IntConsumer write, BiFunction<@Nullable Bytes, Integer, Integer> progress) {
    Bytes key = key(0);
    AtomicInteger written = new AtomicInteger();
    AtomicInteger checked = new AtomicInteger();
    Workers workers = new Workers();
    workers.start(() -> {
      ReadKind[] kinds = ReadKind.values();
      for (int number = 1; number <= writes && !workers.hasFailed(); number++) {
        ReadKind first = kinds[number / 2 % kinds.length];
        ReadKind second = kinds[number / 2 / kinds.length % kinds.length];
        for (int polls = 1;
            written.get() < number
                && progress.apply(read(first, key), number - 1) < number
                && !workers.hasFailed();
            polls++) {
          if (polls % 200 == 0) {
            Workers.pauseBriefly();
          }
        }
        assertThat(progress.apply(read(second, key), number - 1))
            .as("the write that %s sees after %s", second, first)
            .isEqualTo(number);
        checked.set(number);
      }
    });
    workers.start(() -> {
      for (int number = 1; number <= writes && !workers.hasFailed(); number++) {
        write.accept(number);
        written.set(number);
        awaitValue(checked, number, workers);
      }
    });
    workers.join();
  }

  private enum ReadKind {
    GET,
    SEVERAL_GETS,
    CURSOR,
    SNAPSHOT
  }

  private @Nullable Bytes read(ReadKind kind, Bytes key) {
    return switch (kind) {
      case GET -> engine.get(table, key);
      case SEVERAL_GETS ->
          engine
              .readConsistently(
                  state -> Arrays.asList(state.get(table, key), state.get(table, key(1))))
              .get(0);
      case CURSOR -> {
        try (Cursor cursor = engine.scan(table, ScanRange.all())) {
          yield cursor.next() ? cursor.value() : null;
        }
      }
      case SNAPSHOT -> {
        try (Snapshot snapshot = engine.snapshot()) {
          yield snapshot.get(table, key);
        }
      }
    };
  }

  @Test
  void aCompletedWriteIsVisibleToOtherThreads() {
    int rounds = writes();
    AtomicInteger written = new AtomicInteger();
    AtomicInteger checked = new AtomicInteger();
    Workers workers = new Workers();
    workers.start(() -> {
      for (int round = 1; round <= rounds; round++) {
        awaitValue(written, round, workers);
        assertThat(engine.get(table, key(round % 5))).as("overwritten key").isEqualTo(value(round));
        assertThat(engine.get(table, key(100 + round))).as("new key").isEqualTo(value(round));
        assertThat(engine.get(table, key(100 + round - 1))).as("deleted key").isNull();
        if (round % 20 == 0) {
          assertThat(Samples.keys(engine, table, KeyRange.atLeast(key(100))))
              .containsExactly(key(100 + round));
        }
        checked.set(round);
      }
    });
    for (int round = 1; round <= rounds && !workers.hasFailed(); round++) {
      engine.put(table, key(round % 5), value(round), durability(round));
      engine.put(table, key(100 + round), value(round), Durability.BUFFERED);
      engine.delete(table, key(100 + round - 1), Durability.NONE);
      written.set(round);
      awaitValue(checked, round, workers);
    }
    workers.join();
  }

  /** Spins for low latency, and parks occasionally in case the other thread needs this CPU. */
  private static void awaitValue(AtomicInteger counter, int value, Workers workers) {
    for (int read = 1; counter.get() < value && !workers.hasFailed(); read++) {
      if (read % 1000 == 0) {
        LockSupport.parkNanos(1);
      } else {
        Thread.onSpinWait();
      }
    }
  }

  /** Several threads write the same keys. Each key must end with some thread's last write. */
  @Test
  void keyWrittenConcurrentlyEndsWithTheLastValueOfOneOfTheWriters() {
    int writes = writes() / 4;
    Workers workers = new Workers();
    for (int w = 0; w < 4; w++) {
      int writer = w;
      workers.start(() -> {
        for (int i = 0; i < writes; i++) {
          for (int k = 0; k < 4; k++) {
            Bytes value = Bytes.utf8("by-" + writer + "-" + i);
            engine.put(table, key(k), value, Durability.BUFFERED);
          }
        }
      });
    }
    workers.join();
    List<Samples.Pair> finalEntries = Samples.pairs(engine, table);
    assertThat(finalEntries).hasSize(4);
    assertThat(finalEntries)
        .allSatisfy(pair -> assertThat(number(pair.value())).isEqualTo(writes - 1));
  }

  @Test
  @Tag(DURABILITY)
  void theWinnerOfConcurrentWritesSurvivesAReopen() {
    keyWrittenConcurrentlyEndsWithTheLastValueOfOneOfTheWriters();
    assertReopenChangesNothing();
  }

  private List<Samples.Pair> readBoth(StorageReader state, Table other) {
    List<Samples.Pair> both = new ArrayList<>();
    for (int k = 0; k < 10; k++) {
      Bytes value = state.get(other, key(k));
      assertThat(value).isNotNull();
      both.add(new Samples.Pair(key(k), value));
    }
    both.addAll(Samples.pairs(state, table));
    both.addAll(Samples.pairs(state, other));
    return both;
  }

  /** Every batch sets all keys of two tables to one number, so no read may see two numbers. */
  @Test
  void aBatchBecomesVisibleAtomically() {
    int writes = writes() / 2;
    Table other = engine.table("other");
    AtomicInteger numbers = new AtomicInteger();
    AtomicInteger writing = new AtomicInteger(2);
    writeNumber(other, 0);
    Workers workers = new Workers();
    for (int w = 0; w < 2; w++) {
      workers.start(() -> {
        try {
          for (int i = 0; i < writes && !workers.hasFailed(); i++) {
            writeNumber(other, numbers.incrementAndGet());
          }
        } finally {
          writing.decrementAndGet();
        }
      });
    }
    workers.start(() -> {
      do {
        assertOneNumber(Samples.pairs(engine, table));
        assertOneNumber(Samples.pairs(engine, other, ScanRange.reverse(KeyRange.all())));
        assertOneNumber(engine.readConsistently(state -> readBoth(state, other)));
      } while (writing.get() > 0);
    });
    workers.start(() -> {
      do {
        try (Snapshot snapshot = engine.snapshot()) {
          assertOneNumber(readBoth(snapshot, other));
        }
      } while (writing.get() > 0);
    });
    workers.start(() -> {
      while (writing.get() > 0) {
        engine.compact();
      }
    });
    workers.join();
    assertOneNumber(Samples.pairs(engine, table));
    assertThat(Samples.pairs(engine, other)).isEqualTo(Samples.pairs(engine, table));
  }

  @Test
  @Tag(DURABILITY)
  void concurrentBatchesSurviveAReopen() {
    aBatchBecomesVisibleAtomically();
    assertReopenChangesNothing();
  }

  private void writeNumber(Table other, int number) {
    try (WriteBatch batch = engine.newBatch()) {
      for (int k = 0; k < 10; k++) {
        batch.put(table, key(k), value(number));
        batch.put(other, key(k), value(number));
      }
      engine.write(batch, Durability.BUFFERED);
    }
  }

  private static void assertOneNumber(List<Samples.Pair> pairs) {
    assertThat(pairs.stream().map(Samples.Pair::value).distinct())
        .as("distinct values in one consistent read")
        .hasSize(1);
  }

  /** Half of the keys never change; the others are put and deleted during compactions. */
  @Test
  void scansAreOrderedAndCompleteDuringWritesAndCompaction() {
    int writes = writes();
    writeInBatch(batch -> {
      for (int k = 0; k < 600; k += 2) {
        batch.put(table, key(k), value(k));
      }
    });
    AtomicInteger writing = new AtomicInteger(2);
    Workers workers = new Workers();
    for (int w = 0; w < 2; w++) {
      SplittableRandom random = new SplittableRandom(w);
      workers.start(() -> {
        try {
          for (int i = 0; i < writes && !workers.hasFailed(); i++) {
            int k = random.nextInt(300) * 2 + 1;
            if (random.nextBoolean()) {
              put(k);
            } else {
              delete(key(k));
            }
          }
        } finally {
          writing.decrementAndGet();
        }
      });
    }
    for (boolean reverse : new boolean[] {false, true}) {
      workers.start(() -> {
        do {
          assertOrderedAndComplete(new ScanRange(KeyRange.all(), reverse, false));
        } while (writing.get() > 0);
      });
    }
    workers.start(() -> {
      while (writing.get() > 0) {
        engine.compact();
      }
    });
    workers.join();
  }

  @Test
  @Tag(DURABILITY)
  void writesDuringCompactionSurviveAReopen() {
    scansAreOrderedAndCompleteDuringWritesAndCompaction();
    assertReopenChangesNothing();
  }

  private void assertOrderedAndComplete(ScanRange range) {
    int stable = 0;
    Bytes before = null;
    try (Cursor cursor = engine.scan(table, range)) {
      while (cursor.next()) {
        Bytes key = cursor.key();
        if (before != null) {
          assertThat(range.reverse() ? before.compareTo(key) : key.compareTo(before))
              .as("order of key %s, which followed %s", key, before)
              .isPositive();
        }
        before = key;
        assertThat(cursor.value()).isEqualTo(value(number(key)));
        stable += number(key) % 2 == 0 ? 1 : 0;
      }
    }
    assertThat(stable).as("number of unmodified keys that the scan returned").isEqualTo(300);
  }
}
