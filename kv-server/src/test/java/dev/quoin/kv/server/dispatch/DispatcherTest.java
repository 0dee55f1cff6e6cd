package dev.quoin.kv.server.dispatch;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.server.access.ForwardingResponder;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.reference.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class DispatcherTest {
  private static final Request GET = new Request.Get("k", utf8("a"), ReadOptions.DEFAULT);
  private static final Request PUT = new Request.Put("k", utf8("a"), utf8("1"), PutOptions.ALWAYS);

  private final FakeService service = new FakeService();
  private final FakeClock clock = new FakeClock();
  private final ManualScheduler scheduler = new ManualScheduler();
  private final List<String> events = new CopyOnWriteArrayList<>();
  private @Nullable Dispatcher dispatcher;

  private final DispatchListener listener =
      new DispatchListener() {
        @Override
        public void ended(
            RequestKind kind, @Nullable ErrorCode failure, long queuedNanos, long nanos) {
          events.add(kind.label() + " ended " + (failure == null ? "OK" : failure));
        }

        @Override
        public void refused(RequestKind kind, ErrorCode why, long nanos) {
          events.add(kind.label() + " refused " + why);
        }

        @Override
        public void defect(RequestKind kind, Throwable defect) {
          events.add(kind.label() + " defect " + defect.getMessage());
        }
      };

  @AfterEach
  void close() {
    service.resume();
    if (dispatcher != null) {
      dispatcher.close(Duration.ofSeconds(20));
    }
  }

  @Test
  void requestWhoseKeysOutweighTheWholeLimitIsStillAdmittedButOnlyOneAtATime() {
    DispatchOptions options =
        new DispatchOptions(
            "pool", 2, 8, Duration.ofSeconds(1), Duration.ofSeconds(1), 1, 8, false, 8, 1 << 20);
    Request getAll =
        new Request.GetAll("k", Collections.nCopies(20_000, utf8("a")), ReadOptions.DEFAULT);
    Dispatcher started = start(options);
    service.pause();

    for (Request request : List.of(GET, getAll, getAll)) {
      started.handle(context(), request, new FakeResponder());
    }

    assertThat(started.requestsInFlight()).isEqualTo(2);
    assertThat(events).containsExactly("get_all refused OVERLOADED");
  }

  private Dispatcher start(DispatchOptions options) {
    Platform platform = Platform.system().withClock(clock).withScheduler(scheduler);
    dispatcher = Dispatcher.start(service, platform, options, listener);
    return dispatcher;
  }

  private Dispatcher start(String model) {
    return start(ExecutionModelTest.options(model));
  }

  private RequestContext context() {
    return RequestContext.until(clock.nanos() + Duration.ofSeconds(10).toNanos());
  }

  private FakeResponder handle(Request request) {
    FakeResponder responder = new FakeResponder();
    if (dispatcher != null) {
      dispatcher.handle(context(), request, responder);
    }
    return responder;
  }

  @ParameterizedTest
  @MethodSource("dev.quoin.kv.server.dispatch.ExecutionModelTest#models")
  void dispatcherAnswersEachRequestExactlyOnceUnderEveryThreadingModel(String model)
      throws Exception {
    Dispatcher dispatching = start(ExecutionModelTest.options(model, 200));
    assertThat(dispatching.model()).isEqualTo(model);
    List<FakeResponder> all = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      all.add(handle(GET));
    }
    for (FakeResponder responder : all) {
      assertThat(responder.answer()).isEqualTo(Response.Found.NOTHING);
      assertThat(responder.ends()).isEqualTo(1);
    }
    Awaits.until(() -> dispatching.requestsInFlight() == 0);
    assertThat(dispatching.bytesInFlight()).isZero();
    assertThat(events).hasSize(200).containsOnly("get ended OK");
  }

  @Test
  void pingIsAnsweredWhileTheServiceIsBlocked() {
    start("pool");
    service.pause();
    FakeResponder responder = handle(new Request.Ping());
    assertThat(responder.hasEnded()).isTrue();
    assertThat(responder.answer()).isEqualTo(Response.Done.INSTANCE);
  }

  @Test
  void dispatcherRunsGetsOnTheEventLoopButRangeOperationsOnOtherThreads() {
    start("event-loop");
    service.pause();
    List<FakeResponder> counts = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      counts.add(handle(new Request.Count("k", KeyRange.all())));
      counts.add(handle(new Request.DeleteRange("k", KeyRange.all())));
    }
    assertThat(counts).noneMatch(FakeResponder::hasEnded);
    service.resume();
    counts.forEach(FakeResponder::answer);
    assertThat(service.threads).doesNotContain(Thread.currentThread());
    handle(GET).answer();
    assertThat(service.threads).contains(Thread.currentThread());
  }

  @Test
  void requestsOverTheCountOrByteLimitAreRejectedImmediately() throws Exception {
    Dispatcher dispatching =
        start(
            new DispatchOptions(
                "pool",
                1,
                100,
                Duration.ofSeconds(1),
                Duration.ofSeconds(1),
                1,
                1,
                false,
                4,
                1000));
    service.pause();
    List<FakeResponder> accepted = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      accepted.add(handle(PUT));
    }
    FakeResponder refused = handle(PUT);
    assertThat(refused.hasEnded()).isTrue();
    assertThat(refused.failure().isRetryable()).isTrue();
    assertThat(refused.failure()).hasMessageContaining("limits: 4 requests");
    assertThat(dispatching.requestsInFlight()).isEqualTo(4);
    service.resume();
    accepted.forEach(FakeResponder::answer);
    Awaits.until(() -> dispatching.requestsInFlight() == 0);
    Request large =
        new Request.Batch("k", Batch.builder().put(utf8("a"), utf8("v".repeat(1000))).build());
    assertThat(handle(large).code()).isEqualTo(ErrorCode.OVERLOADED);
    handle(PUT).answer();
    assertThat(events).contains("put refused OVERLOADED", "batch refused OVERLOADED");
  }

  @Test
  void dispatcherWithAFullQueueRejectsRequestsAndDoesNotCountThemAsInFlight() throws Exception {
    Dispatcher dispatching = start("pool");
    service.pause();
    List<FakeResponder> all = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      all.add(handle(GET));
    }
    long refused = all.stream().filter(FakeResponder::hasEnded).count();
    assertThat(refused).isBetween(50L - 11, 50L - 8);
    assertThat(dispatching.requestsInFlight()).isEqualTo(50 - (int) refused);
    service.resume();
    Awaits.until(() -> dispatching.requestsInFlight() == 0);
    assertThat(dispatching.waiting()).isZero();
  }

  @Test
  void expiredOrCancelledRequestsAreNotExecuted() throws Exception {
    Dispatcher dispatching = start("pool");
    service.pause();
    for (int i = 0; i < ExecutionModelTest.options("pool").threads(); i++) {
      handle(GET);
    }
    Awaits.until(() -> service.begun.get() == 3);
    FakeResponder late = new FakeResponder();
    dispatching.handle(RequestContext.until(clock.nanos() + 1_000_000), PUT, late);
    FakeResponder timedOut = new FakeResponder();
    dispatching.handle(RequestContext.until(clock.nanos() + 1_000_000), PUT, timedOut);
    timedOut.cancel();
    FakeResponder cancelled = handle(PUT);
    cancelled.cancel();
    clock.advance(Duration.ofMillis(5));
    service.resume();
    assertThat(late.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    assertThat(late.failure().outcome()).isEqualTo(Outcome.NOT_APPLIED);
    assertThat(timedOut.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    assertThat(cancelled.code()).isEqualTo(ErrorCode.CANCELLED);
    Awaits.until(() -> dispatching.requestsInFlight() == 0);
    assertThat(service.executed.get()).isEqualTo(3);
    assertThat(events).contains("put refused DEADLINE_EXCEEDED", "put refused CANCELLED");
  }

  @ParameterizedTest
  @MethodSource("dev.quoin.kv.server.dispatch.ExecutionModelTest#models")
  void requestThatWaitedTooLongInTheTransportIsRejectedImmediately(String model) throws Exception {
    Dispatcher dispatching = start(model);
    long longAgo = clock.nanos() - Duration.ofMillis(101).toNanos();
    FakeResponder late = new FakeResponder().waitingSince(longAgo);
    dispatching.handle(context(), PUT, late);
    assertThat(late.hasEnded()).isTrue();
    assertThat(late.code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(late.failure().outcome()).isEqualTo(Outcome.NOT_APPLIED);
    assertThat(dispatching.requestsInFlight()).isZero();
    assertThat(service.begun.get()).isZero();
    // After a rejection, only the target delay of 20 ms is allowed.
    FakeResponder next =
        new FakeResponder().waitingSince(clock.nanos() - Duration.ofMillis(21).toNanos());
    dispatching.handle(context(), PUT, next);
    assertThat(next.code()).isEqualTo(ErrorCode.OVERLOADED);
    FakeResponder prompt =
        new FakeResponder().waitingSince(clock.nanos() - Duration.ofMillis(20).toNanos());
    dispatching.handle(context(), GET, prompt);
    prompt.answer();
    FakeResponder count = new FakeResponder().waitingSince(longAgo);
    dispatching.handle(context(), new Request.Count("k", KeyRange.all()), count);
    count.answer();
    assertThat(events).contains("put refused OVERLOADED", "get ended OK");
  }

  @Test
  void requestThatWaitedTooLongInTheQueueIsRejected() throws Exception {
    Dispatcher dispatching = start("pool");
    service.pause();
    for (int i = 0; i < 3; i++) {
      handle(GET);
    }
    Awaits.until(() -> service.begun.get() == 3);
    FakeResponder waited = handle(PUT);
    clock.advance(Duration.ofMillis(150));
    service.resume();
    assertThat(waited.code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(waited.failure()).hasMessageContaining("waited too long");
    assertThat(waited.failure().isRetryable()).isTrue();
    Awaits.until(() -> dispatching.requestsInFlight() == 0);
    assertThat(service.executed.get()).isEqualTo(3);
  }

  @Test
  void dispatcherReportsStoreExceptionsToTheCallerAndTheRequestListener() throws Exception {
    Dispatcher dispatching = start("pool");
    service.answer =
        () -> {
          throw KvException.notApplied(ErrorCode.TOO_LARGE, "too large");
        };
    assertThat(handle(PUT).failure()).hasMessage("too large");
    service.answer =
        () -> {
          throw new IllegalStateException("a bug");
        };
    KvException defect = handle(PUT).failure();
    assertThat(defect.code()).isEqualTo(ErrorCode.INTERNAL);
    assertThat(defect.outcome()).isEqualTo(Outcome.IN_DOUBT);
    assertThat(handle(GET).failure().outcome()).isEqualTo(Outcome.NOT_APPLIED);
    Awaits.until(() -> dispatching.requestsInFlight() == 0);
    assertThat(events)
        .contains(
            "put ended TOO_LARGE", "put defect a bug", "put ended INTERNAL", "get defect a bug");
  }

  @Test
  void outOfMemoryErrorIsReportedAsOverloadedNotAsADefect() throws Exception {
    start("pool");
    service.answer =
        () -> {
          throw new OutOfMemoryError("full");
        };
    KvException full = handle(PUT).failure();
    assertThat(full.code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(full.outcome()).isEqualTo(Outcome.IN_DOUBT);
    assertThat(handle(GET).failure().isRetryable()).isTrue();
    assertThat(events).noneMatch(event -> event.contains("defect"));
  }

  @Test
  void scanProducesPagesOnlyAsFastAsTheClientReads() throws Exception {
    Dispatcher dispatching = start("event-loop");
    FakeResponder responder = FakeResponder.withCredit(3);
    dispatching.handle(context(), new Request.Scan("k", Scan.all(), 10), responder);
    Awaits.until(() -> responder.answers().size() == 3);
    // The paused scan holds no thread: both threads for long requests are free.
    handle(new Request.Count("k", KeyRange.all())).answer();
    handle(new Request.Count("k", KeyRange.all())).answer();
    assertThat(service.pagesRead.get()).isEqualTo(3);
    responder.grantCredit(1);
    Awaits.until(() -> responder.answers().size() == 4);
    responder.grantCredit(100);
    responder.answer();
    assertThat(responder.answers()).hasSize(10);
    assertThat(responder.ends()).isEqualTo(1);
    Awaits.until(() -> dispatching.requestsInFlight() == 0);
    assertThat(events).contains("scan ended OK");
  }

  @Test
  void concurrentScansWithSlowReadersAllComplete() throws Exception {
    Dispatcher dispatching = start("pool");
    for (int round = 0; round < 50; round++) {
      List<FakeResponder> readers = new ArrayList<>();
      for (int i = 0; i < 6; i++) {
        FakeResponder reader = FakeResponder.withCredit(1);
        readers.add(reader);
        dispatching.handle(context(), new Request.Scan("k", Scan.all(), 10), reader);
      }
      for (FakeResponder reader : readers) {
        while (!reader.hasEnded()) {
          reader.grantCredit(1);
          Thread.onSpinWait();
        }
        assertThat(reader.answers()).hasSize(10);
      }
    }
    Awaits.until(() -> dispatching.requestsInFlight() == 0);
  }

  @Test
  void cancelledOrTimedOutScanNoLongerCountsAsAnInFlightRequest() throws Exception {
    Dispatcher dispatching = start("pool");
    FakeResponder cancelled = FakeResponder.withCredit(1);
    FakeResponder stuck = FakeResponder.withCredit(1);
    dispatching.handle(context(), new Request.Scan("k", Scan.all(), 10), cancelled);
    dispatching.handle(
        RequestContext.until(clock.nanos() + 1_000_000),
        new Request.Scan("k", Scan.all(), 10),
        stuck);
    Awaits.until(() -> cancelled.answers().size() == 1 && stuck.answers().size() == 1);
    scheduler.runAll();
    assertThat(dispatching.requestsInFlight()).isEqualTo(2);
    cancelled.cancel();
    Awaits.until(() -> dispatching.requestsInFlight() == 1);
    clock.advance(Duration.ofMillis(2));
    scheduler.runAll();
    assertThat(stuck.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    Awaits.until(() -> dispatching.requestsInFlight() == 0);
    assertThat(cancelled.answers()).hasSize(1);
  }

  @Test
  void scanFailsWhenALaterPageCannotBeRead() throws Exception {
    Dispatcher dispatching = start("pool");
    service.pageFailure = KvException.notApplied(ErrorCode.DAMAGED, "a bad page");
    FakeResponder damaged = new FakeResponder();
    dispatching.handle(context(), new Request.Scan("k", Scan.all(), 10), damaged);
    assertThat(damaged.failure()).hasMessage("a bad page");
    assertThat(damaged.answers()).hasSize(1);
    service.pageFailure = new IllegalStateException("a bug");
    FakeResponder defect = new FakeResponder();
    dispatching.handle(context(), new Request.Scan("k", Scan.all(), 10), defect);
    assertThat(defect.code()).isEqualTo(ErrorCode.INTERNAL);
    assertThat(defect.failure().outcome()).isEqualTo(Outcome.NOT_APPLIED);
    Awaits.until(() -> dispatching.requestsInFlight() == 0);
    assertThat(events).contains("scan ended DAMAGED", "scan defect a bug");
  }

  @Test
  void closedDispatcherFailsOpenScansAndRejectsNewRequests() {
    Dispatcher dispatching = start("pool");
    FakeResponder scan = FakeResponder.withCredit(1);
    dispatching.handle(context(), new Request.Scan("k", Scan.all(), 10), scan);
    assertThat(dispatching.close(Duration.ofSeconds(20))).isTrue();
    assertThat(scan.code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(handle(GET).code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(dispatching.requestsInFlight()).isZero();
    assertThat(scheduler.size()).isZero();
  }

  @Test
  void dispatcherAcceptsMoreWatchesThanItsQueueForLongRunningRequestsHolds() {
    start("event-loop");
    service.pause();
    List<FakeResponder> all = new ArrayList<>();
    for (int i = 0; i < ExecutionModelTest.options("event-loop").longQueue() + 10; i++) {
      all.add(handle(new Request.Watch("k", KeyRange.all(), Bytes.EMPTY, false, 0)));
    }
    all.add(handle(new Request.Count("k", KeyRange.all())));
    assertThat(all).noneMatch(FakeResponder::hasEnded);
  }

  @ParameterizedTest
  @MethodSource("dev.quoin.kv.server.dispatch.ExecutionModelTest#models")
  void requestDelayedByBackPressureIsNotShedForWaitingTooLong(String model) {
    FakeResponder late =
        new FakeResponder()
            .waitingSince(clock.nanos() - Duration.ofSeconds(2).toNanos())
            .underBackPressure();

    start(model).handle(context(), GET, new ForwardingResponder(late) {});

    assertThat(late.answer()).isEqualTo(Response.Found.NOTHING);
  }

  @Test
  void longWriteIsRejectedOnceTooLittleTimeRemainsForItsResponse() throws Exception {
    Dispatcher dispatching = start("pool");
    Request write = new Request.DeleteRange("k", KeyRange.all());
    Request read = new Request.Count("k", KeyRange.all());
    long longAgo = clock.nanos() - Duration.ofSeconds(9).toNanos();
    RequestContext nearlyOver =
        RequestContext.until(clock.nanos() + Duration.ofMillis(400).toNanos());
    FakeResponder lateWrite = new FakeResponder().waitingSince(longAgo);
    FakeResponder lateRead = new FakeResponder().waitingSince(longAgo);
    FakeResponder patientWrite = new FakeResponder().waitingSince(longAgo);
    FakeResponder hurriedWrite = new FakeResponder();

    dispatching.handle(nearlyOver, write, lateWrite);
    dispatching.handle(nearlyOver, read, lateRead);
    dispatching.handle(context(), write, patientWrite);
    dispatching.handle(nearlyOver, write, hurriedWrite);

    assertThat(lateWrite.code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(lateWrite.failure().outcome()).isEqualTo(Outcome.NOT_APPLIED);
    for (FakeResponder served : List.of(lateRead, patientWrite, hurriedWrite)) {
      assertThat(served.answer()).isEqualTo(Response.Found.NOTHING);
    }
    assertThat(service.executed.get()).isEqualTo(3);
  }
}
