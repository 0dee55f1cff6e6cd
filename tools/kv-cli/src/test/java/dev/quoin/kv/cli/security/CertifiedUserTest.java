package dev.quoin.kv.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.cli.command.TransportKind;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.tck.Awaits;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A client certificate authenticates a user without a password. */
@Timeout(120)
@Tag("integration")
class CertifiedUserTest {
  private static final CommandLineFixture KV = new CommandLineFixture();

  @TempDir private static Path directory;
  private static Node node;

  @BeforeAll
  static void start() throws Exception {
    assertThat(KV.run("certs", "create", "--dir", directory).code()).isZero();
    for (String name : new String[] {"alice", "mallory"}) {
      assertThat(KV.run("certs", "client", name, "--dir", directory).code()).isZero();
    }
    Files.writeString(directory.resolve("password"), "sesame\n");
    String tls =
        "tls { certificate = \"%1$s/node.pem\", key = \"%1$s/node.key\", client-ca = \"%1$s/ca.pem\" }"
            .formatted(directory);
    String text =
        """
        quoin.store.data = "%1$s/store"
        quoin.security { enabled = true, administrator { name = boss, password = sesame } }
        quoin.listeners {
          netty { transport = netty, endpoint = "localhost:0", %2$s }
          grpc { transport = grpc, endpoint = "localhost:0", %2$s }
          http { transport = http, endpoint = "localhost:0", %2$s }
        }
        """
            .formatted(directory, tls);
    node = TestNodes.start(text);
    Object[] admin = {"--user", "boss", "--password-file", directory.resolve("password")};
    Awaits.until(
        "the administrator to exist", () -> run("mallory", "netty", "user", "list", admin) == 0);
    assertThat(run("mallory", "netty", "role", "create", "clerk", "read,write:default", admin))
        .isZero();
    KV.withInput("hers\n");
    assertThat(run("mallory", "netty", "user", "create", "alice", "--role", "clerk", admin))
        .isZero();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static int run(String holder, String transport, Object... words) {
    return answer(holder, transport, words).code();
  }

  private static Answer answer(String holder, String transport, Object... words) {
    return KV.run(
        words,
        "--endpoints",
        node.endpoints().get(transport),
        "--transport",
        transport,
        "--ca",
        directory.resolve("ca.pem"),
        "--cert",
        directory.resolve(holder + ".pem"),
        "--key",
        directory.resolve(holder + ".key"));
  }

  private static SSLContext sslContext(String holder) {
    TlsFiles files =
        new TlsFiles(
            directory.resolve(holder + ".pem"),
            directory.resolve(holder + ".key"),
            directory.resolve("ca.pem"));
    return Tls.open(files).context();
  }

  @ParameterizedTest
  @EnumSource(TransportKind.class)
  void clientCertificateAuthenticatesTheUserItNames(TransportKind kind) throws Exception {
    String name = kind.name().toLowerCase(Locale.ROOT);
    Awaits.until("the node to accept alice", () -> run("alice", name, "put", "k", "v") == 0);
    assertThat(answer("alice", name, "get", "k").out()).isEqualTo("v");
    assertThat(answer("alice", name, "user", "list").err())
        .contains("permission denied: user alice");
    assertThat(answer("mallory", name, "get", "k").err()).contains("user 'mallory' does not exist");
  }

  private static String firstLine(String holder, String lines) throws IOException {
    try (Socket socket =
        sslContext(holder)
            .getSocketFactory()
            .createSocket("localhost", node.endpoints().get("netty").port())) {
      socket.setSoTimeout(20_000);
      socket.getOutputStream().write((lines + "\r\nQUIT\r\n").getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8).split("\r\n", 2)[0];
    }
  }

  @Test
  void clientCertificateAuthenticatesRedisAndHttpClients() throws Exception {
    Awaits.until("the node to accept alice", () -> firstLine("alice", "SET r 1").equals("+OK"));
    assertThat(firstLine("mallory", "SET r 1")).startsWith("-NOAUTH");
    URI entry =
        URI.create(
            "https://localhost:%s/v1/keyspaces/default/entries/r"
                .formatted(node.endpoints().get("http").port()));
    for (String holder : new String[] {"alice", "mallory"}) {
      HttpClient client = HttpClient.newBuilder().sslContext(sslContext(holder)).build();
      HttpRequest get = HttpRequest.newBuilder(entry).build();
      assertThat(client.send(get, BodyHandlers.ofString()).statusCode())
          .as(holder)
          .isEqualTo(holder.equals("alice") ? 200 : 401);
      HttpRequest asAnother =
          HttpRequest.newBuilder(entry).header("Authorization", "Bearer no").build();
      assertThat(client.send(asAnother, BodyHandlers.ofString()).statusCode()).isEqualTo(401);
    }
  }
}
