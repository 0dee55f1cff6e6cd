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

/** A node that goes away in good order. */
abstract class DrainTck extends TransportSuite {
  DrainTck(TransportTck kit) {
    super(kit);
  }

  private CompletableFuture<Boolean> draining(Duration timeout) {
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

  private static boolean end(CompletableFuture<Boolean> draining) throws Exception {
    Awaits.until("the end of draining", draining::isDone);
    return draining.get();
  }

  @Test
  void aNodeWithNothingToDoIsGoneAtOnce() throws Exception {
    assertUsable(connection);
    assertThat(end(draining(LONG))).as("all was answered").isTrue();
    assertThat(listener.connections()).isZero();
    Awaits.until("the connection takes no more calls", () -> !connection.isOpen());
    assertThat(refusal(client.connect(listener.endpoint(), LONG)).code())
        .isEqualTo(ErrorCode.UNAVAILABLE);
    listener.close();
  }

  @Test
  void whatIsUnderWayIsAnsweredAndNothingElseTaken() throws Exception {
    Heard read = call(read(1));
    Heard write = call(write(2));
    TestNode.Arrival first = node.next();
    TestNode.Arrival second = node.next();
    CompletableFuture<Boolean> draining = draining(LONG);
    Awaits.until("the connection takes no more calls", () -> !connection.isOpen());
    Awaits.until("that is told", connection.closed()::isDone);
    assertThat(connection.closed().get()).as("what broke a connection that drains").isNull();
    assertFailed(call(read(3)).failure(), ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertFailed(call(write(4)).failure(), ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertThat(refusal(client.connect(listener.endpoint(), LONG)).code())
        .isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(draining).as("draining, with two calls under way").isNotDone();
    assertThat(connection.callsUnderWay()).isEqualTo(2);
    assertThat(first.responder().isCancelled()).isFalse();
    first.answer(TestNode.echoOf(read(1)));
    assertThat(read.answer()).isEqualTo(TestNode.echoOf(read(1)));
    second.answer(TestNode.echoOf(write(2)));
    assertThat(write.answer()).isEqualTo(TestNode.echoOf(write(2)));
    assertThat(end(draining)).as("all was answered").isTrue();
    assertThat(node.kept()).as("requests that arrived").isZero();
    assertThat(listener.connections()).isZero();
  }

  @Test
  void aStreamUnderWayComesToItsEnd() throws Exception {
    Heard heard = newHeard();
    Call call = connection.call(within(LONG), scan(), heard);
    Responder responder = node.next().responder();
    responder.answer(PageSource.page(1, true, Bytes.EMPTY), false);
    CompletableFuture<Boolean> draining = draining(LONG);
    Awaits.until("the connection takes no more calls", () -> !connection.isOpen());
    for (int page = 2; page <= 10; page++) {
      heard.awaitAnswers(page - 1);
      call.request(1);
      responder.answer(PageSource.page(page, page < 10, Bytes.EMPTY), page == 10);
    }
    List<Response> pages = heard.all();
    assertThat(pages).hasSize(10);
    assertThat(end(draining)).as("all was answered").isTrue();
  }

  @Test
  void timeoutEnds() throws Exception {
    Heard read = call(read(1));
    Heard write = call(write(2));
    TestNode.Arrival readArrival = node.next();
    TestNode.Arrival writeArrival = node.next();
    assertThat(end(draining(Duration.ofMillis(300)))).as("all was answered").isFalse();
    assertFailed(read.failure(), ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertFailed(write.failure(), ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    Awaits.until("nobody waits for the read", readArrival.responder()::isCancelled);
    Awaits.until("nobody waits for the write", writeArrival.responder()::isCancelled);
    assertThat(listener.connections()).isZero();
  }

  @Test
  void whatFailsOrIsGivenUpDoesNotHoldUpTheEnd() throws Exception {
    Heard failing = call(write(1));
    TestNode.Arrival arrival = node.next();
    Heard cancelled = newHeard();
    Call call = connection.call(within(LONG), write(2), cancelled);
    node.next();
    CompletableFuture<Boolean> draining = draining(LONG);
    Awaits.until("the connection takes no more calls", () -> !connection.isOpen());
    arrival.responder().fail(KvException.notApplied(ErrorCode.NO_SPACE, "full"));
    assertFailed(failing.failure(), ErrorCode.NO_SPACE, Outcome.NOT_APPLIED);
    call.cancel();
    assertFailed(cancelled.failure(), ErrorCode.CANCELLED, Outcome.IN_DOUBT);
    assertThat(end(draining)).as("all was answered").isTrue();
  }

  @Test
  void closingADrainingConnectionEndsItsCalls() throws Exception {
    Heard write = call(write(1));
    node.next();
    CompletableFuture<Boolean> draining = draining(LONG);
    Awaits.until("the connection takes no more calls", () -> !connection.isOpen());
    connection.close();
    assertFailed(write.failure(), ErrorCode.CLOSED, Outcome.IN_DOUBT);
    assertThat(end(draining)).as("all was answered or given up").isTrue();
  }

  @Test
  void closingADrainingNodeEndsEverything() throws Exception {
    Heard write = call(write(1));
    node.next();
    CompletableFuture<Boolean> draining = draining(LONG);
    Awaits.until("the connection takes no more calls", () -> !connection.isOpen());
    listener.close();
    assertFailed(write.failure(), ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    end(draining);
    assertThat(listener.connections()).isZero();
  }

  @Test
  void allConnectionsAreDrained() throws Exception {
    Connection second = connect(newClient(), listener.endpoint());
    Heard write = call(second, within(LONG), write(1));
    TestNode.Arrival arrival = node.next();
    CompletableFuture<Boolean> draining = draining(LONG);
    Awaits.until("no more calls", () -> !connection.isOpen() && !second.isOpen());
    arrival.answer(TestNode.echoOf(write(1)));
    assertThat(write.answer()).isEqualTo(TestNode.echoOf(write(1)));
    assertThat(end(draining)).isTrue();
  }
}
