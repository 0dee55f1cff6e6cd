package dev.quoin.kv.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The JWKS URL and the subjects in {@code quoin.security.tokens}. Nothing here connects. */
class TokenConfigTest {
  private static SecurityConfig.Tokens parse(String text, Map<String, String> environment) {
    return NodeConfig.parse(
            "quoin.security { enabled = true, tokens {\n" + text + "\n} }", "text", environment)
        .security()
        .tokens();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://login.example/keys?p=1",
        "HTTPS://login.example:8443",
        "http://localhost:8001/openid/v1/jwks",
        "http://127.0.0.1/keys",
        "http://[::1]/keys"
      })
  void jwksUrlMayBeHttpsOrLoopbackHttp(String url) {
    SecurityConfig.Tokens tokens =
        parse(
            "jwks.ca = ca.pem",
            Map.of(
                "QUOIN_SECURITY_TOKENS_JWKS_URL",
                url,
                "QUOIN_SECURITY_TOKENS_JWKS_BEARER_FILE",
                "/run/token"));
    assertThat(tokens.hasKeys()).isTrue();
    assertThat(tokens.jwks())
        .isEqualTo(
            new JwksConfig(
                URI.create(url),
                Path.of("ca.pem"),
                Path.of("/run/token"),
                Duration.ofMinutes(5),
                Duration.ofSeconds(5)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://login.example/keys",
        "http://localhost.example/keys",
        "http://127.0.0.1.example/keys",
        "https://ann:sesame@login.example/keys",
        "https://login.example:99999",
        "file:///etc/keys",
        "login.example/keys"
      })
  void insecureOrMalformedJwksUrlIsRejected(String url) {
    assertThatThrownBy(() -> parse("jwks.url = \"" + url + "\"", Map.of()))
        .hasMessageContainingAll("quoin.security.tokens.jwks.url", "an https:// URL")
        .hasMessageNotContaining("sesame");
    Duration second = Duration.ofSeconds(1);
    assertThatThrownBy(() -> new JwksConfig(URI.create(url), null, null, second, second))
        .hasMessageContaining("an https:// URL");
  }

  @Test
  void tokenSubjectsMayContainColonsAndDots() {
    String text =
        """
        subjects {
          "system:serviceaccount:shop:cart.v2" = [clerk, reader]
          "ann@example.com" = "clerk, reader"
          "auth0|5f7c" = []
          bob = [clerk]
        }
        """;
    assertThat(parse(text, Map.of("QUOIN_SECURITY_TOKENS_SUBJECTS_BOB", "admin")).subjects())
        .isEqualTo(
            Map.of(
                "system:serviceaccount:shop:cart.v2", List.of("clerk", "reader"),
                "ann@example.com", List.of("clerk", "reader"),
                "auth0|5f7c", List.of(),
                "bob", List.of("admin")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "subjects { ann.smith = [clerk] } | a subject in double quotes",
        "subjects { ann = [\"read:carts\"] } | a list of role names",
        "subjects = [ann] | a block",
        "jwks.ca = ca.pem | jwks.url",
        "jwks.url = \"https://login example\" | an https:// URL",
        "jwks.uri = x | did you mean quoin.security.tokens.jwks.url",
        "jwks.refresh = 1ms | a duration from 1000 ms",
        "keys = k.pem, jwks.url = \"https://login.example\" | set only one of them"
      })
  void invalidTokenSettingsAreRejectedWithAHint(String text, String message) {
    assertThatThrownBy(() -> parse(text, Map.of())).hasMessageContaining(message);
  }
}
