package dev.quoin.kv.server;

import static dev.quoin.kv.ErrorCode.INVALID_ARGUMENT;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.quoin.kv.server.config.NodeConfig;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The nodes use the loopback transport, so no address here is bound. */
final class OpenPortsTest {
  private static final String OPEN = "listeners.main.endpoint = \"0.0.0.0:7400\"";
  private static final String TLS = ", listeners.main.tls { certificate = a, key = b }";
  private static final String CLUSTER =
      "cluster { founders.test = \"localhost:7500\", peer.transport = loopback }";
  private static final String OPEN_PEERS = CLUSTER + ", cluster.peer.endpoint = \"0.0.0.0:7500\"";
  private static final String USERS = ", security { enabled = true, administrator.password = p }";
  private static final String TRUSTED = ", cluster.peer.trusted-network = true";
  private static final String PEER_TLS = ", cluster.peer.tls { certificate = a, key = b, ca = c }";

  @TempDir Path directory;
  private final NodeParts parts = new Nodes().parts();

  private NodeConfig config(String settings) {
    return Nodes.config(directory.resolve("data"), "quoin { " + settings + " }");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        OPEN + "| 0.0.0.0:7400 (main); set quoin.security.enabled",
        OPEN + TLS + "| set quoin.security.enabled",
        "listeners.more { transport = loopback, endpoint = \"[::]:1\" } | (more)",
        OPEN_PEERS + "| 0.0.0.0:7500 (the peer port)",
        CLUSTER + USERS + "| set quoin.cluster.peer.trusted-network",
        CLUSTER + USERS + ", cluster.peer.trusted-network = false | set quoin.cluster.peer.tls"
      })
  void startAndCheckRefuseAnUndecidedPortAndCreateNothing(String settings, String advice) {
    NodeConfig config = config(settings);
    assertFails(INVALID_ARGUMENT, () -> Node.start(config, parts), advice);
    assertThat(NodeCheck.problems(config, parts)).anyMatch(e -> e.getMessage().contains(advice));
    assertThat(directory).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "listeners.main.endpoint = \"[::1]:1\"",
        CLUSTER,
        OPEN + USERS,
        OPEN + ", security.enabled = false",
        OPEN + TLS + ", listeners.main.tls.client-ca = c",
        OPEN_PEERS + ", security.enabled = false",
        OPEN_PEERS + TRUSTED,
        OPEN_PEERS + PEER_TLS,
        OPEN_PEERS + USERS + TRUSTED,
        OPEN_PEERS + USERS + PEER_TLS
      })
  void loopbackAndDecidedPortsAreAccepted(String settings) {
    assertThatNoException().isThrownBy(() -> OpenPorts.check(config(settings)));
  }

  @Test
  void variablesDecideAsTheFileDoes() {
    String image = "QUOIN_DEFAULT_ENDPOINT";
    assertFails(
        INVALID_ARGUMENT,
        () -> OpenPorts.check(NodeConfig.parse("", "test", Map.of(image, "0.0.0.0:7400"))),
        "quoin.security.enabled");
    OpenPorts.check(
        NodeConfig.parse(
            "", "test", Map.of(image, "0.0.0.0:7400", "QUOIN_SECURITY_ENABLED", "false")));
  }

  @Test
  void trustedNetworkAppliesOnlyToTheConfigurationThatDeclaresIt() {
    assertThat(NodeCheck.problems(config(CLUSTER + USERS + TRUSTED), parts)).isEmpty();
    assertThat(NodeCheck.problems(config(CLUSTER + USERS), parts)).hasSize(1);
  }
}
