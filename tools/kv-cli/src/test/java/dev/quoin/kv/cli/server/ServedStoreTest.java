package dev.quoin.kv.cli.server;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.Watch;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses an application's store directly and over the network at the same time. */
@Tag("integration")
final class ServedStoreTest {
  private static final Duration WAIT = Duration.ofSeconds(20);

  @TempDir Path directory;
  private final CommandLineFixture command = new CommandLineFixture();

  private static Node serve(EmbeddedKv kv, String settings) {
    String listener = "quoin.listeners.main.endpoint = \"localhost:0\"\n";
    return Node.builder()
        .store(kv)
        .settings(NodeSettings.parse(listener + settings, "test", Map.of()))
        .start();
  }

  private static String address(Node node) {
    return String.valueOf(node.endpoints().get("main"));
  }

  private static Kv connect(Node node) {
    return KvClient.builder().transport(NettyTransport.client()).endpoints(address(node)).build();
  }

  @Test
  void directAndServedTransactionsLoseNoUpdateAndBothWatchesSeeAll() {
    try (EmbeddedKv direct = EmbeddedKv.open(directory);
        Node node = serve(direct, "");
        Kv client = connect(node)) {
      direct.keyspace("shop").put(utf8("count"), utf8("0"));
      try (Watch near = direct.keyspace("shop").watch(KeyRange.all());
          Watch far = client.keyspace("shop").watch(KeyRange.all())) {
        for (int round = 0; round < 100; round++) {
          CompletableFuture.allOf(
                  client.transactAsync(ServedStoreTest::addOne),
                  direct.transactAsync(ServedStoreTest::addOne))
              .join();
        }
        for (Watch watch : List.of(near, far)) {
          for (int count = 1; count <= 200; count++) {
            assertThat(watch.next(WAIT).orElseThrow().value()).contains(utf8("" + count));
          }
        }
      }
    }
  }

  private static int addOne(Transaction transaction) {
    int next =
        Integer.parseInt(transaction.get("shop", utf8("count")).orElseThrow().value().toUtf8()) + 1;
    transaction.put("shop", utf8("count"), utf8("" + next));
    return next;
  }

  @Test
  void lockHasOneHolderAndPassesInBothDirections() {
    try (EmbeddedKv direct = EmbeddedKv.open(directory);
        Node node = serve(direct, "");
        Kv client = connect(node);
        Lease near = direct.lease(WAIT);
        Lease far = client.lease(WAIT)) {
      var hold = near.lock("job").lock(WAIT);
      for (Lease next : List.of(far, near, far, near)) {
        assertThat(next.lock("job").tryLock()).isEmpty();
        var waiting = CompletableFuture.supplyAsync(() -> next.lock("job").lock(WAIT));
        hold.close();
        hold = waiting.join();
      }
      hold.close();
    }
  }

  @Test
  void commandIsSentToTheAddressAndBacksUpThere(@TempDir Path other) {
    Path backups = other.resolve("backups");
    Path restored = other.resolve("restored");
    try (EmbeddedKv kv = EmbeddedKv.open(directory);
        Node node = serve(kv, "")) {
      kv.keyspace("default").put(utf8("key"), utf8("value"));
      assertThat(command.run("scan", "--data", directory).err())
          .contains("served at " + address(node), "--endpoints");
      command.succeed("backup", "create", "--to", backups, "--endpoints", address(node));
      command.succeed("restore", "--from", backups, "--data", restored);
      assertThat(command.succeed("scan", "--data", restored).out()).isEqualTo("key\tvalue\n");

      command.succeed("backup", "create", "--to", backups, "--endpoints", address(node));
      assertThat(command.run("backup", "create", "--to", backups, "--data", restored).err())
          .contains("--take-over")
          .doesNotContain("choose another");
    }
  }

  @Test
  void onlyClientsMustAuthenticate(@TempDir Path other) throws Exception {
    Path password = Files.writeString(other.resolve("password"), "a-long-test-password");
    try (EmbeddedKv kv = EmbeddedKv.open(directory);
        Node node =
            serve(
                kv,
                "quoin.security { enabled = true, administrator.password = a-long-test-password }")) {
      kv.keyspace("default").put(utf8("key"), utf8("value"));
      Object[] get = {"get", "key", "--endpoints", address(node)};
      Object[] login = {"--user", "admin", "--password-file", password};
      Awaits.until(
          "the node to create the administrator", () -> command.run(get, login).code() == 0);
      assertThat(command.run(get).err()).contains("authenticate with");
      assertThat(command.succeed(get, login).out()).isEqualTo("value");
    }
  }
}
