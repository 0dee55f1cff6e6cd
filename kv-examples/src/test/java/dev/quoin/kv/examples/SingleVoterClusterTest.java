package dev.quoin.kv.examples;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeBuilder;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs nodes on the example's consensus. */
class SingleVoterClusterTest {
  private static final String SINGLE = "quoin.cluster.consensus = single-voter";

  @TempDir Path directory;

  private final int port = FreePorts.next(4);

  private NodeBuilder node(String name, int at, String more) {
    String text = SingleVoterProcess.settings(name, directory, at, more);
    return Node.builder().settings(NodeSettings.parse(text, "test", Map.of()));
  }

  private static Node ready(NodeBuilder builder) throws Exception {
    Node node = builder.start();
    Awaits.until(() -> "1".equals(node.facts().get("nodes")) && node.isReady());
    return node;
  }

  @Test
  @Tag("campaign")
  void acknowledgedWritesSurviveKillsWithoutMicroRaft() throws Exception {
    try (SingleVoterProcess node = new SingleVoterProcess(directory);
        Kv kv = node.client()) {
      Keyspace keyspace = kv.keyspace(Kv.DEFAULT_KEYSPACE);
      Bytes value = utf8("x".repeat(4_000));
      Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();
      for (int round = 0; round < 3; round++) {
        int before = acknowledged.size();
        for (int i = 1_000 * round; i < 1_000 * (round + 1); i++) {
          int number = i;
          var _ =
              keyspace.async().put(utf8("key" + i), value).thenRun(() -> acknowledged.add(number));
        }
        Awaits.until(() -> acknowledged.size() >= before + 500);
        node.crash();
      }

      assertThat(List.copyOf(acknowledged))
          .allMatch(i -> keyspace.get(utf8("key" + i)).orElseThrow().value().equals(value));
    }
  }

  @Test
  @Tag("integration")
  void directoryOfAnotherConsensusIsRefusedWithBothNames() throws Exception {
    ready(node("a", port, SINGLE)).close();
    ready(node("b", port, "")).close();

    assertThatThrownBy(node("a", port, "")::start)
        .hasMessageContaining(
            "written by the consensus single-voter, but this node uses microraft");
    assertThatThrownBy(node("b", port, SINGLE)::start)
        .hasMessageContaining(
            "written by the consensus microraft, but this node uses single-voter");
    ready(node("a", port, "").consensus(new SingleVoterConsensus.Factory())).close();
  }

  @Test
  @Tag("integration")
  void nodeThatJoinsAClusterOfAnotherConsensusStopsWithBothNames() throws Exception {
    String founder = "quoin.cluster.founders.a = \"127.0.0.1:%s\"".formatted(port + 1);
    try (Node running = ready(node("a", port, SINGLE));
        Node joining = node("b", port + 2, founder).start()) {
      assertThat(joining.deviceFailure().get(30, TimeUnit.SECONDS))
          .hasMessageContaining("uses the consensus single-voter, but node b uses microraft");
      assertThat(running.facts()).containsEntry("nodes", "1");
      assertThat(running.isReady()).isTrue();
    }
  }

  @Test
  @Tag("integration")
  void importedStoreRunsOnEitherConsensus() throws Exception {
    Path store = directory.resolve("store");
    try (Kv kv = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(store)))) {
      kv.keyspace("users").put(utf8("user:1"), utf8("Alice"));
    }
    for (String name : List.of("single-voter", "microraft")) {
      NodeBuilder builder = node(name, port, "quoin.cluster.consensus = " + name);
      builder.createFrom(store, Map.of());
      try (Node node = ready(builder);
          Kv kv =
              KvClient.builder()
                  .transport(NettyTransport.client())
                  .endpoints("127.0.0.1:" + port)
                  .build()) {
        assertThat(kv.keyspace("users").get(utf8("user:1"))).isPresent();
      }
    }
  }

  @Test
  @Tag("integration")
  void otherNodesAreRefusedBeforeTheDirectoryIsCreated() {
    NodeBuilder builder = node("a", port, SINGLE + "\nquoin.cluster.founders.b = \"127.0.0.1:1\"");

    assertThatThrownBy(builder::start).hasMessageContaining("supports only a cluster of one node");
    assertThat(directory).isEmptyDirectory();
  }
}
