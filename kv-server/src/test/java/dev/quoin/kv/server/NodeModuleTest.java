package dev.quoin.kv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.inject.AbstractModule;
import com.google.inject.Guice;
import com.google.inject.Inject;
import com.google.inject.Injector;
import com.google.inject.Module;
import com.google.inject.Stage;
import com.google.inject.multibindings.Multibinder;
import com.google.inject.multibindings.OptionalBinder;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.server.dispatch.RequestKind;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.storage.mmap.log.MmapLogFactory;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.reference.ReferenceEngineFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeModuleTest {
  private static final String CLUSTER = "cluster.founders.node-1 = \"localhost:7501\"";

  @TempDir Path directory;

  private final Nodes nodes = new Nodes();
  private final List<RequestKind> seen = new CopyOnWriteArrayList<>();
  private final StorageListener storage = new StorageListener() {};

  private final class Parts extends AbstractModule {
    @Override
    protected void configure() {
      Multibinder.newSetBinder(binder(), StorageEngineFactory.class)
          .addBinding()
          .toInstance(new ReferenceEngineFactory());
      Multibinder.newSetBinder(binder(), ServerTransportFactory.class)
          .addBinding()
          .toInstance(nodes.new ListenerTransport());
      Multibinder.newSetBinder(binder(), DispatchListener.class)
          .addBinding()
          .toInstance(
              new DispatchListener() {
                @Override
                public void ended(
                    RequestKind kind, @Nullable ErrorCode failure, long queuedNanos, long nanos) {
                  seen.add(kind);
                }
              });
      OptionalBinder.newOptionalBinder(binder(), StorageListener.class)
          .setBinding()
          .toInstance(storage);
    }
  }

  @Test
  void nodeUsesTheEngineTransportAndListenerThatGuiceModulesBind() throws Exception {
    try (Node node = Node.start(Nodes.config(directory, ""), new Parts());
        ClientTransport client = nodes.network.client();
        Connection connection = nodes.connect(client, node)) {
      Nodes.call(connection, new Request.ListKeyspaces());
      Awaits.until(() -> seen.equals(List.of(RequestKind.LIST_KEYSPACES)));
    }
  }

  /** Chooses an implementation of every layer, none of which is on the class path. */
  private final class OwnLayers extends AbstractModule {
    final List<Path> logs = new CopyOnWriteArrayList<>();
    final List<Long> elections = new CopyOnWriteArrayList<>();

    @Override
    protected void configure() {
      bind(StorageEngineFactory.class).toInstance(new ReferenceEngineFactory());
      bind(ServerTransportFactory.class).toInstance(nodes.new ListenerTransport());
      bind(PeerTransportFactory.class).toInstance(nodes.new LoopbackPeers());
      bind(PhysicalLogFactory.class)
          .toInstance((at, platform) -> {
            logs.add(at);
            return new MmapLogFactory().open(at, platform);
          });
      bind(StorageListener.class).toInstance(storage);
      bind(ClusterListener.class)
          .toInstance(
              new ClusterListener() {
                @Override
                public void ledBy(long group, @Nullable String leader, int term) {
                  elections.add(group);
                }
              });
      bind(DispatchListener.class)
          .toInstance(
              new DispatchListener() {
                @Override
                public void ended(
                    RequestKind kind, @Nullable ErrorCode failure, long queuedNanos, long nanos) {
                  seen.add(kind);
                }
              });
    }
  }

  private NodeConfig config(String more) {
    String text = "quoin { store.data = \"%s\", listeners.main.endpoint = \"localhost:0\", %s }";
    return NodeConfig.parse(text.formatted(directory, more), "test", Map.of());
  }

  @Test
  @Tag("integration")
  void clusterNodeUsesTheApplicationsOwnImplementationOfEveryLayer() throws Exception {
    OwnLayers own = new OwnLayers();
    try (Node node = Node.start(config(CLUSTER), own);
        ClientTransport client = nodes.network.client();
        Connection connection = nodes.connect(client, node)) {
      Awaits.until(() -> node.isReady() && ClusterNodesTest.isReady(connection));
      Nodes.call(connection, Nodes.put("key", "value"));

      assertThat(node.facts()).containsEntry("engine", "reference");
      assertThat(node.config().cluster().peerTransport()).isEqualTo("loopback");
      assertThat(own.logs).hasSize(1);
      assertThat(own.elections).isNotEmpty();
      Awaits.until(() -> seen.contains(RequestKind.PUT));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "store.engine = mmap, 'engine reference, but quoin.store.engine is mmap'",
    "listeners.main.transport = netty, 'loopback, but quoin.listeners.main.transport is netty'",
    "cluster.peer.transport = netty, 'loopback, but quoin.cluster.peer.transport is netty'"
  })
  void startFailsIfTheConfigurationNamesAnotherComponentEvenTheDefault(
      String setting, String message) {
    assertRejected(config(CLUSTER + ", " + setting), new OwnLayers(), "OwnLayers chooses", message);
  }

  @Test
  void environmentVariableContradictsAModuleAsAFileDoes() {
    NodeConfig config =
        NodeConfig.parse(
            "quoin.store.data = \"%s\"".formatted(directory),
            "test",
            Map.of("QUOIN_STORE_ENGINE", "mmap"));
    assertRejected(
        config,
        binder -> binder.bind(StorageEngineFactory.class).to(ReferenceEngineFactory.class),
        "quoin.store.engine is mmap");
  }

  @Test
  void standaloneNodeRejectsTheComponentsOfACluster() {
    for (Module module :
        List.<Module>of(
            binder -> binder.bind(PhysicalLogFactory.class).to(MmapLogFactory.class),
            binder -> binder.bind(PeerTransportFactory.class).toInstance(nodes.new LoopbackPeers()),
            binder -> binder.bind(ClusterListener.class).toInstance(ClusterListener.NONE))) {
      assertRejected(config(""), module, "NodeModuleTest", "no effect", "quoin.cluster.founders");
    }
  }

  @Test
  void startFailsIfAModuleBindsATransportInsteadOfItsFactory() {
    assertRejected(
        config(""),
        binder -> binder.bind(ServerTransport.class).toInstance(nodes.network.server()),
        "would have no effect",
        "bind ServerTransportFactory");
  }

  @Test
  void chosenDirectoryDoesNotHideAStoreInTheDefaultDirectory() {
    Platform platform = Platform.system().withFiles(new CrashableFiles());
    NodeConfig config = NodeConfig.parse("", "test", Map.of());
    Map<String, String> small = Map.of("segment-bytes", "4096");
    new MmapEngineFactory().open(config.store().data(), platform, storage, small).close();
    NodeBuilder node =
        Node.builder()
            .settings(NodeSettings.parse("", "test", Map.of()))
            .platform(platform)
            .engine(new MmapEngineFactory(MmapOptions.at(Path.of("/chosen"))));

    assertThatThrownBy(() -> node.start().close())
        .hasMessageContainingAll("chosen", "the default of quoin.store.data", "holds one");
  }

  @Test
  void configurationCheckReportsAContradiction() {
    NodeBuilder node =
        Node.builder()
            .settings(NodeSettings.parse("quoin.store.engine = rocks", "test", Map.of()))
            .engine(new ReferenceEngineFactory());

    assertThat(node.problems())
        .singleElement()
        .satisfies(it -> assertThat(it).hasMessageContainingAll("NodeBuilder.engine", "is rocks"));
  }

  private void assertRejected(NodeConfig config, Module module, String... words) {
    assertThatThrownBy(() -> Node.start(config, module).close())
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT))
        .hasMessageContainingAll(words);
    assertThat(directory).isEmptyDirectory();
  }

  /** A class of the application that no module binds. */
  static class Unbound {
    @Inject
    Unbound() {}
  }

  @Test
  void nodeGuiceModuleAllowsJustInTimeBindings() {
    Injector injector = Guice.createInjector(Stage.PRODUCTION, new NodeModule());
    assertThat(injector.getInstance(Unbound.class)).isNotNull();
  }
}
