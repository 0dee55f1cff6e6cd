package dev.quoin.kv.cli.admin;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Kv;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.cli.dev.LocalNodes;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.Awaits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real nodes, from whose engines entries are removed without a trace. */
@Timeout(240)
@Tag("integration")
final class DifferingReplicasTest {
  private static final int NODES = 3;

  @TempDir Path directory;
  private String engine = "mmap";

  private static Answer run(LocalNodes nodes, String command) {
    return new CommandLineFixture()
        .run((Object[]) (command + " --endpoints " + nodes.endpoints()).split(" ", -1));
  }

  private LocalNodes startWithEntries() throws Exception {
    LocalNodes nodes =
        new LocalNodes(
            directory, NODES, 0, Map.of("QUOIN_CLUSTER_SHARDS", "1", "QUOIN_STORE_ENGINE", engine));
    for (String key : List.of("a", "b", "c")) {
      nodes.client.keyspace(Kv.DEFAULT_KEYSPACE).put(utf8(key), utf8("value"));
    }
    // This also waits until every replica has applied the entries.
    Awaits.until("equal replicas", () -> run(nodes, "shard compare").code() == 0);
    return nodes;
  }

  private List<Path> engines(String node) throws IOException {
    try (Stream<Path> all = Files.list(directory.resolve(node).resolve("groups/1"))) {
      return all.filter(path -> path.getFileName().toString().startsWith("engine-")).toList();
    }
  }

  /** Removes a key from the replica of a stopped node, and returns whether it was there. */
  private boolean remove(String node, String key) throws IOException {
    StorageEngineFactory factory =
        ServiceLoader.load(StorageEngineFactory.class).stream()
            .map(ServiceLoader.Provider::get)
            .filter(each -> each.name().equals(engine))
            .findFirst()
            .orElseThrow();
    try (StorageEngine opened =
        factory.open(engines(node).get(0), Platform.system(), StorageListener.NONE, Map.of())) {
      Table table = opened.table(StoreLayout.table(1));
      boolean existed = opened.get(table, utf8(key)) != null;
      opened.delete(table, utf8(key), Durability.SYNC);
      return existed;
    }
  }

  private void restartWithout(LocalNodes nodes, Map<String, String> keyByNode) throws Exception {
    for (int i = 0; i < NODES; i++) {
      nodes.stop(i);
    }
    for (Map.Entry<String, String> removal : keyByNode.entrySet()) {
      assertThat(remove(removal.getKey(), removal.getValue())).isTrue();
    }
    for (int i = 0; i < NODES; i++) {
      nodes.start(i);
    }
    Awaits.until("healthy replicas", () -> run(nodes, "upgrade check").code() == 0);
  }

  private void assertRebuilt(LocalNodes nodes, Path before) throws Exception {
    Awaits.until("the rebuild", () -> !Files.exists(before));
    Awaits.until("equal replicas", () -> run(nodes, "shard compare").code() == 0);
    nodes.stop(1);
    assertThat(remove("n2", "b")).as("the entry is back").isTrue();
  }

  @Test
  @Tag("campaign")
  void commandNamesTheDifferingReplicaAndHasItRebuilt() throws Exception {
    try (LocalNodes nodes = startWithEntries()) {
      Path before = engines("n2").get(0);
      restartWithout(nodes, Map.of("n2", "b"));

      Answer answer = run(nodes, "shard compare");

      assertThat(answer.err()).contains("group 1 on n2 differs from the majority");
      assertThat(answer.code()).isEqualTo(5);
      assertRebuilt(nodes, before);
    }
  }

  @Test
  void commandReportsEqualReplicasAndOneThatItCannotReach() throws Exception {
    try (LocalNodes nodes = startWithEntries()) {
      assertThat(run(nodes, "shard compare").out()).contains("are equal");
      nodes.stop(2);

      Answer answer = run(nodes, "shard compare");

      assertThat(answer.err()).contains("n3 were not compared");
      assertThat(answer.code()).isEqualTo(3);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "lmdb", "rocks"})
  @Tag("campaign")
  void scrubFindsAndHealsAMissingEntryWithoutACommand(String name) throws Exception {
    engine = name;
    try (LocalNodes nodes = startWithEntries()) {
      Path before = engines("n2").get(0);
      restartWithout(nodes, Map.of("n2", "b"));

      assertRebuilt(nodes, before);
    }
  }

  @Test
  @Tag("campaign")
  void withoutAMajorityNothingIsDiscardedAndTheStatusWarns() throws Exception {
    try (LocalNodes nodes = startWithEntries()) {
      List<Path> before = List.of(engines("n1").get(0), engines("n2").get(0), engines("n3").get(0));
      restartWithout(nodes, Map.of("n1", "a", "n2", "b"));

      assertThat(run(nodes, "shard compare").code()).isEqualTo(5);
      Awaits.until(
          "the warning", () -> run(nodes, "status").out().contains("no healthy majority agrees"));
      assertThat(before).allMatch(Files::exists);
    }
  }
}
