package dev.quoin.kv.testkit;

import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.mmap.log.MmapLog;
import dev.quoin.kv.storage.mmap.log.MmapLogFactory;
import dev.quoin.kv.storage.mmap.log.MmapLogOptions;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FaultyPeers;
import dev.quoin.kv.tck.fault.PausablePlatform;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One node of a {@link TestCluster}, across restarts. Not thread-safe. */
final class TestNode {
  private static final int IN_MEMORY_FILE_BYTES = 1 << 20;
  private static final System.Logger LOG = System.getLogger(TestNode.class.getName());

  /** The running node and its fault controls. */
  private record Running(Node node, PausablePlatform world, FaultyPeers peers) {}

  /** A factory that wraps the peer transport in {@link FaultyPeers} and keeps a reference to it. */
  private static final class Peers implements PeerTransportFactory {
    private final PeerTransportFactory delegate;
    private @Nullable FaultyPeers made;

    Peers(PeerTransportFactory delegate) {
      this.delegate = delegate;
    }

    @Override
    public String name() {
      return delegate.name();
    }

    @Override
    public PeerTransport create(Platform platform) {
      made = new FaultyPeers(delegate.create(platform), Platform.system().random());
      return made;
    }
  }

  final String name;
  final Endpoint endpoint;
  private final TestClusterOptions options;
  private final Transports transports;
  private final NodeConfig config;
  private Disk disk;
  private @Nullable Running running;

  TestNode(
      String name,
      TestClusterOptions options,
      Transports transports,
      Map<String, Endpoint> founders) {
    this.name = name;
    this.options = options;
    this.transports = transports;
    this.endpoint = transports.newEndpoint();
    this.disk =
        options.directory == null ? Disk.inMemory(name) : Disk.at(options.directory.resolve(name));
    this.config = NodeConfig.parse(text(founders), "a test cluster", Map.of());
  }

  /** Shrinks segments on an in-memory disk, where the default size would exhaust the heap. */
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
    // A test has no setting with which to accept it, and its data is no secret.
    text.append("quoin.cluster.accept-plain-log = true\n");
    founders.forEach(
        (node, at) -> text.append("quoin.cluster.founders.%s = \"%s\"%n".formatted(node, at)));
    settings()
        .forEach((setting, value) ->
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
                    transports.peers().name(),
                    options.shards,
                    options.heartbeat.toMillis(),
                    options.engine.name(),
                    disk.directory().toString().replace("\\", "\\\\").replace("\"", "\\\""),
                    transports.server().name(),
                    endpoint))
        .toString();
  }

  void start() {
    PausablePlatform world =
        new PausablePlatform(Platform.system().withFiles(disk.files()).withTracer(options.tracer));
    Peers peers = new Peers(transports.peers());
    Node node =
        Node.start(
            config,
            new NodeParts(
                world.platform(),
                List.of(options.engine),
                List.of(transports.server()),
                List.of(log()),
                List.of(peers),
                List.of(),
                StorageListener.NONE,
                ClusterListener.NONE));
    running = new Running(node, world, Objects.requireNonNull(peers.made, "peers"));
  }

  private Running running() {
    if (running == null) {
      throw new IllegalStateException("node " + name + " is not running");
    }
    return running;
  }

  /** Cuts the node off from its peers and its disk, so that stopping it acts like a crash. */
  void kill() {
    Running last = running();
    running = null;
    last.peers.lose(100, 100);
    disk = disk.next();
    last.world.resume();
    try {
      last.node.stop(Duration.ZERO);
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.DEBUG, "ignoring an exception from a killed node", e);
    }
  }

  void stop() {
    if (running != null) {
      running.world.resume();
      running.node.close();
      running = null;
    }
  }

  void lose(int percentOut, int percentIn) {
    running().peers.lose(percentOut, percentIn);
  }

  void pause() {
    running().world.pause();
  }

  void resume() {
    running().world.resume();
  }

  /** Returns the node's view of the cluster, or null if the node is not running. */
  @Nullable Cluster cluster() {
    return running == null ? null : running.node.cluster();
  }

  /** The disk of a node, from one start until the node is killed. */
  private interface Disk {
    FileStore files();

    /** Returns the data directory of the node. */
    Path directory();

    /** Blocks further changes by the killed node, and returns the disk for its next start. */
    Disk next();

    /** Returns an empty in-memory disk that loses power when the node is killed. */
    static Disk inMemory(String node) {
      return new Memory(new CrashableFiles(), Path.of("/" + node));
    }

    /**
     * Returns a directory on a real disk. All writes survive a kill, as after {@code kill -9}. An
     * engine that bypasses the platform's file I/O cannot be blocked, so a kill closes it normally.
     */
    static Disk at(Path directory) {
      return new Real(new FaultyFiles(Platform.system().files()), directory);
    }

    record Memory(CrashableFiles files, Path directory) implements Disk {
      @Override
      public Disk next() {
        return new Memory(files.afterPowerLoss(Platform.system().random().nextLong()), directory);
      }
    }

    record Real(FaultyFiles files, Path directory) implements Disk {
      @Override
      public Disk next() {
        files.probe((operation, file) -> {
          throw new IOException("the node was killed");
        });
        return at(directory);
      }
    }
  }
}
