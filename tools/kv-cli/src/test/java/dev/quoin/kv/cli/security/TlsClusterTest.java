package dev.quoin.kv.cli.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.transport.grpc.GrpcPeerTransportFactory;
import dev.quoin.kv.transport.netty.NettyPeerTransportFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests TLS between nodes, over each peer transport. */
@Timeout(120)
@Tag("integration")
class TlsClusterTest {
  private static final CommandLineFixture KV = new CommandLineFixture();

  private final FakeClock clock = new FakeClock(Platform.system().clock());
  @TempDir private Path directory;

  private String settings(String name, String transport, int port, Path certs) {
    return """
    quoin {
      node.name = %1$s
      store.data = "%2$s/%1$s"
      listeners.main.endpoint = "localhost:0"
      cluster {
        founders { n1 = "localhost:%3$s", n2 = "localhost:%4$s", n3 = "localhost:%5$s" }
        shards = 1
        peer {
          transport = %6$s
          tls { certificate = "%7$s/node.pem", key = "%7$s/node.key", ca = "%7$s/ca.pem" }
        }
      }
    }
    """
        .formatted(name, directory, port, port + 1, port + 2, transport, certs);
  }

  private Node node(String name, String transport, int port, Path certs) {
    return Node.start(
        NodeConfig.parse(settings(name, transport, port, certs), "test", Map.of()),
        TestNodes.parts(Platform.system().withClock(clock)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"netty", "grpc"})
  void clusterFormsOnlyFromNodesWithCertificatesOfTheSameCa(String transport) throws Exception {
    Path certs = directory.resolve("certs");
    Path others = directory.resolve("others");
    assertThat(KV.run("certs", "create", "--dir", certs).code()).isZero();
    assertThat(KV.run("certs", "create", "--dir", others).code()).isZero();
    int port = FreePorts.next(3);
    List<Node> nodes = new ArrayList<>();
    try {
      nodes.add(node("n1", transport, port, certs));
      nodes.add(node("n2", transport, port, certs));
      try (Node untrusted = node("n3", transport, port, others)) {
        assertThat(canWrite(nodes.get(0), "1"))
            .as("%s has a certificate of another CA", untrusted.name())
            .isFalse();
      }
      nodes.add(node("n3", transport, port, certs));
      Awaits.until("the cluster to form", () -> canWrite(nodes.get(0), "20"));
    } finally {
      nodes.parallelStream().forEach(Node::close);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"netty", "grpc"})
  void peerPortRejectsAClientsCertificateFromTheSameCa(String transport) throws Exception {
    Path certs = directory.resolve("certs");
    KV.succeed("certs", "create", "--dir", certs);
    KV.succeed("certs", "client", "alice", "--dir", certs);
    int port = FreePorts.next(3);
    Tls alice =
        Tls.open(
            new TlsFiles(
                certs.resolve("alice.pem"), certs.resolve("alice.key"), certs.resolve("ca.pem")));
    PeerTransportFactory factory =
        transport.equals("grpc") ? new GrpcPeerTransportFactory() : new NettyPeerTransportFactory();
    try (Node node = node("n1", transport, port, certs);
        PeerTransport peers = factory.create(Platform.system(), alice)) {
      PeerLink link = peers.link(new Endpoint("localhost", port), node.config().clusterId(), "n2");
      Awaits.until(() -> {
        link.send(1, Bytes.EMPTY);
        return link.problem() != null;
      });
      assertThat(link.problem()).contains("a client's certificate");
    }
  }

  @Test
  void statusAndUpgradeCheckAnnounceTheEndOfThePeerCertificate() {
    Path certs = directory.resolve("certs");
    KV.succeed("certs", "create", "--dir", certs, "--days", 3);
    int port = FreePorts.next(3);
    List<Node> nodes = new ArrayList<>();
    try {
      for (String name : List.of("n1", "n2", "n3")) {
        nodes.add(node(name, "netty", port, certs));
      }
      String endpoints = "--endpoints=" + nodes.get(0).endpoints().get("main");
      String expiring = "certificate \"CN=node\" of node n2 expires at";
      assertThat(KV.succeed("upgrade", "check", endpoints, "--wait", 60).out()).contains(expiring);
      assertThat(KV.succeed("upgrade", "check", endpoints, "--wait", 60, "-w", "json").out())
          .contains("\"warnings\":[\"certificate");
      assertThat(KV.succeed("status", endpoints).out())
          .contains(expiring, "certificates of n3: valid until");
      assertThat(KV.succeed("status", endpoints, "-w", "json").out())
          .contains("\"certificatesValidUntil\"");

      clock.shiftWallTime(Duration.ofDays(4));
      CommandLineFixture.Answer check = KV.run("upgrade", "check", endpoints);
      assertThat(check.code()).isOne();
      assertThat(check.out())
          .containsPattern("safe to stop a node: +no: .*of node n2 expired at")
          .contains("quoin.cluster.peer.tls.certificate");

      KV.succeed("certs", "create", "--dir", certs, "--force");
      KV.succeed("upgrade", "check", endpoints, "--wait", 60);
      assertThat(KV.succeed("status", endpoints).out()).doesNotContain("expire");
    } finally {
      nodes.parallelStream().forEach(Node::close);
    }
  }

  @Test
  void certificateOfAMovedFounderIsAcceptedOnceTheFileNamesItsHost() throws Exception {
    Path certs = directory.resolve("certs");
    KV.succeed("certs", "create", "--dir", certs, "--host", "localhost");
    int port = FreePorts.next(3);
    String moved = settings("n1", "netty", port, certs);
    Path file =
        Files.writeString(
            directory.resolve("n1.conf"), moved.replace("n2 = \"localhost", "n2 = \"127.0.0.1"));
    Tls tls =
        Tls.open(
            new TlsFiles(
                certs.resolve("node.pem"), certs.resolve("node.key"), certs.resolve("ca.pem")));
    try (Node node = Node.builder().settings(NodeSettings.read(file, Map.of())).start();
        PeerTransport peers = new NettyPeerTransportFactory().create(Platform.system(), tls)) {
      PeerLink link = peers.link(new Endpoint("localhost", port), node.config().clusterId(), "n2");
      Awaits.until(() -> {
        link.send(1, Bytes.EMPTY);
        return link.problem() != null;
      });
      assertThat(link.problem()).contains("quoin.cluster.founders");

      Files.writeString(file, moved);

      Awaits.until(() -> {
        link.send(1, Bytes.EMPTY);
        return link.isConnected() && link.problem() == null;
      });
    }
  }

  private static boolean canWrite(Node node, String seconds) {
    return KV.run(
                "put", "a", "1", "--endpoints", node.endpoints().get("main"), "--timeout", seconds)
            .code()
        == 0;
  }
}
