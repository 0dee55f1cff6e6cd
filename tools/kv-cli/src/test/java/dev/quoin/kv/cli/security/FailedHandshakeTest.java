package dev.quoin.kv.cli.security;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.transport.netty.NettyOptions;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client that distrusts a node's certificate at first, and is then given the right CA. */
@Timeout(60)
@Tag("integration")
class FailedHandshakeTest {
  @TempDir private static Path certs;
  @TempDir private Path directory;

  private final AtomicReference<SSLContext> trust = new AtomicReference<>(context("wrong"));
  private Node node;
  private KvClient client;

  @BeforeAll
  static void createCertificates() {
    for (String ca : List.of("right", "wrong")) {
      new CommandLineFixture()
          .succeed("certs", "create", "--dir", certs.resolve(ca), "--host", "localhost");
    }
  }

  private static SSLContext context(String ca) {
    return Tls.open(TlsFiles.authority(certs.resolve(ca).resolve("ca.pem"))).context();
  }

  private void start(String settings) {
    node =
        TestNodes.start(
            """
            quoin.store.data = "%1$s"
            quoin.listeners.main {
              endpoint = "localhost:0"
              tls { certificate = "%2$s/node.pem", key = "%2$s/node.key" }
            }
            """
                    .formatted(directory, certs.resolve("right"))
                + settings);
    client =
        KvClient.builder()
            .transport(
                NettyTransport.client(NettyOptions.builder().tls(Tls.client(trust::get)).build()))
            .endpoints(node.endpoints().get("main").toString())
            .build();
  }

  @AfterEach
  void stop() {
    client.close();
    node.close();
  }

  private void correctTrust() throws Exception {
    trust.set(context("right"));
    Awaits.until(() -> catchThrowable(client::describe) == null);
  }

  private static void assertUnsupported(boolean isOperation, ThrowingCallable call) {
    KvException failure = catchThrowableOfType(KvException.class, call);
    assertThat(failure.code()).isEqualTo(ErrorCode.UNSUPPORTED);
    assertThat(failure.isUnsupportedOperation()).isEqualTo(isOperation);
  }

  @Test
  void onlyTheNodesOwnRefusalIsAnUnsupportedOperation() throws Exception {
    start("");
    assertUnsupported(false, () -> client.admin().map());
    assertUnsupported(false, () -> client.capacity("pages"));
    assertUnsupported(false, () -> client.keyspace("pages").expiry(utf8("a")));
    assertUnsupported(false, () -> client.keyspace("pages").put(utf8("a"), utf8("1")));

    correctTrust();
    assertUnsupported(true, () -> client.admin().map());
  }

  @Test
  void mapViewStillKeepsExpiries() throws Exception {
    start("");
    TypedKeyspace<String, String> pages =
        client.keyspace("pages").typed(Codec.utf8(), Codec.utf8());
    Map<String, String> view = pages.asMap();
    assertUnsupported(false, () -> view.putAll(Map.of("a", "1")));

    correctTrust();
    pages.put("a", "1", PutOptions.ALWAYS.expiresAfter(Duration.ofHours(1)));
    view.put("a", "2");
    assertThat(pages.expiry("a")).isPresent();
  }

  @Test
  void keyspaceIsStillSpreadOnFirstUse() throws Exception {
    start(
        "quoin { node.name = n1, cluster.founders.n1 = \"localhost:%s\" }"
            .formatted(FreePorts.next(1)));
    client.admin().spreadOnFirstUse("pages");
    assertUnsupported(false, () -> client.keyspace("pages").get(utf8("a")));

    correctTrust();
    Awaits.until(
        () -> catchThrowable(() -> client.keyspace("pages").put(utf8("a"), utf8("1"))) == null);
    assertThat(node.cluster().catalog().keyspaces().get("pages").rule())
        .isEqualTo(RouteRule.whole());
  }
}
