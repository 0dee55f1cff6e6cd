package dev.quoin.kv.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.tck.Awaits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests IPv6 addresses, with and without a zone. */
final class Ipv6Test {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @BeforeAll
  static void assumeIpv6() {
    boolean available = true;
    byte[] loopback = new byte[16];
    loopback[15] = 1;
    try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getByAddress(loopback))) {
      assertThat(probe.isBound()).isTrue();
    } catch (IOException e) {
      available = false;
    }
    assumeTrue(available, "this machine has no IPv6");
  }

  @ParameterizedTest
  @ValueSource(strings = {"::1", "::1%lo", "0:0:0:0:0:0:0:1"})
  void ipv6EndpointAcceptsConnectionsAndPrintsInBrackets(String host) throws Exception {
    assumeTrue(!host.contains("%lo") || java.net.NetworkInterface.getByName("lo") != null);
    ListenOptions anyPort = ListenOptions.at(new Endpoint(host, 0));
    try (Listener listener = GrpcTransport.server().listen(anyPort, new StoreNode());
        ClientTransport client = GrpcTransport.client()) {
      Endpoint endpoint = listener.endpoint();
      assertThat(endpoint).hasToString("[" + host + "]:" + endpoint.port());
      Connection connection = client.connect(endpoint, TIMEOUT).get(30, TimeUnit.SECONDS);
      assertThat(connection.isOpen()).isTrue();
      listener.close();
      assertThatThrownBy(() -> client.connect(endpoint, TIMEOUT).get(30, TimeUnit.SECONDS))
          .hasMessageContaining(endpoint + ": connection refused");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = "::1")
  void peerLinkDeliversMessagesOverIpv6(String host) throws Exception {
    AtomicInteger received = new AtomicInteger();
    try (PeerTransport one = GrpcTransport.peer();
        PeerTransport other = GrpcTransport.peer()) {
      Listener listener =
          one.listen(
              ListenOptions.at(new Endpoint(host, 0)),
              (node, group, payload) -> received.incrementAndGet());
      PeerLink link = other.link(listener.endpoint(), "", "n2");
      Awaits.until("a message arrives", () -> link.send(1, Bytes.EMPTY) && received.get() > 0);
    }
  }
}
