package dev.quoin.kv.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A real node with an HTTP listener, and a client for it. */
final class WebNode implements AutoCloseable {
  static final ObjectMapper JSON = new ObjectMapper();

  private final Node node;
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private WebNode(Node node) {
    this.node = node;
  }

  /** Starts a node. The settings are inserted into the block of its listener. */
  static WebNode start(Path directory, String settings) {
    String config =
        """
        quoin.store { data = "%s", durability = none }
        quoin.listeners.web { transport = http, endpoint = "localhost:0", %s }
        """
            .formatted(directory.toString().replace("\\", "\\\\"), settings);
    return new WebNode(Node.start(NodeConfig.parse(config, "test", Map.of())));
  }

  int port() {
    return node.endpoints().get("web").port();
  }

  /** Sends a request. Header names and values alternate. */
  HttpResponse<byte[]> send(String method, String target, byte[] body, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://localhost:" + port() + target))
            .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
  }

  HttpResponse<byte[]> send(String method, String target, String body, String... headers)
      throws IOException, InterruptedException {
    return send(method, target, body.getBytes(ISO_8859_1), headers);
  }

  HttpResponse<byte[]> get(String target, String... headers)
      throws IOException, InterruptedException {
    return send("GET", target, "", headers);
  }

  static JsonNode json(HttpResponse<byte[]> response) throws IOException {
    return JSON.readTree(response.body());
  }

  /** Sends raw bytes on a new connection, half-closes it and returns the whole response. */
  String sendRaw(String text) throws IOException {
    try (Socket socket = connect()) {
      socket.getOutputStream().write(text.getBytes(ISO_8859_1));
      socket.shutdownOutput();
      return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
    }
  }

  Socket connect() throws IOException {
    Socket socket = new Socket("localhost", port());
    socket.setSoTimeout(20_000);
    return socket;
  }

  @Override
  public void close() {
    node.close();
  }

  /** Applies a command to the catalog of the node's cluster. */
  void change(CatalogCommand command) {
    node.cluster().change(command, System.nanoTime() + Duration.ofSeconds(20).toNanos()).join();
  }
}
