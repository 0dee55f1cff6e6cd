package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.tck.Awaits;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that either side can close a connection while calls are in flight. */
abstract class DisconnectTck extends TransportSuite {
  DisconnectTck(TransportTck kit) {
    super(kit);
  }

  /** A read and a write that have reached the server and have no response yet. */
  private record InFlight(
      CallProbe read,
      CallProbe write,
      TestNode.Arrival readArrival,
      TestNode.Arrival writeArrival) {
    void assertFailedWith(ErrorCode code) throws Exception {
      assertFailed(read.failure(), code, Outcome.NOT_APPLIED);
      assertFailed(write.failure(), code, Outcome.IN_DOUBT);
    }

    void awaitCancelled() throws Exception {
      Awaits.until("the server to cancel the read", readArrival.responder()::isCancelled);
      Awaits.until("the server to cancel the write", writeArrival.responder()::isCancelled);
    }

    void answer() {
      readArrival.answer(TestNode.echoOf(readArrival.request()));
      writeArrival.answer(TestNode.echoOf(writeArrival.request()));
    }
  }

  private InFlight inFlight(Connection on) throws Exception {
    CallProbe read = call(on, within(LONG), read(1));
    CallProbe write = call(on, within(LONG), write(2));
    return new InFlight(read, write, node.next(), node.next());
  }

  private void assertRefusesCalls(Connection on, ErrorCode code) throws Exception {
    assertThat(on.isOpen()).as("isOpen()").isFalse();
    assertFailed(call(on, within(LONG), read(3)).failure(), code, Outcome.NOT_APPLIED);
    assertFailed(call(on, within(LONG), write(3)).failure(), code, Outcome.NOT_APPLIED);
    assertThat(on.callsUnderWay()).as("in-flight calls").isZero();
    assertThat(node.queuedRequests()).as("requests that reached the server").isZero();
  }

  @Test
  void inFlightCallsFailWhenTheServerStops() throws Exception {
    assertThat(connection.isOpen()).isTrue();
    assertThat(connection.closed()).isNotDone();
    InFlight calls = inFlight(connection);
    listener.close();
    calls.assertFailedWith(ErrorCode.UNAVAILABLE);
    Awaits.until("closed() to complete", connection.closed()::isDone);
    KvException cause = connection.closed().get();
    assertThat(cause).as("result of closed() after the server stopped").isNotNull();
    assertThat(cause.code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertRefusesCalls(connection, ErrorCode.UNAVAILABLE);
    calls.awaitCancelled();
    calls.answer();
    connection.close();
    connection.close();
  }

  @Test
  void manyInFlightCallsEachFailOnceWhenTheServerStops() throws Exception {
    List<CallProbe> calls = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      calls.add(call(write(i)));
    }
    for (int i = 0; i < 500; i++) {
      node.next();
    }
    listener.close();
    for (CallProbe call : calls) {
      assertFailed(call.failure(), ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    }
    Awaits.until("all in-flight calls to end", () -> connection.callsUnderWay() == 0);
  }

  @Test
  void closingAConnectionFailsItsCallsAndNoOthers() throws Exception {
    Connection other = connect(client, listener.endpoint());
    CallProbe unaffected = call(other, within(LONG), write(9));
    TestNode.Arrival unaffectedArrival = node.next();
    InFlight calls = inFlight(connection);
    connection.close();
    calls.assertFailedWith(ErrorCode.CLOSED);
    Awaits.until("closed() to complete", connection.closed()::isDone);
    assertThat(connection.closed().get()).as("result of closed() after a normal close").isNull();
    assertRefusesCalls(connection, ErrorCode.CLOSED);
    calls.awaitCancelled();
    Awaits.until("the listener to count one connection", () -> listener.connections() == 1);
    calls.answer();
    unaffectedArrival.answer(TestNode.echoOf(write(9)));
    assertThat(unaffected.answer()).isEqualTo(TestNode.echoOf(write(9)));
    connection.close();
    assertUsable(other);
  }

  @Test
  void closingTheClientFailsAllItsCalls() throws Exception {
    ClientTransport closing = newClient();
    Connection first = connect(closing, listener.endpoint());
    Connection second = connect(closing, listener.endpoint());
    InFlight calls = inFlight(first);
    InFlight more = inFlight(second);
    closing.close();
    calls.assertFailedWith(ErrorCode.CLOSED);
    more.assertFailedWith(ErrorCode.CLOSED);
    assertRefusesCalls(first, ErrorCode.CLOSED);
    calls.awaitCancelled();
    more.awaitCancelled();
    KvException refusal = refusal(closing.connect(listener.endpoint(), LONG));
    assertThat(refusal.code()).isEqualTo(ErrorCode.CLOSED);
    closing.close();
    assertUsable(connection);
  }

  @Test
  void anIdleConnectionDetectsThatTheServerStopped() throws Exception {
    assertUsable(connection);
    listener.close();
    Awaits.until("the client to see the connection as closed", () -> !connection.isOpen());
    node.queueRequests();
    assertRefusesCalls(connection, ErrorCode.UNAVAILABLE);
  }

  @Test
  void aServerRestartedOnItsPortIsReachable() throws Exception {
    assertUsable(connection);
    Endpoint endpoint = listener.endpoint();
    for (int i = 0; i < 5; i++) {
      listener.close();
      listener = listen(ListenOptions.at(endpoint), node);
      assertThat(listener.endpoint()).isEqualTo(endpoint);
      assertUsable(connect(client, endpoint));
    }
  }

  @Test
  void stoppingOneServerDoesNotAffectCallsToAnother() throws Exception {
    Listener stopping = listen(options(), node);
    Connection toStopping = connect(client, stopping.endpoint());
    InFlight calls = inFlight(toStopping);
    CallProbe unaffected = call(write(9));
    TestNode.Arrival arrival = node.next();
    stopping.close();
    calls.assertFailedWith(ErrorCode.UNAVAILABLE);
    arrival.answer(TestNode.echoOf(write(9)));
    assertThat(unaffected.answer()).isEqualTo(TestNode.echoOf(write(9)));
    assertUsable(connection);
  }
}
