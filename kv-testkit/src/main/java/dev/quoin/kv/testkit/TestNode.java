package dev.quoin.kv.testkit;

import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.mmap.log.MmapLog;
import dev.quoin.kv.storage.mmap.log.MmapLogFactory;
import dev.quoin.kv.storage.mmap.log.MmapLogOptions;
import dev.quoin.kv.tck.fault.FaultyPeers;
import dev.quoin.kv.tck.fault.PausablePlatform;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One node of a {@link TestCluster}, in one life after the other. For one thread at a time. */
final class TestNode {
  private static final int IN_MEMORY_FILE_BYTES = 1 << 20;
  private static final System.Logger LOG = System.getLogger(TestNode.class.getName());

  /** What is around the node, and it, in one of its lives. */
  private record Life(Node node, PausablePlatform world, FaultyPeers peers) {}

  /** Makes the node's wire to the others, and keeps hold of it. */
  private static final class Peers implements PeerTransportFactory {
    private final PeerTransportFactory wire;
    private @Nullable FaultyPeers made;

    Peers(PeerTransportFactory wire) {
      this.wire = wire;
    }

    @Override
    public String name() {
      return wire.name();
    }

    @Override
    public PeerTransport create(Platform platform) {
      made = new FaultyPeers(wire.create(platform), Platform.system().random());
      return made;
    }
  }

  final String name;
  final Endpoint endpoint;
  private final TestClusterOptions options;
  private final Wires wires;
  private final NodeConfig config;
  private Disk disk;
  private @Nullable Life life;

  TestNode(String name, TestClusterOptions options, Wires wires, Map<String, Endpoint> founders) {
    this.name = name;
    this.options = options;
    this.wires = wires;
    this.endpoint = wires.newEndpoint();
    this.disk =
        options.directory == null ? Disk.inMemory(name) : Disk.at(options.directory.resolve(name));
    this.config = NodeConfig.parse(text(founders), "a test cluster", Map.of());
  }

  /** A disk in memory holds whole files, and those of default size would fill any heap. */
  private Map<String, String> settings() {
    Map<String, String> settings = new TreeMap<>(options.settings);
    if (options.directory == null && options.engine instanceof MmapEngineFactory) {
      settings.putIfAbsent("segment-bytes", Integer.toString(IN_MEMORY_FILE_BYTES));
    }
    return settings;
  }

  private PhysicalLogFactory log() {
    return options.directory == null && options.log instanceof MmapLogFactory
        ? (directory, platform) ->
            MmapLog.open(
                MmapLogOptions.at(directory)
                    .withPlatform(platform)
                    .withFileBytes(IN_MEMORY_FILE_BYTES))
        : options.log;
  }

  private String text(Map<String, Endpoint> founders) {
    StringBuilder text = new StringBuilder();
    text.append("quoin.node.name = ").append(name).append('\n');
    founders.forEach(
        (node, at) -> text.append("quoin.cluster.founders.%s = \"%s\"%n".formatted(node, at)));
    settings()
        .forEach(
            (setting, value) ->
                text.append("quoin.store.settings.%s = \"%s\"%n".formatted(setting, value)));
    return text.append(
            """
            quoin.cluster.peer.transport = %s
            quoin.cluster.shards = %s
            quoin.cluster.heartbeat = %s milliseconds
            quoin.store { engine = %s, data = "%s" }
            quoin.listeners.test { transport = %s, endpoint = "%s" }
            """
                .formatted(
                    wires.peers().name(),
                    options.shards,
                    options.heartbeat.toMillis(),
                    options.engine.name(),
                    disk.directory(),
                    wires.server().name(),
                    endpoint))
        .toString();
  }

  void start() {
    PausablePlatform world =
        new PausablePlatform(Platform.system().withFiles(disk.files()).withTracer(options.tracer));
    Peers peers = new Peers(wires.peers());
    Node node =
        Node.start(
            config,
            new NodeParts(
                world.platform(),
                List.of(options.engine),
                List.of(wires.server()),
                List.of(log()),
                List.of(peers),
                List.of(),
                StorageListener.NONE,
                ClusterListener.NONE));
    life = new Life(node, world, Objects.requireNonNull(peers.made, "peers"));
  }

  private Life life() {
    if (life == null) {
      throw new IllegalStateException("node " + name + " is not running (expected: running)");
    }
    return life;
  }

  /** Ends it in such a way that nothing comes of whatever it still does. */
  void kill() {
    Life last = life();
    life = null;
    last.peers.lose(100, 100);
    disk = disk.next();
    last.world.resume();
    try {
      last.node.stop(Duration.ZERO);
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.DEBUG, "what a killed node says", e);
    }
  }

  void stop() {
    if (life != null) {
      life.world.resume();
      life.node.close();
      life = null;
    }
  }

  void lose(int percentOut, int percentIn) {
    life().peers.lose(percentOut, percentIn);
  }

  void pause() {
    life().world.pause();
  }

  void resume() {
    life().world.resume();
  }

  /** Returns its part in the cluster, or null while it is not running. */
  @Nullable Cluster cluster() {
    return life == null ? null : life.node.cluster();
  }
}
