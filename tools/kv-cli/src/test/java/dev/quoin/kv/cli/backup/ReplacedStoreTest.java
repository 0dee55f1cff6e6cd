package dev.quoin.kv.cli.backup;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a client whose store is replaced by another one at the same address. */
@Timeout(120)
@Tag("integration")
class ReplacedStoreTest {
  private static final CommandLineFixture KV = new CommandLineFixture();
  private static final ReadOptions SEQUENTIAL = ReadOptions.of(Consistency.SEQUENTIAL);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final int port = FreePorts.next(3);
  @TempDir private Path directory;

  private Node start(String data, boolean inCluster) {
    return TestNodes.start(
        """
        quoin {
          node.name = n1
          store.data = "%s"
          listeners.main.endpoint = "127.0.0.1:%s"
          listeners.grpc { transport = grpc, endpoint = "127.0.0.1:%s" }
          %s
        }
        """
            .formatted(
                directory.resolve(data),
                port,
                port + 1,
                inCluster ? "cluster.founders.n1 = \"127.0.0.1:" + (port + 2) + "\"" : ""));
  }

  private KvClient connect(String transport) {
    boolean isGrpc = transport.equals("grpc");
    return KvClient.builder()
        .transport(isGrpc ? GrpcTransport.client() : NettyTransport.client())
        .endpoints("127.0.0.1:" + (isGrpc ? port + 1 : port))
        .timeout(TIMEOUT)
        .build();
  }

  private static void fill(Keyspace keyspace, int entries, String value) {
    for (int i = 0; i < entries; i++) {
      keyspace.put(utf8("key" + i), utf8(value));
    }
  }

  private static void assertHistoryGone(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.HISTORY_GONE));
  }

  /** Serves one data directory and then another to the same client. */
  private void replace(String first, String second, String transport) {
    try (KvClient client = connect(transport)) {
      Keyspace orders = client.keyspace("orders");
      Watch open;
      try (Node _ = start(first, true)) {
        fill(orders, 60, "old");
        open = orders.watch(KeyRange.all());
      }
      try (open;
          var _ = start(second, true);
          KvClient other = connect(transport)) {
        fill(other.keyspace("orders"), 3, "new");
        assertThat(orders.get(utf8("key0"), SEQUENTIAL).orElseThrow().value())
            .isEqualTo(utf8("new"));
        assertThat(orders.scan(Scan.all().with(SEQUENTIAL)).entries()).hasSize(3);
        for (int i = 0; i < 10; i++) {
          orders.put(utf8("key" + i), utf8("newer"));
          assertThat(orders.get(utf8("key" + i), SEQUENTIAL).orElseThrow().value())
              .isEqualTo(utf8("newer"));
        }
        WatchOptions saved = WatchOptions.DEFAULT.from(open.token());
        assertHistoryGone(() -> open.next(TIMEOUT));
        assertHistoryGone(() -> other.keyspace("orders").watch(KeyRange.all(), saved));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"netty", "grpc"})
  void clusterFoundedAgainEndsWatchesAndServesSequentialReads(String transport) {
    replace("first", "second", transport);
  }

  @Test
  void backupRestoredASecondTimeEndsWatchesAndServesSequentialReads() {
    Path backups = directory.resolve("backups");
    try (Node node = start("original", true);
        KvClient client = connect("netty")) {
      fill(client.keyspace("orders"), 1, "original");
      KV.succeed("backup", "create", "--to", backups, "--endpoints", node.endpoints().get("main"));
    }
    KV.succeed("restore", "--from", backups, "--data", directory.resolve("first"));
    KV.succeed("restore", "--from", backups, "--data", directory.resolve("second"));
    replace("first/n1", "second/n1", "netty");
  }

  @Test
  void tokenOfAStandaloneNodeFailsOnAnotherStoreThatLacksItsKeyspace() {
    WatchOptions saved;
    try (Node _ = start("first", false);
        KvClient client = connect("netty")) {
      fill(client.keyspace("orders"), 1, "old");
      try (Watch watch = client.keyspace("orders").watch(KeyRange.all())) {
        saved = WatchOptions.DEFAULT.from(watch.token());
      }
    }
    for (boolean inCluster : new boolean[] {false, true}) {
      try (Node _ = start("second-" + inCluster, inCluster);
          KvClient client = connect("netty")) {
        client.keyspace("other").put(utf8("a"), utf8("b"));
        assertHistoryGone(() -> client.keyspace("orders").watch(KeyRange.all(), saved));
      }
    }
  }
}
