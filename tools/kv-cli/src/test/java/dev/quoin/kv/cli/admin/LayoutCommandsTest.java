package dev.quoin.kv.cli.admin;

import static java.util.Comparator.comparing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.cli.dev.LocalNodes;
import dev.quoin.kv.client.ClusterAdmin;
import dev.quoin.kv.internal.status.StatusFacts;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.tck.Awaits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Splits, quotas, maintenance and compaction, on real nodes. */
@Timeout(240)
@Tag("integration")
final class LayoutCommandsTest {
  @TempDir Path directory;
  private String endpoints = "";

  private Answer run(String command) {
    return new CommandLineFixture()
        .run((Object[]) (command + " --endpoints " + endpoints).split(" ", -1));
  }

  private String succeed(String command) {
    Answer answer = run(command);
    assertThat(answer.code()).as(answer.err()).isZero();
    return answer.out();
  }

  private String fail(String command) {
    Answer answer = run(command);
    assertThat(answer.code()).as(answer.out()).isNotZero();
    return answer.err();
  }

  private LocalNodes start(int count, Map<String, String> settings) throws Exception {
    LocalNodes nodes = new LocalNodes(directory, count, 0, settings);
    endpoints = nodes.endpoints();
    return nodes;
  }

  private void splitDefaultPool() {
    assertThat(fail("pool split default --to 12")).contains("expected: 6");
    assertThat(succeed("pool split default --to 6")).contains("now has 6 shards");
    assertThat(succeed("pool split default --to 6")).contains("already has 6 shards");
    assertThat(succeed("pool list")).containsPattern("default.*6");
    assertThat(succeed("status")).contains("default (not serving)").doesNotContain("kv pool split");
    assertThat(succeed("status -w json")).contains("\"serving\":false");
  }

  @Test
  void statusWarnsOfEveryNodeThatIsAlmostFullWhicheverNodeIsAsked() throws Exception {
    try (LocalNodes nodes = start(3, Map.of())) {
      succeed("put a 1");
      // The nodes share the budget of this process.
      long taken = ProcessMemory.limitBytes() / 100 * 85 - ProcessMemory.usedBytes();
      LongSupplier otherStore = () -> taken;
      ProcessMemory.register(otherStore);
      try {
        Awaits.until(
            "all nodes to measure",
            () ->
                succeed("status")
                        .lines()
                        .filter(line -> line.matches("n\\d .* 8\\d% low .*"))
                        .count()
                    == 3);
        for (String endpoint : nodes.endpoints().split(",", -1)) {
          endpoints = endpoint;
          assertThat(succeed("status"))
              .contains("memory of node n1", "memory of node n2", "memory of node n3");
        }
        assertThat(succeed("status -w json")).contains("\"disk\":{\"usedBytes\":", "\"low\"");
      } finally {
        ProcessMemory.unregister(otherStore);
      }
    }
  }

  @Test
  void entriesStayReadableAfterSplittingTheShardsOfAPoolAndCompacting() throws Exception {
    try (LocalNodes _ = start(1, Map.of())) {
      succeed("put a 1");
      splitDefaultPool();
      succeed("compact --node n1");
      assertThat(succeed("get a")).isEqualTo("1");
    }
  }

  @Test
  void statusAndSplitNameTheKeyspacesThatCannotSpread() throws Exception {
    try (LocalNodes _ = start(3, Map.of())) {
      assertThat(succeed("status")).doesNotContain("cannot spread");
      succeed("put a 1 --keyspace users");
      assertThat(succeed("status")).contains("keyspace users cannot spread");
      assertThat(run("pool split default --no-wait").err())
          .contains("keyspace users cannot spread");
    }
  }

  @Test
  @Tag("campaign")
  void clusterSplitsShardsAndReplacesReplicasOfAStoppedNode() throws Exception {
    try (LocalNodes nodes = start(5, Map.of("QUOIN_CLUSTER_REPAIR_DELAY", "5s"))) {
      succeed("put a 1");
      assertThat(succeed("status")).contains("kv pool split default");
      splitDefaultPool();
      succeed("pool create ledger --replicas 5 --shards 1");
      assertThat(nodes.client.admin().map().pools().get("ledger").shards().get(0).replicas())
          .hasSize(5);

      succeed("node maintenance n1");
      assertThat(run("node maintenance n2").err()).contains("keep running: n1");
      succeed("node maintenance n2 --end");
      assertThat(succeed("status")).contains("node n1 is in maintenance");
      nodes.stop(0);
      Awaits.until(
          "the repair",
          () ->
              nodes.client.admin().map().pools().get("default").shards().stream()
                  .allMatch(
                      shard -> shard.replicas().size() == 3 && !shard.replicas().contains("n1")));
      assertThat(succeed("status")).contains("node n1 stays down");
      succeed("node maintenance n1 --end");
      succeed("compact --node n2");
      assertThat(succeed("get a")).isEqualTo("1");
    }
  }

  @Test
  void shardRecoverCommandRunsOnlyAfterQuorumLossAndUserConfirmation() throws Exception {
    try (LocalNodes nodes = start(5, Map.of())) {
      for (int i = 0; i < 20; i++) {
        succeed("put key-" + i + " v");
      }
      succeed("upgrade check --wait 60");
      assertThat(fail("shard recover --yes 1")).contains("has a majority");
      assertThat(fail("shard recover --yes 99")).contains("not a shard");

      // Stop two replicas of a shard, but at most one of the catalog.
      ShardMap map = nodes.client.admin().map();
      List<String> catalog = map.pools().get("catalog").shards().get(0).replicas();
      List<ShardMap.Shard> shards = map.pools().get("default").shards();
      List<String> stopped =
          shards.stream()
              .filter(shard -> !catalog.containsAll(shard.replicas()))
              .flatMap(shard -> shard.replicas().stream().sorted(comparing(catalog::contains)))
              .limit(2)
              .toList();
      stopped.forEach(node -> nodes.stop(Integer.parseInt(node.substring(1)) - 1));
      assertThat(fail("upgrade check")).contains("not safe");

      List<ShardMap.Shard> lost =
          shards.stream().filter(shard -> shard.replicas().containsAll(stopped)).toList();
      Awaits.until("both to refuse", () -> stoppedNodes(nodes).containsAll(stopped));

      // A port that accepts connections but never responds is what a partition looks like.
      Endpoint silent = map.nodes().get(stopped.get(1)).endpoints().get("peer");
      try (ServerSocket _ =
          new ServerSocket(silent.port(), 50, InetAddress.getByName(silent.host()))) {
        Awaits.until("one to be silent", () -> !isStoppedForAnyNode(nodes, stopped));
        refuseRecoveryWithoutConfirmation(nodes, lost.get(0), stopped);
      }
      // Both ports refuse connections again, which needs no confirmation.
      for (ShardMap.Shard shard : lost) {
        String recover = "shard recover --yes " + shard.group();
        Awaits.until("the recovery", () -> run(recover).out().contains("recovered group"));
      }
      Awaits.until("all entries", () -> run("count").out().equals("20\n"));
    }
  }

  private static List<String> stoppedNodes(LocalNodes nodes) {
    return List.of(nodes.client.describe().getOrDefault("stopped_nodes", "").split(",", -1));
  }

  /** Returns whether any running node still takes the second of two nodes to be stopped. */
  private static boolean isStoppedForAnyNode(LocalNodes nodes, List<String> down) {
    ClusterAdmin admin = nodes.client.admin();
    return admin.map().nodes().keySet().stream()
        .filter(node -> !down.contains(node))
        .anyMatch(node -> new StatusFacts(admin.describe(node)).isStopped(down.get(1)));
  }

  private void refuseRecoveryWithoutConfirmation(
      LocalNodes nodes, ShardMap.Shard shard, List<String> down) {
    String recover = "shard recover " + shard.group();
    String cause = "may still be serving on " + down.get(1) + " behind";
    assertThat(fail(recover + " --yes")).contains(cause, "--stopped");
    assertThat(fail(recover + " --yes --force --stopped " + down.get(0))).contains(cause);
    assertThat(fail(recover + " --stopped " + down.get(1))).contains("use --yes");
    String survivor =
        shard.replicas().stream().filter(node -> !down.contains(node)).findFirst().orElseThrow();
    assertThatThrownBy(() -> nodes.client.admin().recoverGroup(shard.group(), survivor))
        .hasMessageContaining(cause);
  }

  @Test
  void adminCommandsRejectInvalidArgumentsWithAnExplanation() throws Exception {
    try (LocalNodes nodes = start(1, Map.of())) {
      assertThat(fail("pool split absent")).contains("does not exist");
      assertThat(fail("pool split default --cancel")).contains("is not being split");
      assertThat(fail("pool create p --replicas 4")).contains("expected: 3, or 5");
      assertThat(fail("pool create p --replicas 5")).contains("add nodes");
      assertThat(fail("keyspace quota default lots")).contains("500MiB");
      assertThat(fail("keyspace quota absent 1GB")).contains("does not exist");
      assertThat(fail("move cancel 1")).contains("no replica of group 1 is moving");
      assertThat(succeed("move list")).doesNotContainPattern("\\d");
      assertThat(succeed("move resume")).contains("OK");
      assertThat(fail("node maintenance n9")).contains("n9");
      assertThat(fail("node maintenance n1 --timeout 1")).contains("majority without node n1");
      assertThat(fail("compact --node n9")).contains("n9");
      assertThat(nodes.client.admin().map().pools()).containsOnlyKeys("catalog", "default");
    }
  }

  @Test
  void keyspaceQuotaAcceptsSizeUnitsOverGrpc() throws Exception {
    try (LocalNodes nodes = start(1, Map.of())) {
      endpoints =
          nodes.client.admin().map().nodes().get("n1").endpoints().get("grpc")
              + " --transport grpc";
      Map.of("2kB", "2000", "2K", "2048", "1.5MiB", "1572864", "77", "77", "none", "none")
          .forEach((size, shown) -> {
            succeed("keyspace quota default " + size);
            assertThat(succeed("keyspace quota default"))
                .containsPattern("default\\s+" + shown + "\\s");
          });
      assertThat(fail("pool create p --replicas 5")).contains("add nodes");
    }
  }

  private static void setShowAndRemoveCapacity(Function<String, Answer> kv) {
    assertThat(kv.apply("keyspace capacity c").err()).contains("keyspace c does not exist");
    assertThat(kv.apply("keyspace capacity c --entries 0").err()).contains("a positive number");
    assertThat(kv.apply("keyspace capacity c --bytes 0").err()).contains("--bytes: 0");
    assertThat(kv.apply("keyspace capacity c --entries 1 --remove").code()).isNotZero();
    assertThat(kv.apply("keyspace capacity c --entries 2 --bytes 1KiB").code()).isZero();
    assertThat(kv.apply("keyspace capacity c").out()).containsPattern("c\\s+2\\s+1024");
    assertThat(kv.apply("keyspace capacity c --bytes 2kB").code()).isZero();
    assertThat(kv.apply("keyspace capacity c").out()).containsPattern("c\\s+none\\s+2000");
    assertThat(kv.apply("keyspace capacity c --remove").code()).isZero();
    assertThat(kv.apply("keyspace capacity c").out()).containsPattern("c\\s+none\\s+none");
  }

  @Test
  void keyspaceCapacityIsSetShownAndRemovedInAClusterOverGrpc() throws Exception {
    try (LocalNodes nodes = start(1, Map.of())) {
      endpoints =
          nodes.client.admin().map().nodes().get("n1").endpoints().get("grpc")
              + " --transport grpc";
      setShowAndRemoveCapacity(this::run);
    }
  }

  @Test
  void keyspaceCapacityIsSetShownAndRemovedOnAStandaloneNode() throws Exception {
    String config =
        "quoin.store.data = \"%s\"\nquoin.listeners.main.endpoint = \"localhost:0\""
            .formatted(directory);
    try (Node node = Node.start(NodeConfig.parse(config, "test", Map.of()))) {
      endpoints = String.valueOf(node.endpoints().get("main"));
      setShowAndRemoveCapacity(this::run);
    }
  }

  @Test
  void keyspaceCapacityBoundsALocalStoreAcrossCommands() {
    Function<String, Answer> kv =
        command ->
            new CommandLineFixture()
                .run((Object[]) (command + " --data " + directory).split(" ", -1));
    assertThat(kv.apply("put a 1").code()).isZero();
    setShowAndRemoveCapacity(kv);
    assertThat(kv.apply("keyspace capacity default --entries 2").code()).isZero();
    assertThat(kv.apply("put b 2").code()).isZero();
    assertThat(kv.apply("put c 3").code()).isZero();
    assertThat(kv.apply("count").out()).isEqualTo("2\n");
    assertThat(kv.apply("get c").out()).isEqualTo("3");
  }

  @Test
  void compactCommandRemovesDeletedValuesFromTheDiskOfAStandaloneNode() throws Exception {
    String config =
        "quoin.store { settings.segment-bytes = 4194304, data = \"%s\" }\nquoin.listeners.main.endpoint = \"localhost:0\""
            .formatted(directory);
    try (Node node = Node.start(NodeConfig.parse(config, "test", Map.of()))) {
      endpoints = String.valueOf(node.endpoints().get("main"));
      for (int i = 0; i < 4; i++) {
        succeed("put a " + "x".repeat(500_000));
      }
      succeed("del a");
      assertThat(isOnDisk("xxxxxxxx")).isTrue();
      succeed("compact");
      assertThat(isOnDisk("xxxxxxxx")).isFalse();
      assertThat(fail("move resume")).contains("standalone");
    }
  }

  private boolean isOnDisk(String text) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
          return true;
        }
      }
      return false;
    }
  }

  @Test
  void createdKeyspaceIsRoutedByTagAndARepeatedCreateChangesNoRule() throws Exception {
    try (LocalNodes _ = start(1, Map.of())) {
      succeed("keyspace create shop");
      succeed("keyspace create carts --route whole");

      for (String name : List.of("shop", "carts")) {
        Answer repeated = run("keyspace create " + name);
        assertThat(repeated.code()).isOne();
        assertThat(repeated.err()).contains("already exists");
      }
      assertThat(succeed("keyspace list"))
          .containsPattern("shop.*tag")
          .containsPattern("carts.*whole");
    }
  }
}
