package dev.quoin.kv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.server.config.NodeConfig;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SecurityWarningsTest {
  private static final String FOUNDERS =
      "quoin.cluster { founders.n1 = \"0.0.0.0:7500\", host = kv1.example }, quoin.node.name ="
          + " n1\n";

  private static Iterable<String> plaintextEndpoints(String text) {
    return SecurityWarnings.plaintextEndpoints(NodeConfig.parse(text, "test", Map.of()));
  }

  @Test
  void warningListsNonLoopbackEndpointsWithoutTls() {
    String tls = "tls { certificate = a, key = b }";
    assertThat(plaintextEndpoints("")).isEmpty();
    assertThat(
            plaintextEndpoints(
                "quoin.listeners { a.endpoint = \"127.0.0.1:1\", b.endpoint = \"[::1]:2\" }"))
        .isEmpty();
    assertThat(
            plaintextEndpoints(
                "quoin.listeners { a.endpoint = \"0.0.0.0:1\", b { endpoint = \"0.0.0.0:2\", "
                    + tls
                    + " } }"))
        .containsExactly("0.0.0.0:1 (a)");
    assertThat(plaintextEndpoints(FOUNDERS)).containsExactly("0.0.0.0:7500 (other nodes)");
    assertThat(
            plaintextEndpoints(
                FOUNDERS + "quoin.cluster.peer.tls { certificate = a, key = b, ca = c }"))
        .isEmpty();
  }

  @Test
  void warningIsRaisedWhenSecurityIsEnabledWithoutPeerTls() {
    String users = "quoin.security.enabled = true\n";
    String tls = "quoin.cluster.peer.tls { certificate = a, key = b, ca = c }";
    assertThat(List.of(FOUNDERS + users, FOUNDERS + users + tls, FOUNDERS, users))
        .map(
            text -> SecurityWarnings.hasUsersButOpenPeers(NodeConfig.parse(text, "test", Map.of())))
        .containsExactly(true, false, false, false);
  }

  @Test
  void warningListsPublicTlsEndpointsThatAuthenticateNoClient() {
    String open =
        "quoin.listeners.a { endpoint = \"0.0.0.0:1\", tls { certificate = a, key = b } }\n";
    assertThat(
            List.of(
                open,
                open + "quoin.security.enabled = true",
                open + "quoin.listeners.a.tls.client-ca = c",
                open.replace("0.0.0.0", "127.0.0.1")))
        .map(
            text ->
                SecurityWarnings.anonymousTlsEndpoints(NodeConfig.parse(text, "test", Map.of()))
                    .size())
        .containsExactly(1, 0, 0, 0);
  }
}
