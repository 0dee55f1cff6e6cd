package dev.quoin.kv.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves the data of an embedded store to a standalone node and then to a cluster. */
@Tag("integration")
class GrowingStoreTest {
  @TempDir Path directory;

  private final CommandLineFixture kv = new CommandLineFixture();

  private String dump(Object... where) {
    return kv.run("dump", "-", "--keyspace", "users", where).out();
  }

  private Path config(String node, int peer, int founder) throws IOException {
    return Files.writeString(
        directory.resolve(node + ".conf"),
        """
        quoin {
          node.name = %s
          cluster { founders.n1 = "localhost:%s", peer.endpoint = "localhost:%s", shards = 1 }
          store.data = "%s"
          listeners.main.endpoint = "localhost:0"
        }
        """
            .formatted(node, founder, peer, directory.resolve(node)));
  }

  private static Node start(Path config) {
    return Node.start(NodeConfig.read(config, Map.of()), NodeParts.discovered());
  }

  private static boolean isFullyReplicated(Node node) {
    return node.cluster() != null
        && node.cluster().shardMap().pools().values().stream()
            .flatMap(pool -> pool.shards().stream())
            .map(ShardMap.Shard::replicas)
            .allMatch(replicas -> replicas.size() == 3);
  }

  @Test
  void embeddedStoreMigratesToAStandaloneNodeAndThenToACluster() throws Exception {
    Path store = directory.resolve("store");
    try (EmbeddedKv embedded = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(store)))) {
      Keyspace users = embedded.keyspace("users");
      for (int i = 0; i < 2_000; i++) {
        users.put(Bytes.utf8("user" + i), Bytes.utf8("value " + i));
      }
    }
    String served;
    try (Node node = TestNodes.standalone(store)) {
      Object endpoint = node.endpoints().get("main");
      kv.run("put", "late", "1", "--keyspace", "users", "--endpoints", endpoint);
      served = dump("--endpoints", endpoint);
    }
    assertThat(served.lines()).hasSize(2_001).contains("user7\tvalue 7", "late\t1");

    int port = FreePorts.next(3);
    Path first = config("n1", port, port);
    Object[] create = {"cluster", "create", "--from", store, "--config", first, "--route"};
    assertThat(kv.run(create, "user=tag").err()).contains("keyspace user, which is not among");
    assertThat(kv.run(create, "all").err()).contains("expected: whole, tag");
    assertThat(kv.run(create, "tag,whole").err()).contains("one rule for each keyspace");
    assertThat(kv.run(create, "tag").out())
        .contains("created n1 with keyspaces users")
        .contains("kv server --config");
    try (Node n1 = start(first);
        Node n2 = start(config("n2", port + 1, port));
        Node n3 = start(config("n3", port + 2, port))) {
      Object endpoint = n1.endpoints().get("main");
      for (String node : List.of("n2", "n3")) {
        Awaits.until(
            node + " to be admitted",
            () -> kv.run("node", "add", node, "--endpoints", endpoint).code() == 0);
      }
      Awaits.until("three replicas of every shard", () -> isFullyReplicated(n1));
      kv.succeed("pool", "split", "store", "--endpoints", endpoint);
      ShardMap map = n1.cluster().shardMap();
      assertThat(map.shards(map.keyspace("users"), KeyRange.all())).hasSize(2);
      assertThat(kv.succeed("get", "late", "--keyspace", "users", "--endpoints", endpoint).out())
          .isEqualTo("1");
      n1.close();
      String rest = n2.endpoints().get("main") + "," + n3.endpoints().get("main");
      assertThat(dump("--endpoints", rest)).isEqualTo(served);
    }
    assertThat(dump("--data", store)).isEqualTo(served);
  }

  @Test
  void oneCommandImportsAStoreIntoAllNodesOfANewCluster() throws Exception {
    Path store = directory.resolve("store");
    Version version;
    try (EmbeddedKv embedded = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(store)))) {
      for (int i = 0; i < 2_000; i++) {
        embedded.keyspace("users").put(Bytes.utf8("user" + i), Bytes.utf8("x".repeat(200) + i));
      }
      version =
          embedded
              .keyspace("counters")
              .put(
                  Bytes.utf8("visits"),
                  Bytes.utf8("7"),
                  PutOptions.ALWAYS.expiresAfter(Duration.ofDays(1)));
    }
    Object[] create = {"cluster", "create", "--from", store, "--nodes", "a,b,c"};
    assertThat(kv.run(create).err()).contains("both --nodes and --data");
    Path all = directory.resolve("all");
    assertThat(kv.succeed(create, "--data", all, "--route", "users=whole").out())
        .contains("counters, default, users");
    assertThat(kv.run(create, "--data", all).err()).contains("is not empty");

    int port = FreePorts.next(3);
    String founders =
        "a = \"localhost:%s\", b = \"localhost:%s\", c = \"localhost:%s\""
            .formatted(port, port + 1, port + 2);
    try (Closers nodes = new Closers()) {
      List<String> endpoints = new ArrayList<>();
      for (String name : List.of("a", "b", "c")) {
        String text =
            "quoin { node.name = %s, store.data = \"%s\", cluster.founders { %s }, listeners.main.endpoint = \"localhost:0\" }"
                .formatted(name, all.resolve(name), founders);
        Node node = Node.builder().settings(NodeSettings.parse(text, "test", Map.of())).start();
        nodes.add(node::close);
        endpoints.add(String.valueOf(node.endpoints().get("main")));
      }
      try (KvClient client =
          KvClient.builder()
              .transport(NettyTransport.client())
              .endpoints(endpoints.toArray(String[]::new))
              .build()) {
        Keyspace counters = client.keyspace("counters").withTimeout(Duration.ofMinutes(1));
        assertThat(counters.get(Bytes.utf8("visits")).orElseThrow().version()).isEqualTo(version);
        assertThat(
                kv.succeed(
                        "ttl", "visits", "--keyspace", "counters", "--endpoints", endpoints.get(0))
                    .out())
            .containsPattern("\\d");
        client.keyspace("new").put(Bytes.utf8("key"), Bytes.utf8("value"));
        assertThat(dump("--endpoints", endpoints.get(0))).isEqualTo(dump("--data", store));
      }
    }
  }
}
