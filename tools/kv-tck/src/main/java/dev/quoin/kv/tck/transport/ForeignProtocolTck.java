package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a server closes connections with a foreign protocol, without affecting others. */
abstract class ForeignProtocolTck extends TransportSuite {
  private static final Duration HANDSHAKE = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  ForeignProtocolTck(TransportTck kit) {
    super(kit);
  }

  @Override
  ListenOptions options() {
    return super.options().timeouts(HANDSHAKE, TIMEOUT);
  }

  @BeforeEach
  void skipWithoutSockets() throws Exception {
    assumeTrue(kit.isOnSockets(), "the transport does not use sockets");
    assertUsable(connection);
  }

  private RawSocket socket() throws Exception {
    return closing(new RawSocket(listener.endpoint(), TIMEOUT));
  }

  private void assertClosedByServer(RawSocket socket, String what) throws Exception {
    assertThat(socket.isClosedByPeer())
        .as("the server closed a connection that sent %s", what)
        .isTrue();
    socket.close();
    assertUsable(connection);
  }

  private void assertOnlyTheClientIsLeft() throws Exception {
    Awaits.until("the listener to count one connection", () -> listener.connections() == 1);
    assertUsable(connection);
  }

  @Test
  void connectionsClosedBeforeTheHandshakeAreReleased() throws Exception {
    for (int i = 0; i < 20; i++) {
      socket().close();
    }
    assertOnlyTheClientIsLeft();
  }

  @Test
  void endOfStreamBeforeTheHandshakeClosesTheConnection() throws Exception {
    RawSocket socket = socket();
    socket.halfClose();
    assertClosedByServer(socket, "nothing before end of stream");
    assertOnlyTheClientIsLeft();
  }

  @Test
  void randomBytesCloseTheConnection() throws Exception {
    SplittableRandom random = new SplittableRandom(Seeds.next("randomBytesCloseTheConnection"));
    for (int round = 0; round < Seeds.rounds(30); round++) {
      byte[] garbage = new byte[1 + random.nextInt(1 << random.nextInt(17))];
      random.nextBytes(garbage);
      RawSocket socket = socket();
      socket.send(garbage);
      socket.halfClose();
      assertClosedByServer(socket, garbage.length + " random bytes");
    }
    assertOnlyTheClientIsLeft();
  }

  @Test
  void invalidFrameLengthsCloseTheConnection() throws Exception {
    for (int fill : new int[] {0x00, 0x7F, 0x80, 0xFF}) {
      byte[] same = new byte[1 << 20];
      java.util.Arrays.fill(same, (byte) fill);
      RawSocket socket = socket();
      socket.send(same);
      assertClosedByServer(socket, "1 MiB of 0x%02x".formatted(fill));
    }
    assertOnlyTheClientIsLeft();
  }

  @Test
  void aSlowHandshakeTimesOut() throws Exception {
    RawSocket socket = socket();
    long began = System.nanoTime();
    while (socket.send(new byte[] {'P'})) {
      assertThat(Duration.ofNanos(System.nanoTime() - began))
          .as("lifetime of a slow connection, with a handshake timeout of %s", HANDSHAKE)
          .isLessThan(TIMEOUT);
      Thread.sleep(20);
    }
    assertOnlyTheClientIsLeft();
  }

  @Test
  void manyIdleSocketsDoNotLockOutClients() throws Exception {
    List<RawSocket> idle = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      idle.add(socket());
    }
    assertUsable(connection);
    assertUsable(connect(client, listener.endpoint()));
    for (RawSocket each : idle) {
      each.close();
    }
    Awaits.until("the listener to count two connections", () -> listener.connections() == 2);
  }
}
