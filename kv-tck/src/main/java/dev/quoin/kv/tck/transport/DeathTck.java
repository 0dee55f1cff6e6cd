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

/** The end of a connection, brought about by either side, with calls under way. */
abstract class DeathTck extends TransportSuite {
  DeathTck(TransportTck kit) {
    super(kit);
  }

  /** A read and a write that have arrived and are not answered. */
  private record InFlight(
      Heard read, Heard write, TestNode.Arrival readArrival, TestNode.Arrival writeArrival) {
    void assertFailedWith(ErrorCode code) throws Exception {
      assertFailed(read.failure(), code, Outcome.NOT_APPLIED);
      assertFailed(write.failure(), code, Outcome.IN_DOUBT);
    }

    void awaitNobodyWaits() throws Exception {
      Awaits.until("nobody waits for the read", readArrival.responder()::isCancelled);
      Awaits.until("nobody waits for the write", writeArrival.responder()::isCancelled);
    }

    void answer() {
      readArrival.answer(TestNode.echoOf(readArrival.request()));
      writeArrival.answer(TestNode.echoOf(writeArrival.request()));
    }
  }

  private InFlight inFlight(Connection on) throws Exception {
    Heard read = call(on, within(LONG), read(1));
    Heard write = call(on, within(LONG), write(2));
    return new InFlight(read, write, node.next(), node.next());
  }

  private void assertRefusesCalls(Connection on, ErrorCode code) throws Exception {
    assertThat(on.isOpen()).as("open").isFalse();
    assertFailed(call(on, within(LONG), read(3)).failure(), code, Outcome.NOT_APPLIED);
    assertFailed(call(on, within(LONG), write(3)).failure(), code, Outcome.NOT_APPLIED);
    assertThat(on.callsUnderWay()).as("calls under way").isZero();
    assertThat(node.kept()).as("requests that arrived").isZero();
  }

  @Test
  void whenTheNodeDiesCallsUnderWayFail() throws Exception {
    assertThat(connection.isOpen()).isTrue();
    assertThat(connection.closed()).isNotDone();
    InFlight calls = inFlight(connection);
    listener.close();
    calls.assertFailedWith(ErrorCode.UNAVAILABLE);
    Awaits.until("the connection is known to be broken", connection.closed()::isDone);
    KvException why = connection.closed().get();
    assertThat(why).as("what broke the connection").isNotNull();
    assertThat(why.code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertRefusesCalls(connection, ErrorCode.UNAVAILABLE);
    calls.awaitNobodyWaits();
    calls.answer();
    connection.close();
    connection.close();
  }

  @Test
  void whenTheNodeDiesWithManyCallsUnderWayAllOfThemFailOnce() throws Exception {
    List<Heard> calls = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      calls.add(call(write(i)));
    }
    for (int i = 0; i < 500; i++) {
      node.next();
    }
    listener.close();
    for (Heard call : calls) {
      assertFailed(call.failure(), ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    }
    Awaits.until("no calls under way", () -> connection.callsUnderWay() == 0);
  }

  @Test
  void closingAConnectionFailsItsCallsAndNoOthers() throws Exception {
    Connection other = connect(client, listener.endpoint());
    Heard unhurt = call(other, within(LONG), write(9));
    TestNode.Arrival unhurtArrival = node.next();
    InFlight calls = inFlight(connection);
    connection.close();
    calls.assertFailedWith(ErrorCode.CLOSED);
    Awaits.until("the connection is closed", connection.closed()::isDone);
    assertThat(connection.closed().get()).as("what broke a connection that was closed").isNull();
    assertRefusesCalls(connection, ErrorCode.CLOSED);
    calls.awaitNobodyWaits();
    Awaits.until("one connection is left", () -> listener.connections() == 1);
    calls.answer();
    unhurtArrival.answer(TestNode.echoOf(write(9)));
    assertThat(unhurt.answer()).isEqualTo(TestNode.echoOf(write(9)));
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
    calls.awaitNobodyWaits();
    more.awaitNobodyWaits();
    KvException refusal = refusal(closing.connect(listener.endpoint(), LONG));
    assertThat(refusal.code()).isEqualTo(ErrorCode.CLOSED);
    closing.close();
    assertUsable(connection);
  }

  @Test
  void anIdleConnectionNoticesThatTheNodeDied() throws Exception {
    assertUsable(connection);
    listener.close();
    Awaits.until("the connection is known to be broken", () -> !connection.isOpen());
    node.keeps();
    assertRefusesCalls(connection, ErrorCode.UNAVAILABLE);
  }

  @Test
  void aNodeThatComesBackOnItsPortIsFound() throws Exception {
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
  void theDeathOfOneNodeLeavesTheOthersAlone() throws Exception {
    Listener dying = listen(options(), node);
    Connection toDying = connect(client, dying.endpoint());
    InFlight calls = inFlight(toDying);
    Heard unhurt = call(write(9));
    TestNode.Arrival arrival = node.next();
    dying.close();
    calls.assertFailedWith(ErrorCode.UNAVAILABLE);
    arrival.answer(TestNode.echoOf(write(9)));
    assertThat(unhurt.answer()).isEqualTo(TestNode.echoOf(write(9)));
    assertUsable(connection);
  }
}
