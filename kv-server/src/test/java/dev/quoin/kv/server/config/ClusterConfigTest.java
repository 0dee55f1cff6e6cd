package dev.quoin.kv.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterConfigTest {
  private static final String FOUNDERS =
      "quoin.cluster.founders { n1 = \"a:1\", n2 = \"b:2\", n3 = \"c:3\" }\n";

  private static NodeConfig parse(String node, String more) {
    return NodeConfig.parse(
        FOUNDERS + "quoin.node.name = \"%s\"\n%s".formatted(node, more), "node.conf", Map.of());
  }

  private static ClusterConfig cluster(String node, String more) {
    return Objects.requireNonNull(parse(node, more).cluster());
  }

  @Test
  void minimalClusterConfigurationIsANodeNameAndTheInitialMembers() {
    NodeConfig config = parse("n2", "");
    ClusterConfig cluster = Objects.requireNonNull(config.cluster());
    assertThat(cluster.founders()).containsEntry("n3", new Endpoint("c", 3)).hasSize(3);
    assertThat(cluster.listen()).isEqualTo(new Endpoint("b", 2));
    assertThat(cluster.peer()).isEqualTo(new Endpoint("b", 2));
    assertThat(cluster.peerTransport()).isEqualTo("netty");
    assertThat(cluster.shards()).isEqualTo(3);
    assertThat(cluster.heartbeat()).isEqualTo(Duration.ofMillis(100));
    assertThat(cluster.logBytes()).isEqualTo(256 << 20);
    assertThat(config.clusterId()).isEqualTo("quoin");
    assertThat(config.listeners().get(0).options().clusterId()).isEqualTo("quoin");
    assertThat(config.store().durability()).isEqualTo(Durability.SYNC);
    assertThat(config.dispatch().model()).isEqualTo("event-loop");
    assertThat(config.dispatch().writesWait()).isFalse();
  }

  @Test
  void nodeOnAWildcardAddressAdvertisesItsHostName() {
    ClusterConfig founder = cluster("n1", "quoin.cluster.peer.endpoint = \"0.0.0.0:7500\"");
    assertThat(founder.listen()).isEqualTo(new Endpoint("0.0.0.0", 7500));
    assertThat(founder.peer()).isEqualTo(new Endpoint("a", 1));
    assertThat(founder.reached(new Endpoint("0.0.0.0", 9))).isEqualTo(new Endpoint("a", 9));
    assertThat(founder.reached(new Endpoint("x", 9))).isEqualTo(new Endpoint("x", 9));
    ClusterConfig later =
        cluster("n4", "quoin.cluster { host = d, peer.endpoint = \"[::]:7500\" }");
    assertThat(later.listen()).isEqualTo(new Endpoint("::", 7500));
    assertThat(later.peer()).isEqualTo(new Endpoint("d", 7500));
    assertThat(later.reached(new Endpoint("0.0.0.0", 9))).isEqualTo(new Endpoint("d", 9));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          n1 | quoin.store.durability = buffered | quoin.store.durability: buffered (expected: sync, because a cluster always syncs a write on a majority before acknowledging it)
          n1 | quoin.cluster.founders.n4 = here  | quoin.cluster.founders.n4: here (expected: host:port, such as localhost:7400)
          n1 | quoin.cluster.founders.n4 = "a:0" | quoin.cluster.founders.n4: a:0 (expected: host:port with a port other than 0)
          n1 | quoin.cluster.founders."a b" = "a:3" | quoin.cluster.founders: a b (expected: 1 to 64 letters, digits, '.', '_' or '-', not starting with '.' or '-')
          n1 | quoin.cluster.heartbeat = 2s      | quoin.cluster.heartbeat: 2s (expected: a duration from 10 ms to 1000 ms)
          n1 | quoin.cluster.pears = 2           | unknown setting quoin.cluster.pears (did you mean quoin.cluster.peer?)
          n1 | quoin.cluster.peer.prot = 2       | unknown setting quoin.cluster.peer.prot
          n1 | quoin.node.cluster-id = "a b"     | quoin.node.cluster-id: a b (expected: 1 to 64 letters
          n4 | quoin.cluster.shards = 3          | quoin.cluster.peer: no endpoint (expected: a peer endpoint for n4, which is not among the founders n1, n2, n3)
          n4 | quoin.cluster.peer.endpoint = "0.0.0.0:1" | quoin.cluster: no host (expected: the host name or address at which other nodes reach n4)
          """)
  void invalidClusterSettingsAreRejected(String node, String more, String message) {
    KvException invalid = catchThrowableOfType(KvException.class, () -> parse(node, more));
    assertThat(invalid).hasMessageContaining(message);
    assertThat(invalid.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }
}
