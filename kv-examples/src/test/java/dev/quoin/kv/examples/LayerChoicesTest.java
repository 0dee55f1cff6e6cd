package dev.quoin.kv.examples;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.inject.AbstractModule;
import com.google.inject.Guice;
import com.google.inject.Injector;
import com.google.inject.Module;
import com.google.inject.multibindings.Multibinder;
import com.google.inject.multibindings.OptionalBinder;
import com.google.inject.util.Modules;
import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.consensus.raft.MicroRaftModule;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedKvModule;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.member.KvMember;
import dev.quoin.kv.member.KvMemberBuilder;
import dev.quoin.kv.member.KvMemberModule;
import dev.quoin.kv.member.MemberListener;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeBuilder;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.spi.consensus.Consensus;
import dev.quoin.kv.spi.consensus.ConsensusContext;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import dev.quoin.kv.storage.lmdb.LmdbEngineFactory;
import dev.quoin.kv.storage.lmdb.LmdbOptions;
import dev.quoin.kv.storage.lmdb.LmdbStorageModule;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.storage.mmap.MmapStorageModule;
import dev.quoin.kv.storage.mmap.log.MmapLogFactory;
import dev.quoin.kv.storage.rocks.RocksOptions;
import dev.quoin.kv.storage.rocks.RocksStorageModule;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.transport.grpc.GrpcPeerTransportFactory;
import dev.quoin.kv.transport.grpc.GrpcTransportModule;
import dev.quoin.kv.transport.netty.NettyTransportModule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Chooses each layer and listener in each stack, by a module, a binding, an override or a setting.
 * The stack must use the choice, or refuse it with the names of both sides.
 */
@Tag("integration")
class LayerChoicesTest {
  enum Stack {
    EMBEDDED,
    NODE,
    MEMBER
  }

  @TempDir Path directory;

  private final int port = FreePorts.next(2);

  /** The names of the components that have been used. */
  private final Set<String> used = ConcurrentHashMap.newKeySet();

  private Path data() {
    return directory.resolve("data");
  }

  private Module mmap() {
    return new MmapStorageModule(MmapOptions.at(data()));
  }

  private Module lmdb() {
    return new LmdbStorageModule(LmdbOptions.at(data()));
  }

  private static <T> Module bind(Class<T> key, T instance) {
    return binder -> binder.bind(key).toInstance(instance);
  }

  /** Starts a stack, writes an entry, and records the engine and the transports. */
  private void run(Stack stack, Map<String, String> settings, Module... modules) {
    switch (stack) {
      case EMBEDDED -> {
        Injector injector =
            Guice.createInjector(
                Modules.combine(modules),
                new EmbeddedKvModule(EmbeddedOptions.defaults().durability(Durability.SYNC)));
        try (EmbeddedKv kv = injector.getInstance(EmbeddedKv.class)) {
          kv.keyspace("users").put(utf8("user:1"), utf8("Alice"));
        }
        used.add("engine " + EngineDirectory.engineAt(Platform.system().files(), data()));
      }
      case NODE -> {
        Map<String, String> all = new HashMap<>(settings);
        all.put("quoin.store.data", data().toString());
        all.put("quoin.listeners.main.endpoint", "127.0.0.1:" + port);
        try (Node node =
            Node.builder()
                .settings(NodeSettings.of(all, "test", Map.of()))
                .modules(modules)
                .start()) {
          record(node);
        }
      }
      case MEMBER -> {
        KvMemberBuilder builder =
            KvMember.builder()
                .name("a")
                .directory(data())
                .members("a=127.0.0.1:%s/%s".formatted(port, port + 1));
        settings.forEach(builder::setting);
        Injector injector =
            Guice.createInjector(Modules.combine(modules), new KvMemberModule(builder));
        try (KvMember member = injector.getInstance(KvMember.class)) {
          member.awaitCluster(Duration.ofMinutes(1));
          member.kv().keyspace("users").put(utf8("user:1"), utf8("Alice"));
          record(member.node());
          used.add(
              "peers " + Objects.requireNonNull(member.node().config().cluster()).peerTransport());
        }
      }
    }
  }

  private void record(Node node) {
    used.add("engine " + node.facts().get("engine"));
    used.add("transport " + node.config().listeners().get(0).transport());
  }

  private void assertUsed(String what, Stack stack, Module... modules) {
    assertUsed(what, stack, Map.of(), modules);
  }

  private void assertUsed(
      String what, Stack stack, Map<String, String> settings, Module... modules) {
    run(stack, settings, modules);
    assertThat(used).contains(what);
  }

  private void assertRefused(
      String one, String other, Stack stack, Map<String, String> settings, Module... modules) {
    assertThatThrownBy(() -> run(stack, settings, modules)).hasMessageContainingAll(one, other);
  }

  @ParameterizedTest
  @EnumSource
  void engineByModule(Stack stack) {
    assertUsed("engine lmdb", stack, lmdb());
  }

  @ParameterizedTest
  @EnumSource
  void decoratedEngineByBinding(Stack stack) {
    LongAdder writes = new LongAdder();
    run(
        stack,
        Map.of(),
        CountingEngine.module(new MmapEngineFactory(MmapOptions.at(data())), writes));
    assertThat(writes.sum()).isPositive();
  }

  @ParameterizedTest
  @EnumSource
  void engineByAModuleThatOverridesAnother(Stack stack) {
    assertUsed(
        "engine lmdb",
        stack,
        Modules.override(new RocksStorageModule(RocksOptions.at(data()))).with(lmdb()));
  }

  @ParameterizedTest
  @EnumSource(names = {"NODE", "MEMBER"})
  void engineByAModuleWithoutOptionsThatOverridesAnother(Stack stack) {
    assertUsed(
        "engine lmdb",
        stack,
        Modules.override(new RocksStorageModule()).with(new LmdbStorageModule()));
  }

  @ParameterizedTest
  @EnumSource
  void engineByABindingThatOverridesAModule(Stack stack) {
    Module own = bind(StorageEngineFactory.class, new LmdbEngineFactory(LmdbOptions.at(data())));
    assertUsed("engine lmdb", stack, Modules.override(mmap()).with(own));
    used.clear();
    assertUsed("engine lmdb", stack, Modules.override(new RocksStorageModule()).with(own));
  }

  @ParameterizedTest
  @EnumSource(names = {"NODE", "MEMBER"})
  void engineBySetting(Stack stack) {
    Map<String, String> lmdb = Map.of("quoin.store.engine", "lmdb");
    assertRefused("MmapStorageModule", "quoin.store.engine", stack, lmdb, mmap());
    assertUsed("engine lmdb", stack, lmdb);
  }

  @ParameterizedTest
  @EnumSource
  void twoEnginesAreRefused(Stack stack) {
    assertRefused("MmapStorageModule", "LmdbStorageModule", stack, Map.of(), mmap(), lmdb());
    assertRefused(
        "MmapStorageModule",
        "RocksStorageModule",
        stack,
        Map.of(),
        Modules.override(mmap()).with(new RocksStorageModule()));
    assertRefused(
        "MmapStorageModule",
        "LayerChoicesTest",
        stack,
        Map.of(),
        mmap(),
        bind(StorageEngineFactory.class, new LmdbEngineFactory()));
  }

  @ParameterizedTest
  @EnumSource(names = {"NODE", "MEMBER"})
  void openEngineIsRefusedByANode(Stack stack) {
    Module own = Modules.override(mmap()).with(bind(StorageEngine.class, new HeapEngine()));
    assertRefused("LayerChoicesTest", "MmapStorageModule", stack, Map.of(), own);
  }

  @Test
  void embeddedStoreNeedsAModuleWithOptions() {
    assertRefused(
        "RocksStorageModule",
        "EmbeddedKvModule needs",
        Stack.EMBEDDED,
        Map.of(),
        new RocksStorageModule());
  }

  @ParameterizedTest
  @EnumSource(names = {"NODE", "MEMBER"})
  void optionThatIsSetToItsDefaultIsNotOverriddenBySetting(Stack stack) {
    MmapOptions options = MmapOptions.builder(data()).syncInterval(Duration.ofSeconds(1)).build();
    Map<String, String> never = Map.of("quoin.store.settings.sync-interval-millis", "0");
    assertRefused(
        "sync-interval-millis is 0", "MmapOptions", stack, never, new MmapStorageModule(options));
  }

  @ParameterizedTest
  @EnumSource(names = {"NODE", "MEMBER"})
  void transportByAModuleThatOverridesAnother(Stack stack) {
    assertUsed(
        "transport grpc",
        stack,
        Modules.override(new NettyTransportModule()).with(new GrpcTransportModule()));
    assertThat(used.contains("peers grpc")).isEqualTo(stack == Stack.MEMBER);
  }

  @ParameterizedTest
  @EnumSource(names = {"NODE", "MEMBER"})
  void twoTransportsAreRefused(Stack stack) {
    assertRefused(
        "NettyTransportModule",
        "GrpcTransportModule",
        stack,
        Map.of(),
        new NettyTransportModule(),
        new GrpcTransportModule());
    Map<String, String> netty = Map.of("quoin.listeners.main.transport", "netty");
    assertRefused(
        "GrpcTransportModule",
        "quoin.listeners.main.transport",
        stack,
        netty,
        new GrpcTransportModule());
  }

  @Test
  void transportByBindingOrSetting() {
    Module own = bind(ServerTransportFactory.class, new HttpTransport());
    assertUsed("transport plain-http", Stack.NODE, own);
    used.clear();
    assertUsed(
        "transport plain-http", Stack.NODE, Modules.override(new NettyTransportModule()).with(own));
    assertUsed("transport grpc", Stack.NODE, Map.of("quoin.listeners.main.transport", "grpc"));
  }

  @Test
  void standaloneNodeStartsWithTheModuleOfATransportUnlessItIsOnlyForPeers() {
    class PeerTransportModule extends AbstractModule {
      @Override
      protected void configure() {
        bind(PeerTransportFactory.class).toInstance(new GrpcPeerTransportFactory());
      }
    }
    class Wiring extends AbstractModule {
      @Override
      protected void configure() {
        bind(PeerTransportFactory.class).toInstance(new GrpcPeerTransportFactory());
        bind(ServerTransportFactory.class).toInstance(new HttpTransport());
      }
    }
    assertRefused(
        "PeerTransportModule",
        "would have no effect",
        Stack.NODE,
        Map.of(),
        new PeerTransportModule());
    assertUsed("transport plain-http", Stack.NODE, new Wiring());

    used.clear();
    Module offer =
        binder ->
            Multibinder.newSetBinder(binder, ServerTransportFactory.class)
                .addBinding()
                .toInstance(new HttpTransport());
    assertUsed(
        "transport plain-http",
        Stack.NODE,
        Map.of("quoin.listeners.main.transport", "plain-http"),
        offer,
        new PeerTransportModule());
  }

  @Test
  void peerTransportByBindingOrSetting() {
    Module own = bind(PeerTransportFactory.class, new GrpcPeerTransportFactory());
    assertRefused("LayerChoicesTest", "standalone", Stack.NODE, Map.of(), own);
    assertRefused(
        "LayerChoicesTest",
        "peer.transport is netty",
        Stack.MEMBER,
        Map.of("quoin.cluster.peer.transport", "netty"),
        own);
    assertUsed("peers grpc", Stack.MEMBER, own);
  }

  @ParameterizedTest
  @EnumSource
  void logByBinding(Stack stack) {
    PhysicalLogFactory log =
        (at, platform) -> {
          used.add("log");
          return new MmapLogFactory().open(at, platform);
        };
    assertUsedOnlyByACluster("log", stack, bind(PhysicalLogFactory.class, log));
  }

  @ParameterizedTest
  @EnumSource
  void consensusByABindingThatOverridesAModule(Stack stack) {
    ConsensusFactory own =
        new ConsensusFactory() {
          @Override
          public String name() {
            return "own";
          }

          @Override
          public Consensus start(ConsensusContext context) {
            used.add("consensus");
            return new SingleVoterConsensus.Factory().start(context);
          }
        };
    assertUsedOnlyByACluster(
        "consensus",
        stack,
        Modules.override(new MicroRaftModule()).with(bind(ConsensusFactory.class, own)));
  }

  @Test
  void consensusBySetting() {
    Map<String, String> single = Map.of("quoin.cluster.consensus", "single-voter");
    assertRefused("quoin.cluster.consensus", "standalone", Stack.NODE, single);
    assertRefused(
        "MicroRaftModule", "is single-voter", Stack.MEMBER, single, new MicroRaftModule());
    run(Stack.MEMBER, single);
    assertThat(data().resolve("consensus")).hasContent("single-voter");
  }

  private void assertUsedOnlyByACluster(String what, Stack stack, Module module) {
    if (stack == Stack.MEMBER) {
      assertUsed(what, stack, module);
    } else {
      assertRefused(
          "LayerChoicesTest",
          stack == Stack.NODE ? "standalone" : "EmbeddedKvModule",
          stack,
          Map.of(),
          mmap(),
          module);
    }
  }

  @ParameterizedTest
  @EnumSource
  void storageListenerAndPlatformByBinding(Stack stack) {
    StorageListener listener =
        new StorageListener() {
          @Override
          public void synced(long nanos, long writes) {
            used.add("listener");
          }
        };
    FaultyFiles files = new FaultyFiles(Platform.system().files());
    files.probe((operation, file) -> used.add("platform"));

    assertUsed(
        "listener",
        stack,
        mmap(),
        bind(StorageListener.class, listener),
        binder ->
            OptionalBinder.newOptionalBinder(binder, Platform.class)
                .setBinding()
                .toInstance(Platform.system().withFiles(files)));
    assertThat(used).contains("platform");
  }

  @ParameterizedTest
  @EnumSource
  void storageListenerInAMultibinder(Stack stack) {
    StorageListener listener =
        new StorageListener() {
          @Override
          public void synced(long nanos, long writes) {
            used.add("listener");
          }
        };

    assertUsed(
        "listener",
        stack,
        mmap(),
        binder ->
            Multibinder.newSetBinder(binder, StorageListener.class)
                .addBinding()
                .toInstance(listener));
  }

  @Test
  void embeddedStoreRefusesAFactoryBesideAnOpenEngine() {
    try (StorageEngine engine = MmapEngine.open(MmapOptions.at(data()))) {
      assertRefused(
          "CountingEngine",
          "LayerChoicesTest",
          Stack.EMBEDDED,
          Map.of(),
          bind(StorageEngine.class, engine),
          CountingEngine.module(new MmapEngineFactory(), new LongAdder()));
    }
  }

  @Test
  void laterModulesKeepTheBuildersPlatformAndCannotChooseAgain() {
    FaultyFiles files = new FaultyFiles(Platform.system().files());
    NodeBuilder builder =
        Node.builder()
            .settings(
                NodeSettings.parse(
                    "quoin.listeners.main.endpoint = \"localhost:0\"", "test", Map.of()))
            .platform(Platform.system().withFiles(files))
            .modules(mmap());

    try (Node node = builder.start()) {
      assertThat(node.platform().files()).isSameAs(files);
    }
    assertThatThrownBy(() -> builder.modules(new MmapStorageModule()))
        .hasMessageContaining("both choose the engine");
  }

  @Test
  void clusterListenerAndMemberListenerByBinding() {
    Module cluster =
        bind(
            ClusterListener.class,
            new ClusterListener() {
              @Override
              public void logSynced(long nanos) {
                used.add("cluster");
              }
            });
    assertRefused("LayerChoicesTest", "standalone", Stack.NODE, Map.of(), cluster);
    assertUsed(
        "cluster",
        Stack.MEMBER,
        cluster,
        bind(MemberListener.class, state -> used.add(state.name())));
    assertThat(used).contains("STARTING", "CLOSED");
  }
}
