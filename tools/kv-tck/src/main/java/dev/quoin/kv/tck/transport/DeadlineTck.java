package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.tck.Awaits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the deadlines of calls. */
abstract class DeadlineTck extends TransportSuite {
  private static final Duration SHORT = stretched(Duration.ofMillis(400));

  /** How early a call may time out, to allow for coarse clocks and protocol time units. */
  private static final long TOLERANCE_NANOS = Duration.ofMillis(20).toNanos();

  DeadlineTck(TransportTck kit) {
    super(kit);
  }

  /** Makes a first call, so that its start-up cost does not count against a deadline. */
  @BeforeEach
  void warmUp() throws Exception {
    assertUsable(connection);
    node.queueRequests();
  }

  @Test
  void aReadWithoutAResponseFailsAtItsDeadline() throws Exception {
    assertFailsAtDeadline(read(1), Outcome.NOT_APPLIED);
  }

  @Test
  void aWriteWithoutAResponseIsInDoubtAtItsDeadline() throws Exception {
    assertFailsAtDeadline(write(1), Outcome.IN_DOUBT);
  }

  private void assertFailsAtDeadline(Request request, Outcome outcome) throws Exception {
    long began = kit.clock().nanos();
    CallProbe probe = call(connection, within(SHORT), request);
    TestNode.Arrival arrival = node.next();
    assertFailed(probe.failure(), ErrorCode.DEADLINE_EXCEEDED, outcome);
    assertThat(kit.clock().nanos() - began)
        .as("nanoseconds until the failure")
        .isGreaterThanOrEqualTo(SHORT.toNanos() - TOLERANCE_NANOS)
        .isLessThan(stretched(Duration.ofSeconds(10)).toNanos());
    Awaits.until("the server to see the call as cancelled", arrival.responder()::isCancelled);
    assertThat(connection.callsUnderWay()).isZero();

    arrival.answer(TestNode.echoOf(request));
    assertUsable(connection);
    roundTrips(connection);
  }

  @Test
  void aCallPastItsDeadlineFailsWithoutReachingTheServer() throws Exception {
    for (Duration late : List.of(Duration.ZERO, Duration.ofNanos(-1), Duration.ofSeconds(-5))) {
      KvException failure = call(connection, within(late), write(1)).failure();
      assertFailed(failure, ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    }
    CallProbe last = call(read(2));
    TestNode.Arrival arrival = node.next();
    assertThat(numberOf(arrival.request())).as("first request to reach the server").isEqualTo(2);
    arrival.answer(TestNode.echoOf(read(2)));
    last.answer();
    assertThat(node.queuedRequests()).isZero();
  }

  @Test
  void callsTimeOutWhileTheHandlerIsBlocked() throws Exception {
    CountDownLatch stuck = new CountDownLatch(1);
    closing(stuck::countDown);
    node.handleWith((context, request, responder) -> await(stuck));
    List<CallProbe> reads = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      reads.add(call(connection, within(SHORT), read(i)));
    }
    for (CallProbe read : reads) {
      assertFailed(read.failure(), ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    }
    stuck.countDown();
  }

  @Test
  void eachOfManyCallsFailsAtItsOwnDeadline() throws Exception {
    List<CallProbe> shortTimeout = new ArrayList<>();
    List<CallProbe> longTimeout = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      shortTimeout.add(call(connection, within(Duration.ofMillis(100 + i)), read(i)));
      longTimeout.add(call(write(i)));
    }
    for (CallProbe call : shortTimeout) {
      assertFailed(call.failure(), ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    }
    Awaits.until("the timed-out calls to be released", () -> connection.callsUnderWay() == 300);
    // A read that expired before it was sent never arrives.
    for (int writes = 0; writes < 300; ) {
      TestNode.Arrival arrival = node.next();
      arrival.answer(TestNode.echoOf(arrival.request()));
      writes += arrival.request().isWrite() ? 1 : 0;
    }
    for (int i = 0; i < 300; i++) {
      assertThat(longTimeout.get(i).answer()).isEqualTo(TestNode.echoOf(write(i)));
    }
  }

  @Test
  void aCompletedCallGetsNoCallbackAtItsDeadline() throws Exception {
    node.echoes();
    CallProbe answered = call(connection, within(stretched(Duration.ofMillis(500))), read(1));
    assertThat(answered.answer()).isEqualTo(TestNode.echoOf(read(1)));
    node.queueRequests();
    CallProbe later = call(connection, within(stretched(Duration.ofMillis(700))), read(2));
    later.failure();
    assertThat(answered.faults()).isEmpty();
  }

  @Test
  void anUnfinishedStreamFailsAtItsDeadline() throws Exception {
    CallProbe probe = newProbe();
    connection.call(within(SHORT), scan(), probe).request(10);
    TestNode.Arrival arrival = node.next();
    Response.Page page = new Response.Page(List.of(), true);
    arrival.responder().answer(page, false);
    arrival.responder().answer(page, false);
    assertFailed(probe.failure(), ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    assertThat(probe.count()).as("pages before the deadline").isEqualTo(2);
    Awaits.until("the server to see the call as cancelled", arrival.responder()::isCancelled);
    arrival.responder().answer(page, true);
    assertUsable(connection);
  }
}
