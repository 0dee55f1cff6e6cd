package dev.quoin.kv.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.reference.ManualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A lone user may use a whole limit, and other users are still served. */
final class FairShareTest {
  private static final Request SCAN =
      new Request.Scan("k", Scan.all().pageBytes((1 << 20) - 1024), Request.Scan.ALL_PAGES);
  private static final Request COUNT = new Request.Count("k", KeyRange.all());

  private record User(String name, String qualifiedName) implements Tenant {}

  private final FakeService service = new FakeService();
  private final FakeClock clock = new FakeClock();
  private Dispatcher dispatcher;

  private void start(int longThreads, int requests, int mebibytes) {
    Duration delay = Duration.ofSeconds(1);
    dispatcher =
        Dispatcher.start(
            service,
            Platform.system().withClock(clock).withScheduler(new ManualScheduler()),
            new DispatchOptions(
                "event-loop",
                1,
                8,
                delay,
                delay,
                longThreads,
                8,
                false,
                requests,
                (long) mebibytes << 20),
            DispatchListener.NONE);
  }

  @AfterEach
  void stop() {
    service.resume();
    dispatcher.close(Duration.ofSeconds(20));
  }

  /** Sends requests whose client reads one response, and returns those that are still in flight. */
  private List<FakeResponder> send(String user, Request request, int count) {
    List<FakeResponder> all =
        Stream.generate(() -> FakeResponder.withCredit(1).from(new User(user, user)))
            .limit(count)
            .toList();
    all.forEach(each -> dispatcher.handle(RequestContext.until(clock.nanos() + 1), request, each));
    return all.stream().filter(each -> !each.hasEnded()).toList();
  }

  @ParameterizedTest
  @CsvSource({"64, 1000", "1000, 64"})
  void slowScansOfOneUserLeaveRoomForOthers(int requests, int mebibytes) {
    start(0, requests, mebibytes);
    List<FakeResponder> first = send("rita", SCAN, 100);
    assertThat(first).hasSize(64);
    assertThat(send("paul", SCAN, 100)).hasSize(8);
    assertThat(send("vera", SCAN, 100)).hasSize(4);

    first.subList(0, 10).forEach(FakeResponder::cancel);
    assertThat(send("rita", SCAN, 100)).isEmpty();
    assertThat(send("paul", SCAN, 100)).isNotEmpty();
    for (int i = 0; i < 100; i++) {
      send("user" + i, SCAN, 1);
    }
    assertThat(dispatcher.requestsInFlight()).isEqualTo(80);
  }

  @Test
  void fullQueueOfLongRequestsMakesRoomForAnotherUser() throws Exception {
    start(1, 100, 64);
    service.pause();
    send("rita", COUNT, 1);
    Awaits.until(() -> service.begun.get() == 1);
    List<FakeResponder> queued = send("rita", COUNT, 20);
    assertThat(queued).hasSize(8);

    FakeResponder other = send("paul", COUNT, 1).get(0);
    assertThat(queued.get(7).code()).isEqualTo(ErrorCode.OVERLOADED);
    service.resume();
    assertThat(other.answer()).isEqualTo(queued.get(6).answer());
  }

  @Test
  void onlyALargeTransactionWaitsForTheThreadsOfLongRequests() throws Exception {
    start(1, 100, 64);
    service.defersResponses = true;

    send("paul", scanning(20), 1);
    assertThat(service.threads).containsExactly(Thread.currentThread());

    send("paul", scanning(100_000), 1);
    Awaits.until(() -> service.waiting.size() == 2);
    assertThat(service.threads).hasSize(2);
    service.waiting.forEach(caller -> caller.answer(Response.Done.INSTANCE));
  }

  private static Request scanning(long entries) {
    Check range = new Check.RangeUnchanged("k", KeyRange.all(), entries, 0);
    return new Request.Transact(List.of(range), List.of(), List.of());
  }
}
