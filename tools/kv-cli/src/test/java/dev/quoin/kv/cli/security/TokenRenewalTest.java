package dev.quoin.kv.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.cli.command.TransportKind;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.PoolOptions;
import dev.quoin.kv.client.RetryOptions;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.FakeClock;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tokens last five seconds, and a test expires them by advancing the node's wall clock. */
@Tag("integration")
class TokenRenewalTest {
  private static final FakeClock CLOCK = new FakeClock(Platform.system().clock());
  private static SecureNode node;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node = SecureNode.withoutUsers(directory, Platform.system().withClock(CLOCK));
    Awaits.until(
        "the accounts are loaded", () -> node.send("AUTH default " + token()).contains("+OK"));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static String token() {
    long aheadMillis = CLOCK.wallMillis() - System.currentTimeMillis();
    return node.adminToken(Duration.ofMillis(aheadMillis + 5_000));
  }

  private static void expireTokens() {
    CLOCK.shiftWallTime(Duration.ofSeconds(40));
  }

  private static Endpoint endpoint(TransportKind kind) {
    return Endpoint.parse("localhost:" + node.port(kind.name().toLowerCase(Locale.ROOT)));
  }

  @ParameterizedTest
  @EnumSource(TransportKind.class)
  void writesAndWatchesSucceedWithoutRetriesWhenTheAuthTokenExpires(TransportKind kind)
      throws Exception {
    try (KvClient client =
        KvClient.builder()
            .transport(kind.client(null))
            .endpoints(endpoint(kind).toString())
            .pool(PoolOptions.defaults().connections(3, 3))
            .retry(RetryOptions.defaults().attempts(1))
            .credentials(() -> Credentials.ofToken(token()))
            .build()) {
      Keyspace keyspace = client.keyspace("default");
      Bytes key = Bytes.utf8(kind.name());
      try (var watch = keyspace.watch(KeyRange.prefix(key))) {
        for (int round = 0; round < 3; round++) {
          Awaits.until("the pool is full", () -> client.status().nodes().get(0).connections() == 3);
          expireTokens();
          Stream.generate(() -> keyspace.async().increment(key, 1))
              .limit(30)
              .toList()
              .forEach(CompletableFuture::join);
          for (int i = 0; i < 30; i++) {
            assertThat(watch.next(Duration.ofSeconds(20))).isNotEmpty();
          }
        }
      }
      assertThat(keyspace.increment(key, 1)).isEqualTo(91);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "PING\r\n", "SET late 1\r\n"})
  void aRedisConnectionIsClosedWhenItsTokenExpires(String command) throws IOException {
    try (Socket socket = loggedIn("SELECT 0")) {
      expireTokens();
      socket.getOutputStream().write(command.getBytes(UTF_8));
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
    assertThat(node.send("AUTH default " + token(), "EXISTS late")).containsExactly("+OK", ":0");
  }

  @ParameterizedTest
  @CsvSource({
    "WATCH half, MULTI;SET half 1;EXEC, +OK -NOAUTH -NOAUTH",
    "WATCH half, PING;MULTI;SET half 1;EXEC, -NOAUTH +OK -NOAUTH -NOAUTH",
    "WATCH half, GET half;WATCH half, -NOAUTH",
    "WATCH half, UNWATCH, -NOAUTH",
    "MULTI, SET half 1;EXEC, -NOAUTH -NOAUTH",
    "MULTI, DISCARD, -NOAUTH"
  })
  void redisTransactionFailsWithNoauthWhenItsTokenExpires(String begin, String rest, String replies)
      throws IOException {
    try (Socket socket = loggedIn(begin)) {
      // Waits for the periodic check that closes idle connections.
      try (Socket idle = loggedIn("SELECT 0")) {
        expireTokens();
        assertThat(idle.getInputStream().read()).isEqualTo(-1);
      }
      socket.getOutputStream().write((rest + ";PING;").replace(";", "\r\n").getBytes(UTF_8));
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8).lines())
          .map(line -> line.split(" ", 2)[0])
          .containsExactly(replies.split(" ", -1));
    }
    assertThat(node.send("AUTH default " + token(), "EXISTS half")).containsExactly("+OK", ":0");
  }

  /** Opens a Redis connection and sends one command, which must reply with OK. */
  private static Socket loggedIn(String command) throws IOException {
    Socket socket = new Socket("localhost", node.port("netty"));
    socket.setSoTimeout(20_000);
    socket
        .getOutputStream()
        .write(("AUTH default " + token() + "\r\n" + command + "\r\n").getBytes(UTF_8));
    assertThat(socket.getInputStream().readNBytes(10)).asString(UTF_8).isEqualTo("+OK\r\n+OK\r\n");
    return socket;
  }

  @ParameterizedTest
  @EnumSource(TransportKind.class)
  void blockingOrThrowingSslContextSupplierFailsTheConnectAttempt(TransportKind kind) {
    CompletableFuture<SSLContext> context = new CompletableFuture<>();
    RuntimeException thrown = new IllegalStateException("no key store");
    try (ClientTransport transport = kind.client(Tls.client(context::join))) {
      try {
        assertThatThrownBy(() ->
                transport.connect(endpoint(kind), Duration.ofMillis(20)).get(20, TimeUnit.SECONDS))
            .hasMessageContainingAll("SSLContext supplier", "within 20 ms");
      } finally {
        context.completeExceptionally(thrown);
      }
      assertThatThrownBy(() -> transport.connect(endpoint(kind), Duration.ofSeconds(20)).get())
          .hasRootCause(thrown);
    }
  }

  @ParameterizedTest
  @EnumSource(TransportKind.class)
  void aTokenThatExpiresWhileConnectingIsReplaced(TransportKind kind) {
    String expired = token();
    expireTokens();
    AtomicLong fetches = new AtomicLong();
    try (KvClient client =
        KvClient.builder()
            .transport(kind.client(null))
            .endpoints(endpoint(kind).toString())
            .credentials(
                () -> Credentials.ofToken(fetches.getAndIncrement() == 0 ? expired : token()))
            .build()) {
      client.ping();
      assertThat(fetches).hasValue(2);
    }
  }
}
