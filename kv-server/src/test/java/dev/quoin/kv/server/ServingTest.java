package dev.quoin.kv.server;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import dev.quoin.kv.tck.reference.ReferenceEngineFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node on a store that the application has open. */
final class ServingTest {
  @TempDir Path directory;
  private final Nodes nodes = new Nodes();

  private NodeBuilder serving(EmbeddedKv kv, String settings) {
    String listener = "quoin.listeners.main.endpoint = \"localhost:0\"\n";
    return Node.builder()
        .store(kv)
        .transport(nodes.new ListenerTransport())
        .settings(NodeSettings.parse(listener + settings, "test", Map.of()));
  }

  private StorageEngine engine() {
    return new ReferenceEngineFactory()
        .open(directory, Platform.system(), StorageListener.NONE, Map.of());
  }

  @Test
  void closingTheNodeLeavesTheStoreOpenForAnotherNode() throws Exception {
    try (EmbeddedKv kv = EmbeddedKv.open(engine());
        ClientTransport client = nodes.network.client()) {
      for (String value : List.of("first", "second")) {
        try (Node node = serving(kv, "").start()) {
          assertThatThrownBy(serving(kv, "")::start).hasMessageContaining("already serves");
          Nodes.call(nodes.connect(client, node), Nodes.put("key", value));
        }
        assertThat(kv.keyspace("default").get(utf8("key")).orElseThrow().value())
            .isEqualTo(utf8(value));
      }
    }
  }

  @Test
  void closingTheStoreStopsTheNode() {
    EmbeddedKv kv = EmbeddedKv.open(engine());
    try (kv;
        Node node = serving(kv, "").start();
        ClientTransport client = nodes.network.client()) {
      kv.close();
      assertThat(node.isReady()).isFalse();
      assertThatThrownBy(() -> nodes.connect(client, node)).hasCauseInstanceOf(KvException.class);
      assertThatThrownBy(serving(kv, "")::start).hasMessage("the store is closed");
    }
  }

  @Test
  @Tag("integration")
  void failedSyncOfADirectWriteStopsTheNodeAndLeavesTheStoreOpen() throws Exception {
    FaultyFiles files = new FaultyFiles(Platform.system().files());
    EmbeddedOptions options =
        EmbeddedOptions.defaults()
            .durability(Durability.SYNC)
            .platform(Platform.system().withFiles(files));
    EmbeddedKv kv = EmbeddedKv.open(directory, options);
    try (Node node = serving(kv, "").start();
        ClientTransport client = nodes.network.client()) {
      kv.keyspace("default").put(utf8("key"), utf8("stored"));
      assertThat(node.isReady()).isTrue();
      files.fail(FileOperation.SYNC);
      assertThatThrownBy(() -> kv.keyspace("default").put(utf8("other"), utf8("in doubt")))
          .isInstanceOf(KvException.class);

      Awaits.until("the node has stopped", () -> !Files.exists(directory.resolve("served-at")));
      assertThat(node.isReady()).isFalse();
      assertThat(node.deviceFailure()).isDone();
      assertThatThrownBy(() -> nodes.connect(client, node)).hasCauseInstanceOf(KvException.class);
      assertThat(kv.keyspace("default").get(utf8("key"))).isPresent();
    }
    assertThatThrownBy(kv::close).isInstanceOf(KvException.class);
  }

  @Test
  void inUseErrorNamesTheAddressOnlyWhileTheStoreIsServed() throws Exception {
    try (EmbeddedKv kv = EmbeddedKv.open(engine())) {
      try (Node node = serving(kv, "").start()) {
        assertThatThrownBy(this::engine)
            .hasMessageContaining("served at " + node.endpoints().get("main"));
      }
      assertThatThrownBy(this::engine).hasMessageContaining("Node.builder().store(kv)");
    }
    Files.writeString(directory.resolve("served-at"), "the address of a killed process");
    try (StorageEngine reopened = engine()) {
      assertThatThrownBy(this::engine).hasMessageNotContaining("served at");
    }
  }

  @Test
  void storeKeepsItsOptionsAndTheNodeWarnsOfOthers() {
    List<String> warnings = new ArrayList<>();
    Logger log = Logger.getLogger(NodeConfig.class.getName());
    log.setFilter(record -> warnings.add(record.getMessage()));
    try (EmbeddedKv kv =
            EmbeddedKv.open(engine(), EmbeddedOptions.defaults().durability(Durability.SYNC));
        Node node = serving(kv, "quoin.store { durability = buffered, keyspaces = 1 }").start()) {
      assertThat(warnings)
          .singleElement()
          .asString()
          .startsWith("ignoring quoin.store.durability, quoin.store.keyspaces, because");
      assertThat(node.config().store().data()).isEqualTo(directory);
      assertThat(node.config().dispatch().threads()).isEqualTo(64);
      kv.keyspace("a").put(utf8("key"), utf8("value"));
      kv.keyspace("b").put(utf8("key"), utf8("value"));
    } finally {
      log.setFilter(null);
    }
  }

  @Test
  void refusedStartLeavesTheStoreUsable() {
    try (EmbeddedKv kv = EmbeddedKv.open(engine())) {
      assertThatThrownBy(serving(kv, "").engine(new ReferenceEngineFactory())::start)
          .hasMessageContaining("both choose the engine");
      assertThatThrownBy(serving(kv, "quoin.backup.to = \"%s/b\"".formatted(directory))::start)
          .hasMessageContaining("a directory outside");
      kv.keyspace(Identity.ACCOUNTS).put(utf8("key"), utf8("value"));
      assertThat(serving(kv, "").problems()).singleElement().asString().contains("has users");
      assertThatThrownBy(serving(kv, "")::start).hasMessageContaining("has users");
      serving(kv, "quoin.security.enabled = false").start().close();
    }
  }

  @Test
  @Tag("integration")
  void embeddedStoreCannotJoinACluster() {
    try (EmbeddedKv kv = EmbeddedKv.open(engine())) {
      NodeSettings cluster =
          NodeSettings.parse("quoin.cluster.founders.node-1 = \"localhost:1\"", "test", Map.of());
      assertThat(Node.builder().store(kv).settings(cluster).problems())
          .singleElement()
          .asString()
          .contains("cannot join a cluster");
    }
  }

  @Test
  void unknownEngineNeedsADirectoryAndThenHasScheduledBackups(@TempDir Path backups)
      throws Exception {
    StorageEngine custom =
        new ForwardingStorageEngine(engine()) {
          @Override
          public String name() {
            return "custom";
          }

          @Override
          public Optional<Path> dataDirectory() {
            return Optional.empty();
          }
        };
    try (EmbeddedKv kv = EmbeddedKv.open(custom)) {
      assertThatThrownBy(serving(kv, "")::start).hasMessageContaining("set quoin.store.data");
      Node node =
          serving(
                  kv,
                  "quoin { store.data = \"%s\", backup.to = \"%s\" }".formatted(directory, backups))
              .start();
      Awaits.until("the first backup", () -> node.facts().containsKey("backup_latest"));
    }
  }

  @Test
  void readOnlyStoreIsServedWithoutWritingAFile() throws Exception {
    try (EmbeddedKv kv = EmbeddedKv.open(directory)) {
      kv.keyspace("default").put(utf8("key"), utf8("stored"));
    }
    try (EmbeddedKv kv =
            EmbeddedKv.open(
                new MmapEngineFactory()
                    .open(
                        directory,
                        Platform.system(),
                        StorageListener.NONE,
                        Map.of("read-only", "true")));
        Node node = serving(kv, "quoin.store.data = \"%s\"".formatted(directory)).start();
        ClientTransport client = nodes.network.client()) {
      assertThat(Nodes.call(nodes.connect(client, node), Nodes.get("key")))
          .asString()
          .contains("stored");
      assertThat(directory.resolve("served-at")).doesNotExist();
    }
  }
}
