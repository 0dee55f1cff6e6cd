package dev.quoin.kv.server.dispatch;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.RequestService.Caller;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.reference.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Requests that the service completes asynchronously. */
class LaterAnswerTest {
  private static final Request PUT = new Request.Put("k", utf8("a"), utf8("1"), PutOptions.ALWAYS);
  private static final Response WRITTEN = new Response.Written(new Version(1, 0));
  private static final Duration LONG = Duration.ofSeconds(20);

  private final FakeService service = new FakeService();
  private final FakeClock clock = new FakeClock();
  private Dispatcher dispatcher = start("pool");

  private Dispatcher start(String model) {
    Platform platform = Platform.system().withClock(clock).withScheduler(new ManualScheduler());
    return Dispatcher.start(
        service, platform, ExecutionModelTest.options(model, 4096), DispatchListener.NONE);
  }

  @BeforeEach
  void answerLater() {
    service.defersResponses = true;
  }

  @AfterEach
  void close() {
    service.waiting.forEach(caller -> caller.answer(WRITTEN));
    dispatcher.close(LONG);
  }

  private FakeResponder handle(Request request) {
    FakeResponder responder = new FakeResponder();
    dispatcher.handle(
        RequestContext.until(clock.nanos() + Duration.ofSeconds(10).toNanos()), request, responder);
    return responder;
  }

  private Caller next() throws InterruptedException {
    Caller caller = service.waiting.poll(20, TimeUnit.SECONDS);
    if (caller == null) {
      throw new AssertionError("no request arrived");
    }
    return caller;
  }

  @ParameterizedTest
  @MethodSource("dev.quoin.kv.server.dispatch.ExecutionModelTest#models")
  void thousandAsyncRequestsCanBeInFlightWithoutAThreadEach(String model) throws Exception {
    dispatcher.close(LONG);
    dispatcher = start(model);
    List<FakeResponder> all = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      all.add(handle(PUT));
    }
    Awaits.until(() -> service.waiting.size() == 1000);
    assertThat(dispatcher.waiting()).isZero();
    assertThat(dispatcher.requestsInFlight()).isEqualTo(1000);
    assertThat(dispatcher.bytesInFlight()).isGreaterThan(1000);
    assertThat(all).noneMatch(FakeResponder::hasEnded);
    while (!service.waiting.isEmpty()) {
      Caller caller = next();
      caller.answer(WRITTEN);
      caller.answer(WRITTEN);
      caller.fail(new IllegalStateException("ignored after the first response"));
    }
    assertThat(all).allMatch(responder -> responder.ends() == 1);
    assertThat(dispatcher.requestsInFlight()).isZero();
  }

  @Test
  void dispatcherReportsAnAsynchronousStoreFailureToTheCaller() throws Exception {
    FakeResponder rejected = handle(PUT);
    next().fail(KvException.notApplied(ErrorCode.OVERLOADED, "overloaded"));
    assertThat(rejected.failure()).hasMessage("overloaded");
    FakeResponder defect = handle(PUT);
    next().fail(new IllegalStateException("a bug"));
    assertThat(defect.code()).isEqualTo(ErrorCode.INTERNAL);
    assertThat(defect.failure().outcome()).isEqualTo(Outcome.IN_DOUBT);
  }

  @Test
  void closeWaitsForInFlightAsyncRequests() throws Exception {
    FakeResponder write = handle(PUT);
    Caller caller = next();
    assertThat(dispatcher.close(Duration.ofMillis(1))).isFalse();
    CompletableFuture<Boolean> closing =
        CompletableFuture.supplyAsync(() -> dispatcher.close(LONG));
    assertThat(handle(PUT).code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(write.hasEnded()).isFalse();
    assertThat(closing).isNotDone();
    caller.answer(WRITTEN);
    assertThat(closing.get(20, TimeUnit.SECONDS)).isTrue();
    assertThat(write.answer()).isEqualTo(WRITTEN);
  }

  @Test
  void scanWaitingForAnAsyncPageHoldsNoThread() throws Exception {
    List<FakeResponder> scans = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      scans.add(handle(new Request.Scan("k", Scan.all(), 3)));
    }
    Awaits.until(() -> service.waiting.size() == 5);
    next().fail(KvException.notApplied(ErrorCode.UNAVAILABLE, "no leader"));
    while (!scans.stream().allMatch(FakeResponder::hasEnded)) {
      next().answer(WRITTEN);
    }
    assertThat(scans.stream().filter(scan -> scan.answers().size() == service.pages)).hasSize(4);
    Awaits.until(() -> dispatcher.requestsInFlight() == 0);
  }
}
