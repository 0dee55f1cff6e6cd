package dev.quoin.kv.cli.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that speak TLS to each other, over each wire. */
@Timeout(120)
class TlsClusterTest {
  private static final CommandLineFixture KV = new CommandLineFixture();

  @TempDir private Path directory;

  private Node node(String name, String wire, int port, Path certs) {
    String text =
        """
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
            .formatted(name, directory, port, port + 1, port + 2, wire, certs);
    return Node.start(NodeConfig.parse(text, "test", Map.of()), NodeParts.discovered());
  }

  @ParameterizedTest
  @ValueSource(strings = {"netty", "grpc"})
  void nodesOfOneAuthorityAreACluster(String wire) throws Exception {
    Path certs = directory.resolve("certs");
    Path others = directory.resolve("others");
    assertThat(KV.run("certs", "create", "--dir", certs).code()).isZero();
    assertThat(KV.run("certs", "create", "--dir", others).code()).isZero();
    int port = FreePorts.next(3);
    List<Node> nodes = new ArrayList<>();
    try {
      nodes.add(node("n1", wire, port, certs));
      nodes.add(node("n2", wire, port, certs));
      try (Node stranger = node("n3", wire, port, others)) {
        assertThat(isServed(nodes.get(0), "1"))
            .as("%s has a certificate of another authority", stranger.name())
            .isFalse();
      }
      nodes.add(node("n3", wire, port, certs));
      Awaits.until("all founders have met", () -> isServed(nodes.get(0), "20"));
    } finally {
      nodes.parallelStream().forEach(Node::close);
    }
  }

  private static boolean isServed(Node node, String seconds) {
    return KV.run(
                "put", "a", "1", "--endpoints", node.endpoints().get("main"), "--timeout", seconds)
            .code()
        == 0;
  }
}
