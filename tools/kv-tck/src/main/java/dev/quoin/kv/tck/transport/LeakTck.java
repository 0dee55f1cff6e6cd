package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.tck.Awaits;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests that closing a transport leaks no threads, connections or calls. */
abstract class LeakTck extends TransportSuite {
  /** The allowance for new threads that belong to the JVM or to tests rather than the transport. */
  private static final int UNRELATED_THREADS = 4;

  LeakTck(TransportTck kit) {
    super(kit);
  }

  private static Set<Thread> threads() {
    return new HashSet<>(Thread.getAllStackTraces().keySet());
  }

  private static void assertNoThreadLeakSince(Set<Thread> before) throws Exception {
    Awaits.until("transport threads to exit", () -> since(before).size() <= UNRELATED_THREADS);
  }

  private static Set<Thread> since(Set<Thread> before) {
    Set<Thread> now = threads();
    now.removeAll(before);
    return now;
  }

  @Test
  void closedClientsLeakNoThreads() throws Exception {
    assertUsable(connection);
    Set<Thread> before = threads();
    for (int i = 0; i < 10; i++) {
      ClientTransport closing = newClient();
      for (int n = 0; n < 3; n++) {
        assertUsable(connect(closing, listener.endpoint()));
      }
      closing.close();
    }
    assertNoThreadLeakSince(before);
    Awaits.until("the listener to count one connection", () -> listener.connections() == 1);
  }

  @Test
  void closedListenersLeakNoThreads() throws Exception {
    node.echoes();
    listenAndClose();
    Set<Thread> before = threads();
    for (int i = 0; i < 10; i++) {
      listenAndClose();
    }
    assertNoThreadLeakSince(before);
  }

  private void listenAndClose() throws Exception {
    Listener closing = listen(options(), node);
    assertUsable(connect(client, closing.endpoint()));
    closing.close();
  }

  @Test
  void closedPeerTransportsLeakNoThreads() throws Exception {
    Set<Thread> before = threads();
    for (int i = 0; i < 5; i++) {
      Optional<PeerTransport> peers = kit.newPeer();
      if (peers.isPresent()) {
        PeerTransport closing = closing(peers.get());
        Listener peerListener = closing.listen(options(), (from, group, payload) -> {});
        closing.link(peerListener.endpoint(), "", "n1").send(1, key(1));
        closing.close();
        closing.close();
      }
    }
    assertNoThreadLeakSince(before);
  }

  @Test
  void listenerStopsCountingConnectionsOnceTheClientClosesThem() throws Exception {
    for (int round = 0; round < 5; round++) {
      List<Connection> connections = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        Connection fresh = connect(client, listener.endpoint());
        assertUsable(fresh);
        connections.add(fresh);
      }
      assertThat(listener.connections()).isEqualTo(21);
      connections.forEach(Connection::close);
      Awaits.until("the listener to count one connection", () -> listener.connections() == 1);
    }
  }

  @Test
  void connectionTracksNoInFlightCallsAfterAllCallsComplete() throws Exception {
    node.echoes();
    for (int i = 0; i < 2_000; i++) {
      call(write(i)).answer();
    }
    Awaits.until("all in-flight calls to end", () -> connection.callsUnderWay() == 0);
    listener.close();
    Awaits.until("the listener to count no connections", () -> listener.connections() == 0);
  }

  @Test
  void aClosedClientClosesItsConnections() throws Exception {
    for (int i = 0; i < 20; i++) {
      assertUsable(connect(client, listener.endpoint()));
    }
    client.close();
    Awaits.until("the listener to count no connections", () -> listener.connections() == 0);
  }
}
