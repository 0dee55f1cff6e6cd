package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.tck.Awaits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests listening and connecting, including the error messages. */
abstract class ConnectTck extends TransportSuite {
  private static final Duration SHORT = Duration.ofMillis(500);

  ConnectTck(TransportTck kit) {
    super(kit);
  }

  @Test
  void clientAndServerReportTheSameTransportName() {
    assertThat(kit.server().name()).matches("[a-z0-9-]+");
    assertThat(client.name()).isEqualTo(kit.server().name());
  }

  @Test
  void aListenerReportsItsBoundPort() throws Exception {
    assertThat(listener.endpoint().port()).isPositive();
    assertThat(connection.endpoint()).isEqualTo(listener.endpoint());
    assertUsable(connection);
  }

  @Test
  void aListenerCountsItsOpenConnections() throws Exception {
    Awaits.until("the listener to count one connection", () -> listener.connections() == 1);
    List<Connection> more = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      more.add(connect(client, listener.endpoint()));
    }
    Awaits.until("the listener to count six connections", () -> listener.connections() == 6);
    more.forEach(Connection::close);
    Awaits.until("the listener to count one connection", () -> listener.connections() == 1);
    assertUsable(connection);
  }

  @Test
  void manyConnectionsMayOpenAtOnce() throws Exception {
    List<CompletableFuture<Connection>> connecting = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      connecting.add(client.connect(listener.endpoint(), LONG));
    }
    node.echoes();
    for (CompletableFuture<Connection> each : connecting) {
      assertUsable(closing(each.get()));
    }
    assertThat(listener.connections()).isEqualTo(51);
  }

  @Test
  void connectingToAClosedPortFailsWithAnUnavailableError() throws Exception {
    Endpoint gone = listener.endpoint();
    listener.close();
    KvException refusal = refusal(client.connect(gone, LONG));
    assertThat(refusal.code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(refusal.getMessage()).contains(gone.toString());
  }

  @Test
  void connectingToAnUnknownHostFailsWithAnUnavailableError() throws Exception {
    Endpoint nowhere = new Endpoint("no-such-host.invalid", 7400);
    KvException refusal = refusal(client.connect(nowhere, LONG));
    assertThat(refusal.code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(refusal.getMessage()).contains("no-such-host.invalid");
  }

  @Test
  void connectingToASilentServerTimesOut() throws Exception {
    SilentEndpoint silent = closing(kit.silent());
    long began = System.nanoTime();
    KvException refusal = refusal(client.connect(silent.endpoint(), SHORT));
    assertThat(refusal.code()).isIn(ErrorCode.DEADLINE_EXCEEDED, ErrorCode.UNAVAILABLE);
    assertThat(refusal.getMessage()).contains(silent.endpoint().toString());
    assertThat(System.nanoTime() - began)
        .as("nanoseconds until connect() failed")
        .isLessThan(stretched(Duration.ofSeconds(10)).toNanos());
  }

  @Test
  void closingTheClientFailsPendingConnects() throws Exception {
    SilentEndpoint silent = closing(kit.silent());
    var closing = newClient();
    var connecting = closing.connect(silent.endpoint(), LONG);
    closing.close();
    assertThat(refusal(connecting).code()).isEqualTo(ErrorCode.CLOSED);
  }

  @Test
  void connectingToAnotherProtocolFailsWithAShortMessage() throws Exception {
    assumeTrue(kit.isOnSockets(), "the transport does not use sockets");
    byte[] alert = {0x15, 3, 1, 0, 2, 2, 70};
    for (byte[] bytes :
        List.of(
            RawSocket.ascii("HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n"),
            RawSocket.ascii("-ERR unknown command\r\n"),
            RawSocket.ascii("SSH-2.0-OpenSSH_9.6\r\n"),
            alert)) {
      try (RawSocket.Server socket = new RawSocket.Server(bytes)) {
        KvException refusal = refusal(client.connect(socket.endpoint(), Duration.ofSeconds(10)));
        assertThat(refusal.code())
            .as("%s", refusal)
            .isIn(ErrorCode.UNSUPPORTED, ErrorCode.UNAVAILABLE);
        assertThat(refusal.getMessage())
            .contains(socket.endpoint().toString())
            .hasSizeLessThan(400);
      }
    }
    assertUsable(connection);
  }

  @Test
  void connectingToAServerThatClosesImmediatelyFails() throws Exception {
    assumeTrue(kit.isOnSockets(), "the transport does not use sockets");
    try (RawSocket.Server socket = new RawSocket.Server(new byte[0])) {
      KvException refusal = refusal(client.connect(socket.endpoint(), Duration.ofSeconds(10)));
      assertThat(refusal.code())
          .as("%s", refusal)
          .isIn(ErrorCode.UNSUPPORTED, ErrorCode.UNAVAILABLE);
    }
  }

  @Test
  void listeningOnAnAlreadyBoundPortFailsWithAnInUseError() {
    KvException refusal = listenRefusal(listener.endpoint());
    assertThat(refusal.code()).isEqualTo(ErrorCode.IN_USE);
    assertThat(refusal.getMessage()).contains(String.valueOf(listener.endpoint().port()));
  }

  @Test
  void listeningOnANonLocalAddressIsRefused() {
    KvException refusal = listenRefusal(new Endpoint("192.0.2.1", 0));
    assertThat(refusal.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(refusal.getMessage()).contains("192.0.2.1");
  }

  private KvException listenRefusal(Endpoint at) {
    KvException refusal =
        catchThrowableOfType(
            KvException.class, () -> listen(ListenOptions.at(at), node).endpoint());
    assertThat(refusal).as("exception from listening at %s", at).isNotNull();
    assertThat(refusal.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    assertOneLineMessage(refusal);
    return refusal;
  }

  @Test
  void aPortIsFreeOnceItsListenerIsClosed() throws Exception {
    for (int i = 0; i < 10; i++) {
      Endpoint endpoint = listener.endpoint();
      listener.close();
      listener.close();
      listener = listen(ListenOptions.at(endpoint), node);
    }
    assertUsable(connect(client, listener.endpoint()));
  }

  /** The transport may either reject an excess connection or accept and then close it. */
  @Test
  void theConnectionLimitIsEnforced() throws Exception {
    Listener limited = listen(options().maxConnections(2), node);
    node.echoes();
    Connection first = connect(client, limited.endpoint());
    Connection second = connect(client, limited.endpoint());
    assertUsable(first);
    assertUsable(second);
    for (int i = 0; i < 3; i++) {
      assertUnusable(client.connect(limited.endpoint(), LONG));
    }
    assertThat(limited.connections()).isEqualTo(2);
    assertUsable(first);
    assertUsable(second);
    first.close();
    Awaits.until("the listener to count one connection", () -> limited.connections() == 1);
    assertUsable(connect(client, limited.endpoint()));
  }

  private void assertUnusable(CompletableFuture<Connection> connecting) throws Exception {
    Awaits.until("connect() to complete", connecting::isDone);
    if (connecting.isCompletedExceptionally()) {
      assertThat(refusal(connecting).code()).isIn(ErrorCode.UNAVAILABLE, ErrorCode.OVERLOADED);
      return;
    }
    Connection accepted = closing(connecting.get());
    KvException failure = call(accepted, within(LONG), write(1)).failure();
    assertThat(failure.code()).isIn(ErrorCode.UNAVAILABLE, ErrorCode.OVERLOADED);
    Awaits.until("the client to see the connection as closed", () -> !accepted.isOpen());
  }
}
