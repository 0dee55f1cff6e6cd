package dev.quoin.kv.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.Awaits;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** HTTP requests to a node with authentication enabled. */
@Tag("integration")
final class AuthenticationStepTest {
  private static final String ENTRY = "/v1/keyspaces/default/entries/a";

  private static String basic(String credentials) {
    byte[] bytes = credentials.getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(bytes);
  }

  @Test
  void everyHttpRequestIsAuthenticatedExceptTheReadinessProbe(@TempDir Path directory)
      throws Exception {
    String security =
        "}, quoin.security { enabled = true, administrator { name = root, password = \"pass:word\""
            + " }";
    try (WebNode node = WebNode.start(directory, security)) {
      String root = basic("root:pass:word");
      Awaits.until(
          "the administrator to exist",
          () -> node.send("PUT", ENTRY, "x", "Authorization", root).statusCode() == 204);
      assertThat(node.get(ENTRY, "Authorization", root).statusCode()).isEqualTo(200);

      // Reuses the connection of the authenticated request.
      HttpResponse<byte[]> anonymous = node.get(ENTRY);
      assertThat(anonymous.statusCode()).isEqualTo(401);
      assertThat(anonymous.headers().firstValue("WWW-Authenticate").orElseThrow())
          .startsWith("Basic realm=");
      assertThat(WebNode.json(anonymous).get("code").asString()).isEqualTo("UNAUTHENTICATED");
      for (String wrong : new String[] {basic("root:word"), basic("root"), "Basic ?", "Bearer x"}) {
        assertThat(node.get(ENTRY, "Authorization", wrong).statusCode()).isEqualTo(401);
      }
      assertThat(node.get("/readyz").statusCode()).isEqualTo(200);
    }
  }
}
