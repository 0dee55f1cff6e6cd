package dev.quoin.kv.cli.server;

import static dev.quoin.kv.Bytes.utf8;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.cli.command.TransportKind;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.trace.Span;
import dev.quoin.kv.spi.trace.Tracer;
import dev.quoin.kv.spi.transport.Endpoint;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how each transport propagates trace context, and when the node starts a trace. */
@Tag("integration")
final class TracedTransportsTest {
  private static final String PARENT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

  private final List<String> spans = new CopyOnWriteArrayList<>();
  private Node node;

  /** A span with a fixed context, which its children record as their parent. */
  private record FakeSpan(String context) implements Span {
    @Override
    public Span set(String attribute, String value) {
      return this;
    }

    @Override
    public Span set(String attribute, long value) {
      return this;
    }

    @Override
    public void failedAttempt(ErrorCode why) {}

    @Override
    public void end(@Nullable ErrorCode failure) {}
  }

  private Span begin(Span.Kind kind, String name, @Nullable String parent) {
    spans.add(kind + " " + name + " < " + parent);
    return new FakeSpan(kind + "-span with=state");
  }

  @BeforeEach
  void start(@TempDir Path directory) {
    String config =
        """
        quoin.store { engine = mmap, data = "%s" }
        quoin.listeners {
          main { transport = netty, endpoint = "localhost:0" }
          grpc { transport = grpc, endpoint = "localhost:0" }
          web  { transport = http, endpoint = "localhost:0" }
        }
        """
            .formatted(directory.resolve("data"));
    node =
        Node.start(
            NodeConfig.parse(config, "test", Map.of()), NodeParts.discovered().tracer(this::begin));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private void put(TransportKind kind, String listener, Tracer tracer) {
    try (Kv kv =
        KvClient.builder()
            .transport(kind.client(null))
            .endpoints(node.endpoints().get(listener).toString())
            .tracer(tracer)
            .build()) {
      kv.keyspace("default").put(utf8("k"), utf8("v"));
    }
  }

  private void putByHttp(String... headers) throws Exception {
    URI entry =
        URI.create("http://" + node.endpoints().get("web") + "/v1/keyspaces/default/entries/k");
    HttpRequest.Builder request = HttpRequest.newBuilder(entry).PUT(BodyPublishers.ofString("v"));
    HttpRequest put = headers.length == 0 ? request.build() : request.headers(headers).build();
    assertThat(HttpClient.newHttpClient().send(put, BodyHandlers.discarding()).statusCode())
        .isLessThan(300);
  }

  @Test
  void traceContextPropagatesOverNettyAndGrpc() {
    put(TransportKind.NETTY, "main", this::begin);
    put(TransportKind.GRPC, "grpc", this::begin);
    List<String> call =
        List.of(
            "CLIENT put default < null",
            "SERVER put default < CLIENT-span with=state",
            "INTERNAL apply < SERVER-span with=state");
    assertThat(spans.subList(0, 3)).isEqualTo(call);
    assertThat(spans.subList(3, spans.size())).isEqualTo(call);
  }

  @Test
  void serverCreatesNoTraceSpanForANettyOrGrpcClientWithTracingDisabled() {
    put(TransportKind.NETTY, "main", Tracer.NONE);
    put(TransportKind.GRPC, "grpc", Tracer.NONE);
    assertThat(spans).isEmpty();
  }

  @Test
  void traceContextPropagatesThroughW3cHttpHeaders() throws Exception {
    putByHttp("traceparent", PARENT, "tracestate", "shop=7", "tracestate", "bank=8");
    assertThat(spans)
        .containsExactly(
            "SERVER put default < " + PARENT + " shop=7, bank=8",
            "INTERNAL apply < SERVER-span with=state");
  }

  @Test
  void httpAndRedisRequestsWithoutTraceContextStartARootSpan() throws Exception {
    putByHttp();
    Endpoint main = node.endpoints().get("main");
    try (Socket socket = new Socket(main.host(), main.port())) {
      socket.getOutputStream().write("SET k v\r\n".getBytes(US_ASCII));
      assertThat(socket.getInputStream().readNBytes(5)).isEqualTo("+OK\r\n".getBytes(US_ASCII));
    }
    assertThat(spans).filteredOn("SERVER put default < null"::equals).hasSize(2);
  }
}
