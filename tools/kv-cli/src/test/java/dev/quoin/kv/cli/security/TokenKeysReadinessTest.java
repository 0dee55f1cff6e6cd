package dev.quoin.kv.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.tck.Awaits;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class TokenKeysReadinessTest {
  private static HttpResponse<String> get(Node node, String path) throws Exception {
    URI uri = URI.create("http://" + node.endpoints().get("web") + path);
    return HttpClient.newHttpClient()
        .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void nodeIsNotReadyUntilItHasFetchedTheJwks(@TempDir Path directory) throws Exception {
    AtomicInteger status = new AtomicInteger(503);
    HttpServer issuer =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), 0);
    issuer.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(status.get(), 0);
            exchange.getResponseBody().write("{\"keys\":[]}".getBytes(UTF_8));
          }
        });
    issuer.start();
    String settings =
        """
        quoin.store.data = "%s"
        quoin.listeners.web { transport = http, endpoint = "127.0.0.1:0" }
        quoin.listeners.main.endpoint = "127.0.0.1:0"
        quoin.security { enabled = true, administrator.password = sesame }
        quoin.security.tokens.jwks { url = "http://127.0.0.1:%s/keys", refresh = 1s }
        """
            .formatted(directory, issuer.getAddress().getPort());
    try (Node node = Node.start(NodeConfig.parse(settings, "test", Map.of()))) {
      assertThat(get(node, "/readyz").statusCode()).isEqualTo(503);
      assertThat(get(node, "/metrics").body())
          .containsPattern("\nquoin_server_token_keys_missing\\S* 1");
      assertThat(node.facts().get("warning_token_keys")).contains("jwks.url");

      status.set(200);
      Awaits.until("the warning is gone", () -> !node.facts().containsKey("warning_token_keys"));
      assertThat(get(node, "/readyz").statusCode()).isEqualTo(200);
      assertThat(get(node, "/metrics").body())
          .containsPattern("\nquoin_server_token_keys_missing\\S* 0");
    } finally {
      issuer.stop(0);
    }
  }
}
