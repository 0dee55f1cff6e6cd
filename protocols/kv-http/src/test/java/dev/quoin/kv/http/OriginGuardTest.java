package dev.quoin.kv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The server rejects requests from pages of other origins, and accepts those of its own pages. */
final class OriginGuardTest {
  private static WebNode node;

  @BeforeAll
  static void start(@TempDir Path directory) {
    node = WebNode.start(directory, "settings.hosts = \"kv.example, Quoin.example\"");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @ParameterizedTest
  @CsvSource({
    "PUT, localhost:1, , 204",
    "PUT, localhost:1, http://localhost:1, 204",
    "PUT, 127.0.0.1:1, http://127.0.0.1:1, 204",
    "PUT, [::1]:1, http://[::1]:1, 204",
    "PUT, KV.example, https://kv.example, 204",
    "PUT, quoin.example:80, http://quoin.example:80, 204",
    "PUT, localhost:1, http://localhost:2, 403",
    "PUT, localhost:1, http://evil.example, 403",
    "PUT, localhost:1, null, 403",
    "PUT, evil.example:1, http://evil.example:1, 403",
    "PUT, evil.example:1, , 403",
    "GET, evil.example:1, , 403",
    "GET, localhost:1, http://evil.example, 403",
    "POST, localhost:1, http://evil.example, 403",
    "OPTIONS, localhost:1, http://evil.example, 403"
  })
  void foreignOriginOrUnknownHostGets403(String method, String host, String origin, int status)
      throws Exception {
    String head = method + " /v1/keyspaces/default/entries/a HTTP/1.1\r\nHost: " + host + "\r\n";
    String from = origin == null ? "" : "Origin: " + origin + "\r\n";
    String answer = node.sendRaw(head + from + "Content-Length: 1\r\n\r\nx");
    assertThat(answer)
        .startsWith("HTTP/1.1 " + status + " ")
        .doesNotContainIgnoringCase("Access-Control-Allow");
  }

  @ParameterizedTest
  @CsvSource({"cross-site, 403", "same-site, 403", "same-origin, 204", "none, 204"})
  void httpWriteWithoutAnOriginHeaderIsAllowedOrRefusedByItsSecFetchSiteHeader(
      String site, int status) throws Exception {
    assertThat(
            node.send("PUT", "/v1/keyspaces/default/entries/a", "x", "Sec-Fetch-Site", site)
                .statusCode())
        .isEqualTo(status);
  }

  @Test
  void publicHttpListenerAcceptsAnUnknownHostHeaderOnlyFromNonBrowserClients() {
    OriginGuard remote = new OriginGuard(false, "0.0.0.0", Set.of());
    HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
    request.headers().set("Host", "db.example").set("Accept-Language", "*");
    assertThatThrownBy(() -> remote.check(request)).isInstanceOf(HttpException.class);

    request.headers().set("Sec-Fetch-Mode", "cors");
    assertThatCode(() -> remote.check(request)).doesNotThrowAnyException();

    request.headers().set("Sec-Fetch-Site", "same-origin");
    assertThatThrownBy(() -> remote.check(request)).isInstanceOf(HttpException.class);
  }
}
