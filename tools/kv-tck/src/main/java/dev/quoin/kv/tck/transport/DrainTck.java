package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.Awaits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the graceful shutdown of a listener. */
abstract class DrainTck extends TransportSuite {
  DrainTck(TransportTck kit) {
    super(kit);
  }

  private CompletableFuture<Boolean> startDrain(Duration timeout) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    Thread thread =
        new Thread(
            () -> {
              try {
                result.complete(listener.drain(timeout));
              } catch (RuntimeException e) {
                result.completeExceptionally(e);
              }
            },
            "tck-drain");
    thread.setDaemon(true);
    thread.start();
    return result;
  }

  private static boolean awaitResult(CompletableFuture<Boolean> draining) throws Exception {
    Awaits.until("drain() to return", draining::isDone);
    return draining.get();
  }

  @Test
  void anIdleServerDrainsImmediately() throws Exception {
    assertUsable(connection);
    assertThat(awaitResult(startDrain(LONG))).as("result of drain()").isTrue();
    assertThat(listener.connections()).isZero();
    Awaits.until("the connection to reject new calls", () -> !connection.isOpen());
    assertThat(refusal(client.connect(listener.endpoint(), LONG)).code())
        .isEqualTo(ErrorCode.UNAVAILABLE);
    listener.close();
  }

  @Test
  void drainCompletesInFlightCallsAndRefusesNewOnes() throws Exception {
    CallProbe read = call(read(1));
    CallProbe write = call(write(2));
    TestNode.Arrival first = node.next();
    TestNode.Arrival second = node.next();
    CompletableFuture<Boolean> draining = startDrain(LONG);
    Awaits.until("the connection to reject new calls", () -> !connection.isOpen());
    Awaits.until("closed() to complete", connection.closed()::isDone);
    assertThat(connection.closed().get()).as("result of closed() during a drain").isNull();
    assertFailed(call(read(3)).failure(), ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertFailed(call(write(4)).failure(), ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertThat(refusal(client.connect(listener.endpoint(), LONG)).code())
        .isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(draining).as("drain() with two calls in flight").isNotDone();
    assertThat(connection.callsUnderWay()).isEqualTo(2);
    assertThat(first.responder().isCancelled()).isFalse();
    first.answer(TestNode.echoOf(read(1)));
    assertThat(read.answer()).isEqualTo(TestNode.echoOf(read(1)));
    second.answer(TestNode.echoOf(write(2)));
    assertThat(write.answer()).isEqualTo(TestNode.echoOf(write(2)));
    assertThat(awaitResult(draining)).as("result of drain()").isTrue();
    assertThat(node.queuedRequests()).as("new requests that reached the server").isZero();
    assertThat(listener.connections()).isZero();
  }

  @Test
  void drainLetsAnInFlightStreamComplete() throws Exception {
    CallProbe probe = newProbe();
    Call call = connection.call(within(LONG), scan(), probe);
    Responder responder = node.next().responder();
    responder.answer(PageSource.page(1, true, Bytes.EMPTY), false);
    CompletableFuture<Boolean> draining = startDrain(LONG);
    Awaits.until("the connection to reject new calls", () -> !connection.isOpen());
    for (int page = 2; page <= 10; page++) {
      probe.awaitAnswers(page - 1);
      call.request(1);
      responder.answer(PageSource.page(page, page < 10, Bytes.EMPTY), page == 10);
    }
    List<Response> pages = probe.all();
    assertThat(pages).hasSize(10);
    assertThat(awaitResult(draining)).as("result of drain()").isTrue();
  }

  @Test
  void inFlightCallsFailWhenTheDrainTimesOut() throws Exception {
    CallProbe read = call(read(1));
    CallProbe write = call(write(2));
    TestNode.Arrival readArrival = node.next();
    TestNode.Arrival writeArrival = node.next();
    assertThat(awaitResult(startDrain(Duration.ofMillis(300)))).as("result of drain()").isFalse();
    assertFailed(read.failure(), ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertFailed(write.failure(), ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    Awaits.until("the server to cancel the read", readArrival.responder()::isCancelled);
    Awaits.until("the server to cancel the write", writeArrival.responder()::isCancelled);
    assertThat(listener.connections()).isZero();
  }

  @Test
  void failedAndCancelledCallsDoNotDelayTheDrain() throws Exception {
    CallProbe failing = call(write(1));
    TestNode.Arrival arrival = node.next();
    CallProbe cancelled = newProbe();
    Call call = connection.call(within(LONG), write(2), cancelled);
    node.next();
    CompletableFuture<Boolean> draining = startDrain(LONG);
    Awaits.until("the connection to reject new calls", () -> !connection.isOpen());
    arrival.responder().fail(KvException.notApplied(ErrorCode.NO_SPACE, "full"));
    assertFailed(failing.failure(), ErrorCode.NO_SPACE, Outcome.NOT_APPLIED);
    call.cancel();
    assertFailed(cancelled.failure(), ErrorCode.CANCELLED, Outcome.IN_DOUBT);
    assertThat(awaitResult(draining)).as("result of drain()").isTrue();
  }

  @Test
  void closingADrainingConnectionEndsItsCalls() throws Exception {
    CallProbe write = call(write(1));
    node.next();
    CompletableFuture<Boolean> draining = startDrain(LONG);
    Awaits.until("the connection to reject new calls", () -> !connection.isOpen());
    connection.close();
    assertFailed(write.failure(), ErrorCode.CLOSED, Outcome.IN_DOUBT);
    assertThat(awaitResult(draining)).as("result of drain()").isTrue();
  }

  @Test
  void closingADrainingServerEndsAllCalls() throws Exception {
    CallProbe write = call(write(1));
    node.next();
    CompletableFuture<Boolean> draining = startDrain(LONG);
    Awaits.until("the connection to reject new calls", () -> !connection.isOpen());
    listener.close();
    assertFailed(write.failure(), ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    awaitResult(draining);
    assertThat(listener.connections()).isZero();
  }

  @Test
  void drainAppliesToEveryConnectionOfTheListener() throws Exception {
    Connection second = connect(newClient(), listener.endpoint());
    CallProbe write = call(second, within(LONG), write(1));
    TestNode.Arrival arrival = node.next();
    CompletableFuture<Boolean> draining = startDrain(LONG);
    Awaits.until("both connections to drain", () -> !connection.isOpen() && !second.isOpen());
    arrival.answer(TestNode.echoOf(write(1)));
    assertThat(write.answer()).isEqualTo(TestNode.echoOf(write(1)));
    assertThat(awaitResult(draining)).isTrue();
  }
}
