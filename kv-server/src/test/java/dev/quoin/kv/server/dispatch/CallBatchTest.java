package dev.quoin.kv.server.dispatch;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.tck.Awaits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Dispatch of requests that arrive in one batch. */
class CallBatchTest {
  private static final Request GET = new Request.Get("k", utf8("a"), ReadOptions.DEFAULT);
  private static final Request PUT = new Request.Put("k", utf8("a"), utf8("1"), PutOptions.ALWAYS);
  private static final int THREADS = 3;

  private final FakeService service = new FakeService();
  private @Nullable Dispatcher dispatcher;
  private List<FakeResponder> responders = List.of();

  @AfterEach
  void close() {
    service.resume();
    if (dispatcher != null) {
      dispatcher.close(Duration.ofSeconds(20));
    }
  }

  private Dispatcher start(String model, int queue, boolean writesWait) {
    Duration second = Duration.ofSeconds(1);
    Dispatcher started =
        Dispatcher.start(
            service,
            Platform.system(),
            new DispatchOptions(
                model, THREADS, queue, second, second, 2, queue, writesWait, 1000, 1 << 30),
            new DispatchListener() {});
    dispatcher = started;
    return started;
  }

  private void handleAll(Dispatcher dispatching, List<Request> requests) {
    RequestContext context =
        RequestContext.until(Platform.system().clock().nanos() + Duration.ofSeconds(20).toNanos());
    responders = requests.stream().map(request -> new FakeResponder()).toList();
    List<Arrival> arrivals = new ArrayList<>();
    for (int i = 0; i < requests.size(); i++) {
      arrivals.add(new Arrival(context, requests.get(i), responders.get(i)));
    }
    dispatching.handleAll(arrivals);
  }

  @ParameterizedTest
  @MethodSource("dev.quoin.kv.server.dispatch.ExecutionModelTest#models")
  void everyBatchedRequestIsAnsweredOnceInEveryExecutionModel(String model) throws Exception {
    Dispatcher dispatching = start(model, 100, false);
    List<Request> requests = new ArrayList<>(Collections.nCopies(70, GET));
    requests.addAll(List.of(new Request.Ping(), PUT, new Request.Count("k", KeyRange.all()), PUT));
    handleAll(dispatching, requests);
    for (FakeResponder responder : responders) {
      assertThat(responder.answer()).isNotNull();
      assertThat(responder.ends()).isEqualTo(1);
    }
    Awaits.until(() -> dispatching.requestsInFlight() == 0);
    assertThat(service.executed.get()).isEqualTo(73);
  }

  @Test
  void threadPoolDispatcherSplitsABatchIntoTasksOf16RequestsAnsweredTogether() throws Exception {
    Dispatcher dispatching = start("pool", 100, false);
    service.pause();
    handleAll(dispatching, Collections.nCopies(40, GET));
    Awaits.until(() -> service.begun.get() == THREADS);
    assertThat(dispatching.waiting()).isZero();
    service.resume();
    responders.forEach(FakeResponder::answer);
    assertThat(responders.stream().mapToInt(FakeResponder::responseGroups).sum()).isEqualTo(3);
  }

  @Test
  void threadPerRequestModelRunsEveryBatchedRequestConcurrently() throws Exception {
    Dispatcher dispatching = start("thread-per-request", 100, false);
    service.pause();
    handleAll(dispatching, Collections.nCopies(40, GET));
    Awaits.until(() -> service.begun.get() == 40);
  }

  @Test
  void dispatcherExecutesTheDurableWritesOfABatchTogetherAndApartFromItsReads() throws Exception {
    Dispatcher dispatching = start("pool", 100, true);
    service.pause();
    handleAll(dispatching, List.of(PUT, GET, PUT, GET));
    Awaits.until(() -> service.begun.get() == 2);
    service.resume();
    responders.forEach(FakeResponder::answer);
    assertThat(service.writeGroups).containsExactly(2);
  }

  @Test
  void wholeBatchIsRejectedWhenTheQueueIsFull() throws Exception {
    Dispatcher dispatching = start("pool", 1, false);
    service.pause();
    for (int i = 0; i < THREADS; i++) {
      int begun = i + 1;
      handleAll(dispatching, List.of(GET));
      Awaits.until(() -> service.begun.get() == begun);
    }
    handleAll(dispatching, List.of(GET));
    handleAll(dispatching, List.of(GET, GET, GET));
    assertThat(responders).allMatch(FakeResponder::hasEnded);
    for (FakeResponder responder : responders) {
      assertThat(responder.code()).isEqualTo(ErrorCode.OVERLOADED);
    }
    assertThat(dispatching.requestsInFlight()).isEqualTo(THREADS + 1);
  }

  @Test
  void failingRequestDoesNotAffectTheRestOfItsBatch() throws Exception {
    Dispatcher dispatching = start("pool", 100, false);
    AtomicInteger turn = new AtomicInteger();
    service.answer =
        () -> {
          return switch (turn.incrementAndGet()) {
            case 2 -> throw KvException.notApplied(ErrorCode.TOO_LARGE, "too large");
            case 3 -> throw new IllegalStateException("a bug");
            default -> Response.Found.NOTHING;
          };
        };
    handleAll(dispatching, List.of(GET, GET, GET, GET));
    assertThat(responders.get(0).answer()).isEqualTo(Response.Found.NOTHING);
    assertThat(responders.get(1).code()).isEqualTo(ErrorCode.TOO_LARGE);
    assertThat(responders.get(2).code()).isEqualTo(ErrorCode.INTERNAL);
    assertThat(responders.get(3).answer()).isEqualTo(Response.Found.NOTHING);
    Awaits.until(() -> dispatching.requestsInFlight() == 0);
  }

  @Test
  void dispatcherPassesConsecutiveWritesOfABatchToTheStoreInOneCall() {
    handleAll(start("event-loop", 100, false), List.of(PUT, PUT, PUT, GET, PUT, GET, PUT, PUT));
    responders.forEach(FakeResponder::answer);
    assertThat(service.writeGroups).containsExactly(3, 2);
    assertThat(service.executed).hasValue(8);
  }
}
