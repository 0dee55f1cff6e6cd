package dev.quoin.kv.server.dispatch;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Requests whose work does not end, as behind a hung disk. */
class DeadlinesTest {
  private static final Request PUT = new Request.Put("k", utf8("a"), utf8("1"), PutOptions.ALWAYS);

  private final FakeService service = new FakeService();
  private final VirtualTime time = new VirtualTime(1);
  private final Dispatcher dispatcher =
      Dispatcher.start(
          service, time.platform(), ExecutionModelTest.options("pool", 16), DispatchListener.NONE);

  @AfterEach
  void close() {
    service.waiting.forEach(caller -> caller.answer(Response.Done.INSTANCE));
    dispatcher.close(Duration.ofSeconds(20));
  }

  private FakeResponder hang(Request request, Duration timeout) throws Exception {
    service.defersResponses = true;
    int before = service.waiting.size();
    FakeResponder responder = new FakeResponder();
    dispatcher.handle(RequestContext.until(time.nanos() + timeout.toNanos()), request, responder);
    Awaits.until(() -> service.waiting.size() > before);
    return responder;
  }

  @Test
  void eachCallIsAnsweredSoonAfterItsOwnDeadline() throws Exception {
    FakeResponder slow = hang(PUT, Duration.ofMillis(2_400));
    FakeResponder quick = hang(PUT, Duration.ofMillis(100));

    time.advance(Duration.ofMillis(400));
    assertThat(quick.hasEnded()).isTrue();
    time.advance(Duration.ofSeconds(2));
    assertThat(slow.hasEnded()).isFalse();
    time.advance(Duration.ofMillis(300));

    assertThat(slow.hasEnded()).isTrue();
    assertThat(slow.failure().code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    assertThat(slow.failure().outcome()).isEqualTo(Outcome.IN_DOUBT);
  }

  @Test
  void callThatTimedOutKeepsItsAdmissionUntilItsWorkEndsAndIsAnsweredOnce() throws Exception {
    FakeResponder responder = hang(PUT, Duration.ofSeconds(1));
    time.advance(Duration.ofSeconds(5));
    assertThat(dispatcher.requestsInFlight()).isEqualTo(1);

    service.waiting.remove().answer(Response.Done.INSTANCE);

    assertThat(dispatcher.requestsInFlight()).isZero();
    assertThat(responder.ends()).isEqualTo(1);
    assertThat(responder.answers()).isEmpty();
  }

  @Test
  void writeThatIsQueuedBehindHungThreadsFailsAsNotAppliedAndNeverRuns() throws Exception {
    service.pause();
    List<FakeResponder> all = Stream.generate(FakeResponder::new).limit(12).toList();
    all.forEach(it -> dispatcher.handle(RequestContext.until(time.nanos() + 1_000), PUT, it));
    Awaits.until(() -> service.begun.get() + dispatcher.waiting() == all.size());

    time.advance(Duration.ofSeconds(1));
    service.resume();

    Awaits.until(() -> dispatcher.requestsInFlight() == 0);
    assertThat(all)
        .filteredOn(it -> it.failure().outcome() == Outcome.NOT_APPLIED)
        .isNotEmpty()
        .hasSize(all.size() - service.executed.get());
  }

  @Test
  void scanWhosePageHangsFailsAndDropsThatPage() throws Exception {
    FakeResponder responder = hang(new Request.Scan("k", Scan.all(), 5), Duration.ofSeconds(1));
    time.advance(Duration.ofSeconds(2));
    assertThat(responder.hasEnded()).isTrue();

    service.waiting.remove().answer(Response.Done.INSTANCE);

    Awaits.until(() -> dispatcher.requestsInFlight() == 0);
    assertThat(responder.failure().outcome()).isEqualTo(Outcome.NOT_APPLIED);
    assertThat(responder.answers()).isEmpty();
  }
}
