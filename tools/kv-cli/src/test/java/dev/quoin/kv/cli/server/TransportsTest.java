package dev.quoin.kv.cli.server;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.cli.security.CertificateAuthority;
import dev.quoin.kv.client.BreakerOptions;
import dev.quoin.kv.client.BreakerState;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.client.RetryOptions;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.tck.fault.Proxy;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.netty.NettyOptions;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Client guarantees on the real transports, which have few event loop threads. */
@Timeout(120)
@Tag("integration")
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

  private static ClientTransport transport(String name, Tls tls) {
    return name.equals("grpc")
        ? GrpcTransport.client(GrpcOptions.defaults().tls(tls))
        : NettyTransport.client(NettyOptions.builder().tls(tls).build());
  }

  private static KvClientBuilder client(ClientTransport transport, Endpoint endpoint) {
    return KvClient.builder().transport(transport).endpoints(endpoint.toString());
  }

  private static Endpoint listener(Node node, String protocol) {
    return node.endpoints().get(protocol.equals("grpc") ? "grpc" : "main");
  }

  private static BreakerState breaker(KvClient client) {
    return client.status().nodes().get(0).breaker();
  }

  private static void awaitBreaker(KvClient client, BreakerState state)
      throws InterruptedException {
    while (breaker(client) != state) {
      Thread.sleep(1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"netty", "grpc"})
  void breakerOpensWhileTheNodeIsSilentAndClosesWithoutACall(String protocol) throws Exception {
    Proxy.Way way = new Proxy.Way();
    try (Node node = TestNodes.standaloneWithGrpc(directory);
        Proxy proxy = new Proxy(listener(node, protocol), way);
        KvClient client =
            client(transport(protocol), proxy.endpoint()).retry(RetryOptions.never()).build()) {
      Keyspace keyspace = client.keyspace("default");
      keyspace.put(utf8("a"), utf8("1"));

      way.towardsCaller().hold();
      for (int i = 0; i < CALLS; i++) {
        var _ = keyspace.withTimeout(Duration.ofMillis(50)).async().get(utf8("a"));
      }
      awaitBreaker(client, BreakerState.OPEN);
      way.towardsCaller().resume();
      awaitBreaker(client, BreakerState.CLOSED);

      assertThat(keyspace.get(utf8("a"))).isPresent();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"netty", "grpc"})
  void timeoutsOfOneThreadDoNotFailTheCallsOfAnother(String protocol) throws Exception {
    Proxy.Way way = new Proxy.Way();
    try (Node node = TestNodes.standaloneWithGrpc(directory);
        Proxy proxy = new Proxy(listener(node, protocol), way);
        KvClient client =
            client(transport(protocol), proxy.endpoint()).retry(RetryOptions.never()).build()) {
      Keyspace keyspace = client.keyspace("default");
      keyspace.put(utf8("a"), utf8("1"));

      way.towardsCaller().hold();
      List<CompletableFuture<?>> hasty = new ArrayList<>();
      for (int i = 0; i < CALLS; i++) {
        hasty.add(keyspace.withTimeout(Duration.ofMillis(20)).async().get(utf8("a")));
      }
      hasty.forEach(call -> assertThatThrownBy(call::join).hasCauseInstanceOf(KvException.class));
      way.towardsCaller().resume();

      assertThat(keyspace.get(utf8("a"))).isPresent();
      assertThat(breaker(client)).isEqualTo(BreakerState.CLOSED);
    }
  }

  /** Repeated, because gRPC's status depends on whether its call or the refusal comes first. */
  @Test
  void grpcClientOnTheNativePortFailsAtOnceAndNamesTheCause() {
    try (Node node = TestNodes.standalone(directory);
        ClientTransport grpc = transport("grpc")) {
      for (int i = 0; i < CALLS; i++) {
        try (KvClient client =
            client(grpc, listener(node, "netty"))
                .keepTransport()
                .retry(RetryOptions.never())
                .build()) {
          assertFails(ErrorCode.UNSUPPORTED, client::ping, "does not speak gRPC", "expects native");
        }
      }
    }
  }

  /** Starts a node whose certificate comes from a CA of its own, in {@code name/ca.pem}. */
  private Node startWithTls(String name) throws IOException {
    Path home = directory.resolve(name);
    CertificateAuthority.in(home).issue("node", List.of("localhost"), 90, false);
    String tls =
        "tls { certificate = \"%s\", key = \"%s\" }"
            .formatted(home.resolve("node.pem"), home.resolve("node.key"));
    return TestNodes.start(
        """
        quoin.store.data = "%s"
        quoin.listeners.main { endpoint = "localhost:0", %s }
        quoin.listeners.grpc { transport = grpc, endpoint = "localhost:0", %s }
        """
            .formatted(home.resolve("data"), tls, tls));
  }

  private Tls trusting(String name) {
    return Tls.open(TlsFiles.authority(directory.resolve(name).resolve("ca.pem")));
  }

  @Test
  @Tag("campaign")
  void grpcClientOnTheNativeTlsPortFailsAtOnceAndNamesTheCause() throws IOException {
    try (Node node = startWithTls("good");
        KvClient client =
            client(transport("grpc", trusting("good")), listener(node, "netty")).build()) {
      assertFails(ErrorCode.UNSUPPORTED, client::ping, "does not speak gRPC");
    }
  }

  @Test
  @Tag("campaign")
  void firstCallSucceedsWhenTheFirstEndpointHasAnUntrustedCertificate() throws IOException {
    try (Node bad = startWithTls("bad");
        Node good = startWithTls("good")) {
      for (String protocol : List.of("netty", "grpc")) {
        try (KvClient client =
            client(transport(protocol, trusting("good")), listener(bad, protocol))
                .endpoints(listener(good, protocol).toString())
                .build()) {
          assertThat(client.keyspace("default").get(utf8("a"))).isEmpty();
        }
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
