package dev.quoin.kv.cli.server;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.client.BreakerOptions;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Client guarantees on the real transports, which have few event loop threads. */
@Timeout(120)
class TransportsTest {
  private static final int CALLS = 20;

  @TempDir Path directory;

  private static ClientTransport transport(String name) {
    return name.equals("grpc") ? GrpcTransport.client() : NettyTransport.client();
  }

  @ParameterizedTest
  @ValueSource(strings = {"netty", "grpc"})
  void asyncCallbackCanMakeBlockingCallsWithoutDeadlock(String protocol) {
    String config =
        """
            quoin.store { engine = mmap, data = "%s" }
            quoin.listeners.main { transport = %s, endpoint = "localhost:0" }
            """
            .formatted(directory, protocol);
    try (Node node = TestNodes.start(config);
        Kv kv =
            KvClient.builder()
                .transport(transport(protocol))
                .endpoints(node.endpoints().get("main").toString())
                .build()) {
      Keyspace keyspace = kv.keyspace("default");
      keyspace.put(utf8("a"), utf8("b"));
      keyspace.put(utf8("b"), utf8("c"));
      AsyncKeyspace async = keyspace.async();
      List<CompletableFuture<Boolean>> chains = new ArrayList<>();
      for (int i = 0; i < CALLS; i++) {
        chains.add(
            async
                .get(utf8("a"))
                .thenApply(found -> keyspace.get(found.orElseThrow().value()).isPresent()));
      }
      for (CompletableFuture<Boolean> chain : chains) {
        assertThat(chain.orTimeout(60, TimeUnit.SECONDS).join()).isTrue();
      }
    }
  }

  /** Also covers an open circuit breaker, which trips after the first attempt here. */
  @ParameterizedTest
  @ValueSource(strings = {"netty", "grpc"})
  void refusedConnectionErrorNamesTheEndpoint(String protocol) {
    String endpoint = "localhost:" + FreePorts.next(1);
    // Loads the transport's classes, which could otherwise use up the short timeout below.
    try (ClientTransport warmUp = transport(protocol)) {
      assertThatThrownBy(
              () -> warmUp.connect(Endpoint.parse(endpoint), Duration.ofSeconds(30)).join())
          .hasMessageContaining("refused");
    }
    BreakerOptions breaker = BreakerOptions.defaults().calls(1, 1);
    try (Kv kv =
        KvClient.builder()
            .transport(transport(protocol))
            .endpoints(endpoint)
            .breaker(breaker.recovery(Duration.ofMinutes(1), 2))
            .timeout(Duration.ofMillis(700))
            .build()) {
      Keyspace keyspace = kv.keyspace("default");
      for (Runnable call :
          List.<Runnable>of(
              () -> keyspace.get(utf8("a")), () -> keyspace.put(utf8("a"), utf8("1")))) {
        KvException failure = catchThrowableOfType(KvException.class, call::run);
        assertThat(failure)
            .hasMessageContaining(endpoint)
            .hasMessageContaining("connection refused");
      }
    }
  }
}
