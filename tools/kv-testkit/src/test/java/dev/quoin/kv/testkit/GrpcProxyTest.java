package dev.quoin.kv.testkit;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Watch;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.client.RetryOptions;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A gRPC client reaches a node through a real proxy, which {@code .ci/install} provides. */
@Tag("integration")
@EnabledOnOs(OS.LINUX)
class GrpcProxyTest {
  private static final Bytes PAGE = utf8("x".repeat(20_000));

  /** Each configuration takes further settings, its own port and that of the node. */
  enum Proxy {
    NGINX(
        """
        daemon off;
        master_process off;
        pid nginx.pid;
        events {}
        http {
          access_log off;
          client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp;
          uwsgi_temp_path temp; scgi_temp_path temp;
          %s
          server {
            listen 127.0.0.1:%d http2;
            location / { grpc_pass grpc://127.0.0.1:%d; }
          }
        }
        """),
    HAPROXY(
        """
        defaults
          mode http
          timeout connect 5s
          timeout client 50s
          timeout server 50s
          %s
        listen quoin
          bind 127.0.0.1:%d proto h2
          server node 127.0.0.1:%d proto h2
        """);

    private final String configuration;

    Proxy(String configuration) {
      this.configuration = configuration;
    }
  }

  @TempDir Path directory;

  private final int port = FreePorts.next(1);
  private Node node;
  private Process process;

  @BeforeEach
  void startNode() {
    String settings = "quoin.listeners.main { endpoint = \"127.0.0.1:0\", transport = grpc }";
    Map<String, String> data = Map.of("QUOIN_STORE_DATA", directory.resolve("data").toString());
    node = Node.start(NodeConfig.parse(settings, "a test", data));
  }

  @AfterEach
  void stop() throws InterruptedException {
    if (process != null) {
      process.destroyForcibly().waitFor();
    }
    node.close();
  }

  private void start(Proxy proxy, String settings) throws IOException {
    int target = node.endpoints().get("main").port();
    Path file = directory.resolve("proxy.conf");
    Files.writeString(file, proxy.configuration.formatted(settings, port, target));
    List<String> command =
        proxy == Proxy.NGINX
            ? List.of("nginx", "-p", directory.toString(), "-e", "stderr", "-c", file.toString())
            : List.of("haproxy", "-db", "-f", file.toString());
    try {
      process =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(directory.resolve("proxy.log").toFile())
              .start();
    } catch (IOException e) {
      throw new AssertionError(command.get(0) + " is missing; run .ci/install nginx haproxy", e);
    }
    try (KvClient kv = client(false).build()) {
      kv.ping();
    }
  }

  private KvClientBuilder client(boolean isUnary) {
    return KvClient.builder()
        .transport(
            isUnary ? GrpcTransport.unaryClient(GrpcOptions.defaults()) : GrpcTransport.client())
        .endpoints("127.0.0.1:" + port)
        .timeout(Duration.ofSeconds(30));
  }

  @ParameterizedTest
  @EnumSource
  void streamStaysWithinTheDefaultLimitsAndNeedsNoRetry(Proxy proxy) throws IOException {
    start(proxy, "");
    try (KvClient kv = client(false).retry(RetryOptions.never()).build()) {
      Keyspace pages = kv.keyspace("pages");

      IntStream.range(0, 200).forEach(i -> pages.put(utf8("single-" + i), PAGE));
      IntStream.range(0, 1_000)
          .mapToObj(i -> pages.async().put(utf8("burst-" + i), PAGE))
          .toList()
          .forEach(CompletableFuture::join);

      assertThat(pages.count(KeyRange.all())).isEqualTo(1_200);
    }
  }

  /** nginx also ends a connection after 1,000 RPCs, and allows 128 at a time. */
  @ParameterizedTest
  @CsvSource({"NGINX, true", "HAPROXY, true", "NGINX, false", "HAPROXY, false"})
  void burstsOfCallsTakeEffectOnce(Proxy proxy, boolean isUnary) throws IOException {
    start(proxy, "");
    try (KvClient kv = client(isUnary).build()) {
      Keyspace counters = kv.keyspace("counters");
      counters.put(utf8("first"), PAGE);
      try (Watch watch = counters.watch(KeyRange.all())) {
        for (int round = 0; round < 5; round++) {
          IntStream.range(0, 600)
              .mapToObj(i -> counters.async().increment(utf8("count"), 1))
              .toList()
              .forEach(CompletableFuture::join);
        }

        assertThat(counters.increment(utf8("count"), 0)).isEqualTo(3_000);
        assertThat(watch.next(Duration.ofSeconds(30)).orElseThrow().key()).isEqualTo(utf8("count"));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "NGINX, client_max_body_size 100k;",
    "NGINX, grpc_read_timeout 300ms;",
    "HAPROXY, timeout server 300ms"
  })
  void callsOnAStreamThatTheProxyEndsAreResentAndTakeEffectOnce(Proxy proxy, String limit)
      throws IOException {
    start(proxy, limit);
    try (KvClient kv = client(false).build()) {
      Keyspace log = kv.keyspace("log");
      Bytes line = utf8("x".repeat(400));
      int lines = 0;

      for (long end = System.nanoTime() + 1_500_000_000L;
          lines < 1_000 || System.nanoTime() < end;
          lines++) {
        log.append(utf8("file-" + lines / 100), line);
      }

      long bytes = 0;
      for (int file = 0; file <= (lines - 1) / 100; file++) {
        bytes += log.get(utf8("file-" + file)).orElseThrow().value().length();
      }
      assertThat(bytes).isEqualTo((long) lines * line.length());
    }
  }

  @Test
  void requestAboveTheLimitOfTheProxyIsNotRepeatedAndAffectsNoOther() throws IOException {
    start(Proxy.NGINX, "");
    try (KvClient kv = client(false).build()) {
      Keyspace pages = kv.keyspace("pages");

      assertThatThrownBy(() -> pages.put(utf8("large"), Bytes.copyOf(new byte[1 << 20])))
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INTERNAL));
      pages.put(utf8("small"), PAGE);
    }
  }
}
