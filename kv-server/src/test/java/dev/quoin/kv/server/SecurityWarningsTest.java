package dev.quoin.kv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.server.config.NodeConfig;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SecurityWarningsTest {
  private static List<String> plaintextLogins(boolean isSecured) {
    String text =
        """
        quoin.security.enabled = %s
        quoin.listeners {
          a.endpoint = "0.0.0.0:1"
          b { endpoint = "0.0.0.0:2", tls { certificate = a, key = b } }
          c.endpoint = "[::1]:3"
        }
        """
            .formatted(isSecured);
    return SecurityWarnings.plaintextLogins(NodeConfig.parse(text, "test", Map.of()));
  }

  @Test
  void warningListsTheEndpointsWhereRemoteClientsLogInWithoutTls() {
    assertThat(plaintextLogins(true)).containsExactly("0.0.0.0:1 (a)");
    assertThat(plaintextLogins(false)).isEmpty();
  }
}
