package dev.quoin.kv.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the console behind nginx, under a host name and a path prefix. */
final class ConsoleProxyTest extends ConsoleFixture {
  private static final String CONFIGURATION =
      """
      daemon off;
      master_process off;
      pid nginx.pid;
      events {}
      http {
        access_log off;
        client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp;
        uwsgi_temp_path temp; scgi_temp_path temp;
        server {
          listen 127.0.0.1:%s;
          location /tools/quoin/ {
            # The target is passed on as it was sent, because nginx would decode the %%2F in a key.
            rewrite ^ $request_uri;
            rewrite ^/tools/quoin(/.*) $1 break;
            proxy_pass http://127.0.0.1:%s$uri;
            proxy_http_version 1.1;
            proxy_set_header Host $http_host;
          }
        }
      }
      """;

  @Test
  void consoleListsEditsAndReportsAnOutageBehindAReverseProxy(@TempDir Path directory)
      throws Exception {
    int port = FreePorts.next(1);
    int nodePort = FreePorts.next(1);
    String settings =
        "endpoint = \"127.0.0.1:%s\", settings.hosts = \"%s\"".formatted(nodePort, Browser.NAME);
    Process proxy = startProxy(directory, port, nodePort);
    try {
      Awaits.until("nginx to listen", () -> isListening(port));
      try (WebNode behind = WebNode.start(directory.resolve("data"), settings)) {
        for (int i = 100; i <= 150; i++) {
          behind.send("PUT", ENTRIES + "rows%2F" + i, "old");
        }
        browser.open("http://%s:%s/tools/quoin/".formatted(Browser.NAME, port));
        browser.awaitText("#nodes", "uptime");
        assertThat(browser.eval("location.pathname")).isEqualTo("/tools/quoin/console");

        browser.click("Keys");
        browser.click("Next");
        browser.click("rows/150");
        browser.awaitValue("old");
        browser.fill("textarea", "new");
        browser.click("Save");
        browser.awaitText(MESSAGE, "Saved.");
        assertThat(behind.get(ENTRIES + "rows%2F150").body()).asString().isEqualTo("new");
      }
      browser.awaitText("#stale", "is not responding (status 502)");

      try (WebNode _ = WebNode.start(directory.resolve("data"), settings)) {
        Awaits.until("the banner to go", () -> browser.text("#stale").isEmpty());
      }
    } finally {
      proxy.destroyForcibly().waitFor();
    }
  }

  private static Process startProxy(Path directory, int port, int nodePort) throws IOException {
    Path file =
        Files.writeString(directory.resolve("nginx.conf"), CONFIGURATION.formatted(port, nodePort));
    try {
      return new ProcessBuilder(
              "nginx", "-p", directory.toString(), "-e", "stderr", "-c", file.toString())
          .redirectErrorStream(true)
          .redirectOutput(directory.resolve("nginx.log").toFile())
          .start();
    } catch (IOException e) {
      throw new AssertionError("nginx is missing; run .ci/install nginx", e);
    }
  }

  private static boolean isListening(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }
}
