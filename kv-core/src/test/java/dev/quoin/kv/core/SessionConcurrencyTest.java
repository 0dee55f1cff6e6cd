package dev.quoin.kv.core;

import static dev.quoin.kv.core.ServedStore.put;
import static dev.quoin.kv.core.ServedStore.putIfAbsent;
import static dev.quoin.kv.tck.internal.Failures.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.tck.internal.EngineDecorator;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests concurrent retries of one write, and concurrent writes of one session. */
class SessionConcurrencyTest {
  private static final int WINDOW = 1024;

  @TempDir Path directory;

  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterEach
  void stop() {
    threads.shutdownNow();
  }

  /** An engine that blocks batch writes on request. */
  private static final class BlockingEngine extends EngineDecorator {
    final AtomicInteger batches = new AtomicInteger();
    volatile CountDownLatch gate = new CountDownLatch(0);
    volatile CountDownLatch arrived = new CountDownLatch(0);

    BlockingEngine(StorageEngine inner) {
      super(inner);
    }

    @Override
    public void write(WriteBatch batch, Durability durability) {
      batches.incrementAndGet();
      arrived.countDown();
      try {
        if (!gate.await(20, TimeUnit.SECONDS)) {
          throw new AssertionError("blocked for too long");
        }
      } catch (InterruptedException e) {
        throw new AssertionError("interrupted", e);
      }
      super.write(batch, durability);
    }
  }

  private BlockingEngine engine() {
    return new BlockingEngine(Stores.engine(directory.resolve("e")));
  }

  private static void blockWrites(BlockingEngine engine) {
    engine.arrived = new CountDownLatch(1);
    engine.gate = new CountDownLatch(1);
  }

  @Test
  void retriesOfAWriteStillInFlightWaitForItAndReturnItsResult() throws Exception {
    BlockingEngine engine = engine();
    try (ServedStore store = new ServedStore(engine)) {
      store.openSession();
      store.execute(put("x", "1"));
      blockWrites(engine);
      int before = engine.batches.get();
      List<Future<Response>> attempts = new ArrayList<>();
      attempts.add(threads.submit(() -> store.executeInSession(1, 0, putIfAbsent("a", "1"))));
      assertThat(engine.arrived.await(20, TimeUnit.SECONDS)).isTrue();
      for (int i = 0; i < 4; i++) {
        attempts.add(threads.submit(() -> store.executeInSession(1, 0, putIfAbsent("a", "1"))));
      }
      RequestContext shortDeadline =
          RequestContext.until(System.nanoTime() + 1_000_000)
              .withSession(ServedStore.SESSION, 1, 0);
      KvException late =
          failureOf(() -> store.service.execute(shortDeadline, putIfAbsent("a", "1")));
      assertThat(late.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
      assertThat(late.outcome()).isEqualTo(Outcome.IN_DOUBT);
      assertThat(attempts).noneMatch(Future::isDone);
      engine.gate.countDown();
      Response first = attempts.get(0).get();
      assertThat(first).isInstanceOf(Response.Written.class);
      for (Future<Response> attempt : attempts) {
        assertThat(attempt.get()).isEqualTo(first);
      }
      assertThat(engine.batches.get() - before).isEqualTo(1);
    }
  }

  @Test
  void writeAbandonedByItsClientCountsTowardTheSessionLimitUntilItFinishes() throws Exception {
    BlockingEngine engine = engine();
    Response later;
    try (ServedStore store = new ServedStore(engine)) {
      store.openSession();
      store.execute(put("x", "1"));
      blockWrites(engine);
      Future<Response> first = threads.submit(() -> store.executeInSession(1, 0, put("a", "1")));
      assertThat(engine.arrived.await(20, TimeUnit.SECONDS)).isTrue();
      KvException full =
          failureOf(() -> store.executeInSession(WINDOW + 1, WINDOW, putIfAbsent("b", "1")));
      assertThat(full.code()).isEqualTo(ErrorCode.OVERLOADED);
      engine.gate.countDown();
      first.get();
      later = store.executeInSession(WINDOW + 1, WINDOW, putIfAbsent("b", "1"));
      assertThat(later).isInstanceOf(Response.Written.class);
    }
    try (ServedStore store = new ServedStore(engine())) {
      assertThat(store.executeInSession(WINDOW + 1, WINDOW, putIfAbsent("b", "1")))
          .isEqualTo(later);
    }
  }

  @Test
  void concurrentDuplicatesOfASessionWriteAreAppliedOnce() throws Exception {
    int writes = 1000;
    try (ServedStore store = new ServedStore(engine())) {
      store.openSession();
      List<Future<List<Response>>> writers = new ArrayList<>();
      for (int writer = 0; writer < 4; writer++) {
        writers.add(
            threads.submit(() -> {
              List<Response> responses = new ArrayList<>();
              for (int i = 1; i <= writes; i++) {
                responses.add(store.executeInSession(i, 0, putIfAbsent("k" + i, "1")));
              }
              return responses;
            }));
      }
      List<Response> responses = writers.get(0).get();
      assertThat(responses).hasSize(writes).allMatch(Response.Written.class::isInstance);
      for (Future<List<Response>> writer : writers) {
        assertThat(writer.get()).isEqualTo(responses);
      }
    }
  }

  @Test
  void concurrentOpensOfOneSessionRegisterItOnce() throws Exception {
    try (ServedStore store = new ServedStore(engine())) {
      List<Future<Response>> responses = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        responses.add(
            threads.submit(() -> store.execute(new Request.OpenSession(ServedStore.SESSION))));
      }
      for (Future<Response> response : responses) {
        assertThat(response.get()).isEqualTo(Response.Done.INSTANCE);
      }
      assertThat(store.service.sessions()).isEqualTo(1);
    }
  }
}
