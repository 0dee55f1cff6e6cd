package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.core.ServedStore.delete;
import static dev.quoin.kv.core.ServedStore.put;
import static dev.quoin.kv.core.ServedStore.putIfAbsent;
import static dev.quoin.kv.tck.internal.Failures.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.session.SessionListener;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.tck.internal.EngineDecorator;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.internal.Stores;
import dev.quoin.kv.tck.reference.ManualScheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the deduplication of retried writes by session and sequence number. */
class SessionTest {
  private static final int WINDOW = 1024;

  @TempDir Path directory;

  private StorageEngine engine() {
    return Stores.engine(directory.resolve("e"));
  }

  /** One write of each kind, chosen so that a second execution would change the response. */
  private static List<Request> writeOfEachKind() {
    return List.of(
        putIfAbsent("a", "1"),
        put("b", "2"),
        delete("a"),
        new Request.Batch("k", Batch.builder().put(utf8("c"), utf8("3")).build()),
        putIfAbsent("b", "4"),
        new Request.DeleteRange("k", KeyRange.all()),
        delete("b"));
  }

  @Test
  void retryOfEveryWriteKindReturnsTheFirstResponseEvenAfterRestart() {
    List<Response> first = new ArrayList<>();
    try (ServedStore store = new ServedStore(engine())) {
      store.openSession();
      for (Request request : writeOfEachKind()) {
        first.add(store.executeInSession(first.size() + 1, 0, request));
      }
      assertThat(first.get(5)).isEqualTo(new Response.Removed(2, false));
      assertRetriesReturn(store, first);
      store.execute(put("b", "mine"));
      assertRetriesReturn(store, first);
      assertThat(store.value("b")).isEqualTo("mine");
    }
    try (ServedStore store = new ServedStore(engine())) {
      assertRetriesReturn(store, first);
      assertThat(store.value("b")).isEqualTo("mine");
      assertThat(store.service.sessions()).isEqualTo(1);
    }
  }

  private static void assertRetriesReturn(ServedStore store, List<Response> first) {
    for (int i = first.size() - 1; i >= 0; i--) {
      assertThat(store.executeInSession(i + 1, 0, writeOfEachKind().get(i)))
          .isEqualTo(first.get(i));
    }
  }

  @Test
  void retryOfAWriteWhoseResponseTheClientAcknowledgedFailsWithoutExecuting() {
    try (ServedStore store = new ServedStore(engine())) {
      store.openSession();
      store.executeInSession(1, 0, put("a", "1"));
      store.executeInSession(3, 2, put("a", "3"));
      assertInDoubt(store, 1, ErrorCode.INVALID_ARGUMENT);
      assertInDoubt(store, 2, ErrorCode.INVALID_ARGUMENT);
      assertThat(store.value("a")).isEqualTo("3");
    }
    try (ServedStore store = new ServedStore(engine())) {
      assertInDoubt(store, 1, ErrorCode.INVALID_ARGUMENT);
      assertInDoubt(store, 2, ErrorCode.INVALID_ARGUMENT);
      assertThat(store.value("a")).isEqualTo("3");
    }
  }

  private static void assertInDoubt(ServedStore store, long sequence, ErrorCode code) {
    KvException failed = failureOf(() -> store.executeInSession(sequence, 0, put("a", "again")));
    assertThat(failed.code()).isEqualTo(code);
    assertThat(failed.outcome()).isEqualTo(Outcome.IN_DOUBT);
  }

  @Test
  void writeInAnUnknownSessionIsNotExecutedAndFailsWithAnInDoubtOutcome() {
    try (ServedStore store = new ServedStore(engine())) {
      assertInDoubt(store, 1, ErrorCode.SESSION_EXPIRED);
      assertThat(store.value("a")).isEqualTo("-");
    }
  }

  @Test
  void invalidSessionIdsAndSequenceNumbersAreRejected() {
    try (ServedStore store = new ServedStore(engine())) {
      store.openSession();
      for (long[] numbers : new long[][] {{0, 0}, {-1, -2}, {1, 1}, {1, -1}, {5, 7}}) {
        KvException failed =
            failureOf(() -> store.executeInSession(numbers[0], numbers[1], put("a", "1")));
        assertThat(failed.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
        assertThat(failed.outcome()).isEqualTo(Outcome.NOT_APPLIED);
      }
      KvException failed = failureOf(() -> store.execute(new Request.OpenSession(0)));
      assertThat(failed.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    }
  }

  @Test
  void sessionWithTooManyUnacknowledgedResponsesRejectsWritesUntilOneIsAcknowledged() {
    try (ServedStore store = new ServedStore(engine())) {
      store.openSession();
      for (long sequence = 1; sequence <= WINDOW; sequence++) {
        store.executeInSession(sequence, 0, put("a" + sequence, "1"));
      }
      KvException full = failureOf(() -> store.executeInSession(WINDOW + 1, 0, put("b", "1")));
      assertThat(full.code()).isEqualTo(ErrorCode.OVERLOADED);
      assertThat(full.isRetryable()).isTrue();
      assertThat(store.value("b")).isEqualTo("-");
      store.executeInSession(WINDOW + 1, 1, put("b", "1"));
      assertThat(store.value("b")).isEqualTo("1");
    }
    try (ServedStore store = new ServedStore(engine())) {
      assertThat(store.executeInSession(WINDOW + 1, 1, delete("b")))
          .as("its record replaced the first one")
          .isInstanceOf(Response.Written.class);
      assertInDoubt(store, 1, ErrorCode.INVALID_ARGUMENT);
      assertThat(store.executeInSession(2, 1, delete("a2"))).isInstanceOf(Response.Written.class);
    }
  }

  @Test
  void storedDeduplicationRecordsOfASessionStayBoundedOverManyWrites() {
    StorageEngine engine = engine();
    try (ServedStore store = new ServedStore(engine)) {
      store.openSession();
      for (long sequence = 1; sequence <= 3 * WINDOW; sequence++) {
        store.executeInSession(sequence, sequence - 1, put("a", "" + sequence));
      }
      assertThat(Stores.countRecords(engine, "session")).isEqualTo(WINDOW + 1);
    }
  }

  @Test
  void idleSessionsExpireAndActiveOnesDoNot() {
    FakeClock clock = new FakeClock();
    ManualScheduler scheduler = new ManualScheduler();
    Platform platform = Platform.system().withClock(clock).withScheduler(scheduler);
    List<Long> expired = new ArrayList<>();
    SessionListener listener =
        new SessionListener() {
          @Override
          public void expired(long session) {
            expired.add(session);
          }
        };
    SessionOptions options = SessionOptions.defaults().idle(Duration.ofMinutes(10));
    StorageEngine engine = engine();
    try (ServedStore store = new ServedStore(engine, platform, options, listener)) {
      store.openSession();
      store.executeInSession(1, 0, put("a", "1"));
      store.execute(new Request.OpenSession(99));
      clock.advance(Duration.ofMinutes(6));
      scheduler.runAll();
      assertThat(expired).isEmpty();
      store.executeInSession(2, 1, put("a", "2"));
      clock.advance(Duration.ofMinutes(6));
      scheduler.runAll();
      assertThat(expired).containsExactly(99L);
    }
    assertThat(scheduler.size()).as("tasks still scheduled after close").isZero();
    try (ServedStore store = new ServedStore(engine(), platform, options, listener)) {
      assertThat(store.service.sessions()).isEqualTo(1);
      clock.advance(Duration.ofMinutes(5));
      scheduler.runAll();
      assertThat(expired).as("the time before the restart counts").hasSize(2);
      assertInDoubt(store, 2, ErrorCode.SESSION_EXPIRED);
      store.openSession();
      assertThat(store.executeInSession(2, 0, putIfAbsent("fresh", "1")))
          .as("nothing of the old session is left")
          .isInstanceOf(Response.Written.class);
    }
    try (ServedStore store = new ServedStore(engine(), platform, options, listener)) {
      assertThat(store.service.sessions()).isEqualTo(1);
    }
  }

  /** An engine whose next batch or session write fails, before or after it is applied. */
  private static final class FailingEngine extends EngineDecorator {
    @Nullable KvException nextFailure;
    boolean failsAfterWriting;

    FailingEngine(StorageEngine inner) {
      super(inner);
    }

    private void failIfArmed() {
      KvException failure = nextFailure;
      nextFailure = null;
      if (failure != null) {
        throw failure;
      }
    }

    @Override
    public void write(WriteBatch batch, Durability durability) {
      if (!failsAfterWriting) {
        failIfArmed();
      }
      super.write(batch, durability);
      failIfArmed();
    }

    @Override
    protected void beforeWrite(@Nullable Table table) {
      if (table != null && table.name().equals("session")) {
        failIfArmed();
      }
    }
  }

  @Test
  void retryReexecutesAWriteOnlyIfItWasCertainlyNotApplied() {
    FailingEngine engine = new FailingEngine(engine());
    try (ServedStore store = new ServedStore(engine)) {
      store.openSession();
      store.execute(put("x", "1"));
      engine.nextFailure = KvException.notApplied(ErrorCode.NO_SPACE, "full");
      assertThat(failureOf(() -> store.executeInSession(1, 0, putIfAbsent("a", "1"))).code())
          .isEqualTo(ErrorCode.NO_SPACE);
      assertThat(store.executeInSession(1, 0, putIfAbsent("a", "1")))
          .isInstanceOf(Response.Written.class);
      engine.nextFailure = new KvException(ErrorCode.IO_ERROR, Outcome.IN_DOUBT, "a bad sector");
      engine.failsAfterWriting = true;
      for (int attempt = 0; attempt < 3; attempt++) {
        KvException failed = failureOf(() -> store.executeInSession(2, 0, putIfAbsent("b", "1")));
        assertThat(failed.outcome()).isEqualTo(Outcome.IN_DOUBT);
        assertThat(failed).hasMessage("a bad sector");
      }
    }
    try (ServedStore store = new ServedStore(engine())) {
      assertThat(store.executeInSession(2, 0, putIfAbsent("b", "1")))
          .as("the stored result")
          .isInstanceOf(Response.Written.class);
    }
  }

  @Test
  void sessionWhoseRegistrationFailedRejectsWritesUntilItIsRegisteredAgain() {
    FailingEngine engine = new FailingEngine(engine());
    try (ServedStore store = new ServedStore(engine)) {
      engine.nextFailure = KvException.notApplied(ErrorCode.IO_ERROR, "a bad sector");
      assertThat(failureOf(store::openSession).code()).isEqualTo(ErrorCode.IO_ERROR);
      assertInDoubt(store, 1, ErrorCode.SESSION_EXPIRED);
      store.openSession();
      store.executeInSession(1, 0, put("a", "1"));
    }
  }
}
