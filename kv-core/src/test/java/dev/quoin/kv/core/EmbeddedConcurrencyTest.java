package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.internal.watch.WatchToken;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.internal.EngineDecorator;
import dev.quoin.kv.tck.internal.Failures;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class EmbeddedConcurrencyTest {
  private static final int THREADS = 6;

  @TempDir Path directory;

  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterEach
  void stop() {
    threads.shutdownNow();
  }

  private <T> List<T> runConcurrently(Callable<T> task) throws Exception {
    List<Future<T>> futures = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      futures.add(threads.submit(task));
    }
    List<T> results = new ArrayList<>();
    for (Future<T> future : futures) {
      results.add(future.get());
    }
    return results;
  }

  private static long number(Entry entry) {
    return Long.parseLong(entry.value().toUtf8());
  }

  @Test
  void compareAndSetLosesNoIncrementAmidConcurrentPutsAndBatches() throws Exception {
    try (EmbeddedKv kv = EmbeddedKv.open(Stores.engine(directory.resolve("e")))) {
      Keyspace keyspace = kv.keyspace("k");
      Bytes counter = utf8("counter");
      keyspace.put(counter, utf8("0"));
      runConcurrently(() -> {
        int done = 0;
        while (done < 200) {
          Entry now = keyspace.get(counter).orElseThrow();
          Bytes next = utf8(Long.toString(number(now) + 1));
          done += keyspace.compareAndSet(counter, now.version(), next).isPresent() ? 1 : 0;
          // Contend for other key locks too, with single puts and overlapping batches.
          keyspace.put(utf8("x" + done), next);
          keyspace.batch(
              Batch.builder().put(utf8("x" + done), next).put(utf8("y" + done), next).build());
        }
        return done;
      });
      assertThat(number(keyspace.get(counter).orElseThrow())).isEqualTo(200L * THREADS);
    }
  }

  @Test
  void concurrentPutIfAbsentHasExactlyOneWinner() throws Exception {
    try (EmbeddedKv kv = EmbeddedKv.open(Stores.engine(directory.resolve("e")))) {
      Keyspace keyspace = kv.keyspace("k");
      for (int round = 0; round < 100; round++) {
        Bytes key = utf8("k" + round);
        List<Boolean> won =
            runConcurrently(() -> keyspace.putIfAbsent(key, utf8("mine")).isPresent());
        assertThat(won.stream().filter(b -> b)).hasSize(1);
      }
    }
  }

  @Test
  void concurrentFirstWritesCreateTheKeyspaceOnce() throws Exception {
    StorageEngine engine = Stores.engine(directory.resolve("e"));
    try (EmbeddedKv kv = EmbeddedKv.open(engine)) {
      AtomicInteger number = new AtomicInteger();
      runConcurrently(() -> kv.keyspace("new").put(utf8("" + number.incrementAndGet()), utf8("1")));
      assertThat(kv.keyspace("new").count(KeyRange.all())).isEqualTo(THREADS);
      assertThat(engine.tableNames()).containsExactly("d1", "meta");
    }
  }

  @Test
  void readsNeverSeeAKeysVersionDecreaseDuringConcurrentPuts() throws Exception {
    try (EmbeddedKv kv = EmbeddedKv.open(Stores.engine(directory.resolve("e")))) {
      Keyspace keyspace = kv.keyspace("k");
      keyspace.put(utf8("a"), utf8("0"));
      runConcurrently(() -> {
        Version seen = new Version(0, 0);
        for (int i = 0; i < 2000; i++) {
          if (i % 3 == 0) {
            keyspace.put(utf8("a"), utf8("" + i));
          }
          Version now = keyspace.get(utf8("a")).orElseThrow().version();
          assertThat(now).isGreaterThanOrEqualTo(seen);
          seen = now;
        }
        return seen;
      });
    }
  }

  /** An engine that blocks writes to the table {@code d1} until the test releases them. */
  private static final class BlockingEngine extends EngineDecorator {
    final CountDownLatch reached = new CountDownLatch(1);
    final CountDownLatch release = new CountDownLatch(1);

    BlockingEngine(StorageEngine inner) {
      super(inner);
    }

    @Override
    protected void beforeWrite(@Nullable Table table) {
      if (table != null && table.name().equals("d1")) {
        reached.countDown();
        await(release);
      }
    }
  }

  @Test
  void writeWaitingForAKeyLockFailsOnTimeoutOrInterrupt() throws Exception {
    BlockingEngine engine = new BlockingEngine(Stores.engine(directory.resolve("e")));
    try (EmbeddedKv kv = EmbeddedKv.open(engine)) {
      Keyspace keyspace = kv.keyspace("k");
      Future<Version> first = threads.submit(() -> keyspace.put(utf8("a"), utf8("1")));
      engine.reached.await();
      Keyspace shortTimeout = keyspace.withTimeout(Duration.ofMillis(20));
      assertThatThrownBy(() -> shortTimeout.put(utf8("a"), utf8("2")))
          .extracting(Failures::codeOf)
          .isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
      assertThatThrownBy(() -> shortTimeout.deleteRange(KeyRange.all()))
          .extracting(Failures::codeOf)
          .isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
      assertThatThrownBy(
              () -> shortTimeout.batch(Batch.builder().delete(utf8("a")).delete(utf8("b")).build()))
          .extracting(Failures::codeOf)
          .isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> keyspace.delete(utf8("a")))
          .extracting(Failures::codeOf)
          .isEqualTo(ErrorCode.CANCELLED);
      assertThat(Thread.interrupted()).as("the interrupt is kept").isTrue();
      engine.release.countDown();
      assertThat(first.get()).isNotNull();
      // The failed calls left no lock behind.
      assertThat(shortTimeout.withTimeout(Duration.ofSeconds(10)).deleteRange(KeyRange.all()))
          .isEqualTo(1);
      Thread.currentThread().interrupt();
      keyspace.put(utf8("a"), utf8("an interrupted thread writes"));
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  @Test
  void newWatchOmitsAWriteThatReturnedWhileAnEarlierOneWasInFlight() throws Exception {
    BlockingEngine engine = new BlockingEngine(Stores.engine(directory.resolve("e")));
    try (EmbeddedKv kv = EmbeddedKv.open(engine)) {
      Keyspace watched = kv.keyspace("watched");
      watched.watch(KeyRange.all()).close();
      Future<Version> slow = threads.submit(() -> kv.keyspace("k").put(utf8("a"), utf8("1")));
      engine.reached.await();
      watched.put(utf8("before"), utf8("1"));

      Future<Response.Changes> start =
          new EmbeddedWatches(kv.store())
              .ask(new Request.Watch("watched", KeyRange.all(), Bytes.EMPTY, false, 0));
      engine.release.countDown();
      slow.get();

      WatchOptions options = WatchOptions.DEFAULT.from(WatchToken.NOW.after(start.get()).text());
      watched.put(utf8("after"), utf8("2"));
      try (Watch watch = watched.watch(KeyRange.all(), options)) {
        assertThat(watch.iterator().next().key()).isEqualTo(utf8("after"));
      }
    }
  }

  @Test
  void closeUnderLoadRejectsWritesAndKeepsAcknowledgedOnes() throws Exception {
    EmbeddedKv kv = EmbeddedKv.open(Stores.engine(directory.resolve("e")));
    Keyspace keyspace = kv.keyspace("k");
    CountDownLatch writing = new CountDownLatch(THREADS * 100);
    List<Future<Integer>> futures = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      Bytes key = utf8("k" + i);
      futures.add(
          threads.submit(() -> {
            int acknowledged = 0;
            while (true) {
              try {
                Bytes next = utf8("" + (acknowledged + 1));
                keyspace.batch(Batch.builder().put(key, next).put(key, next).build());
                acknowledged++;
                writing.countDown();
              } catch (KvException e) {
                assertThat(e.code()).isEqualTo(ErrorCode.CLOSED);
                return acknowledged;
              }
            }
          }));
    }
    writing.await();
    kv.close();
    List<Integer> acknowledged = new ArrayList<>();
    for (Future<Integer> future : futures) {
      try {
        acknowledged.add(future.get());
      } catch (ExecutionException e) {
        throw new AssertionError(e);
      }
    }
    try (EmbeddedKv reopened = EmbeddedKv.open(Stores.engine(directory.resolve("e")))) {
      for (int i = 0; i < THREADS; i++) {
        long found =
            reopened
                .keyspace("k")
                .get(utf8("k" + i))
                .map(EmbeddedConcurrencyTest::number)
                .orElse(0L);
        assertThat(found).isEqualTo((long) acknowledged.get(i));
      }
    }
  }
}
