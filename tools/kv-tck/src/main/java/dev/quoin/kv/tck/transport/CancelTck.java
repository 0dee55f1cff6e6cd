package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.tck.Awaits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the cancellation of calls. */
abstract class CancelTck extends TransportSuite {
  CancelTck(TransportTck kit) {
    super(kit);
  }

  @Test
  void aCancelledReadFailsOnceAndNotifiesTheServer() throws Exception {
    assertCancelFailsCall(read(1), Outcome.NOT_APPLIED);
  }

  @Test
  void aCancelledWriteFailsWithOutcomeInDoubt() throws Exception {
    assertCancelFailsCall(write(1), Outcome.IN_DOUBT);
  }

  private void assertCancelFailsCall(Request request, Outcome outcome) throws Exception {
    CallProbe probe = newProbe();
    Call call = connection.call(within(LONG), request, probe);
    TestNode.Arrival arrival = node.next();
    assertThat(arrival.responder().isCancelled()).as("isCancelled() before cancel()").isFalse();
    call.cancel();
    call.cancel();
    assertFailed(probe.failure(), ErrorCode.CANCELLED, outcome);
    Awaits.until("the server to see the cancellation", arrival.responder()::isCancelled);
    assertThat(connection.callsUnderWay()).isZero();
    arrival.answer(TestNode.echoOf(request));
    arrival.responder().fail(KvException.notApplied(ErrorCode.INTERNAL, "late"));
    assertUsable(connection);
    roundTrips(connection);
  }

  @Test
  void cancellingACallThatHasEndedDoesNothing() throws Exception {
    node.echoes();
    CallProbe probe = newProbe();
    Call call = connection.call(within(LONG), write(1), probe);
    assertThat(probe.answer()).isEqualTo(TestNode.echoOf(write(1)));
    call.cancel();
    call.request(1);
    roundTrips(connection);
    assertThat(probe.faults()).isEmpty();
  }

  @Test
  void cancellingACallDoesNotAffectOtherCalls() throws Exception {
    List<CallProbe> probe = new ArrayList<>();
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      probe.add(newProbe());
      calls.add(connection.call(within(LONG), read(i), probe.get(i)));
    }
    List<TestNode.Arrival> arrivals = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      arrivals.add(node.next());
    }
    for (int i = 0; i < 200; i += 2) {
      calls.get(i).cancel();
    }
    for (TestNode.Arrival arrival : arrivals) {
      arrival.answer(TestNode.echoOf(arrival.request()));
    }
    for (int i = 0; i < 200; i++) {
      if (i % 2 == 0) {
        assertFailed(probe.get(i).failure(), ErrorCode.CANCELLED, Outcome.NOT_APPLIED);
      } else {
        assertThat(probe.get(i).answer()).isEqualTo(TestNode.echoOf(read(i)));
      }
    }
    Awaits.until("all in-flight calls to end", () -> connection.callsUnderWay() == 0);
  }

  @Test
  void anImmediatelyCancelledCallCompletesExactlyOnce() throws Exception {
    node.echoes();
    for (int i = 0; i < 300; i++) {
      CallProbe probe = newProbe();
      connection.call(within(LONG), write(i), probe).cancel();
      probe.awaitEnd();
      KvException failure = probe.failureIfAny();
      if (failure != null) {
        assertThat(failure.code()).as("%s", failure).isEqualTo(ErrorCode.CANCELLED);
      }
    }
    assertUsable(connection);
    assertThat(connection.callsUnderWay()).isZero();
  }

  @Test
  void aResponseCallbackMayCancelItsOwnCall() throws Exception {
    CallProbe probe = newProbe();
    CompletableFuture<Call> call = new CompletableFuture<>();
    AnswerListener cancelling =
        new AnswerListener() {
          @Override
          public void answered(Response response, boolean last) {
            probe.answered(response, last);
            call.join().cancel();
          }

          @Override
          public void failed(KvException failure) {
            probe.failed(failure);
          }
        };
    call.complete(connection.call(within(LONG), scan(), cancelling));
    call.join().request(10);
    TestNode.Arrival arrival = node.next();
    arrival.responder().answer(new Response.Page(List.of(), true), false);
    assertFailed(probe.failure(), ErrorCode.CANCELLED, Outcome.NOT_APPLIED);
    Awaits.until("the server to see the cancellation", arrival.responder()::isCancelled);
    assertUsable(connection);
  }
}
