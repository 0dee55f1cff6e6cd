package dev.quoin.kv.server;

import com.google.inject.Module;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.NodeLink;
import dev.quoin.kv.internal.wiring.Wiring;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SettingsReader;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.trace.Tracer;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Assembles a {@link Node} from settings and components. Not thread-safe, but it can start several
 * nodes in turn.
 *
 * <pre>{@code
 * Node node =
 *     Node.builder()
 *         .settings(NodeSettings.read(Path.of("quoin.conf"), System.getenv()))
 *         .engine(new RocksEngineFactory())
 *         .start();
 * }</pre>
 *
 * <p>The settings name each layer, which the node finds on the class path. A component chosen here
 * replaces the default of its setting. It is never ignored: the node fails to start with {@code
 * INVALID_ARGUMENT}, and names both sides, if a setting or a module chooses another, or if the
 * component would have no effect.
 */
public final class NodeBuilder {
  static final String SOURCE = "NodeBuilder.";

  final Layer<StorageEngineFactory> engines = new Layer<>("engine", StorageEngineFactory.class);
  final Layer<ServerTransportFactory> transports =
      new Layer<>("transport", ServerTransportFactory.class);
  final Layer<PhysicalLogFactory> logs = new Layer<>("log", PhysicalLogFactory.class);
  final Layer<PeerTransportFactory> peers =
      new Layer<>("peer transport", PeerTransportFactory.class);
  final Layer<ConsensusFactory> consensus = new Layer<>("consensus", ConsensusFactory.class);
  final List<DispatchListener> dispatchListeners = new ArrayList<>();
  final List<ClusterListener> clusterListeners = new ArrayList<>();

  /** The module or method that has added a listener which only a cluster node notifies. */
  @Nullable String clusterListenerSource;

  /** The configuration that a Guice module binds, which a node does not use. */
  @Nullable Supplier<NodeConfig> boundConfig;

  /** Whether that comes from bound settings. A bound NodeConfig may come from this very node. */
  boolean bindsSettings;

  /** The application's store, or null if the node opens its own. */
  @Nullable EmbeddedKv served;

  HeapShare heap = HeapShare.WHOLE;

  private final List<StorageListener> storageListeners = new ArrayList<>();
  private final Layer<Platform> platforms = new Layer<>("platform", Platform.class);
  private Platform platform = Platform.system();
  private @Nullable Tracer tracer;
  private @Nullable NodeSettings settings;

  NodeBuilder() {}

  /** Sets the settings. By default, all have their default values. */
  public NodeBuilder settings(NodeSettings values) {
    settings = Objects.requireNonNull(values, "settings");
    return this;
  }

  /** Returns whether {@link #settings} was called. */
  public boolean hasSettings() {
    return settings != null;
  }

  /**
   * Serves a store that the application has open, instead of opening one. The application keeps
   * using the store directly, and still owns it: closing the node leaves the store open, and
   * closing the store stops the node first. Authentication applies only to the node's clients.
   *
   * <p>The node runs on the store's platform, and warns of settings in {@code quoin.store} that it
   * cannot apply. {@link #start} fails with {@code IN_USE} if another node serves the store, and
   * with {@code INVALID_ARGUMENT} if an engine is chosen or a cluster is configured.
   */
  public NodeBuilder store(EmbeddedKv kv) {
    served = Objects.requireNonNull(kv, "store");
    return this;
  }

  /** Chooses the storage engine, and its directory if the factory has a default. */
  public NodeBuilder engine(StorageEngineFactory factory) {
    engines.choose(SOURCE + "engine", factory);
    return this;
  }

  /**
   * Chooses the transport for clients. It serves the listeners that name it or, if there are none,
   * those that name no transport.
   */
  public NodeBuilder transport(ServerTransportFactory factory) {
    transports.choose(SOURCE + "transport", factory);
    return this;
  }

  /** Chooses the transport between the nodes of a cluster. */
  public NodeBuilder peerTransport(PeerTransportFactory factory) {
    peers.choose(SOURCE + "peerTransport", factory);
    return this;
  }

  /** Chooses the replication log of a cluster node. */
  public NodeBuilder log(PhysicalLogFactory factory) {
    logs.choose(SOURCE + "log", factory);
    return this;
  }

  /** Chooses the consensus of a cluster node. */
  public NodeBuilder consensus(ConsensusFactory factory) {
    consensus.choose(SOURCE + "consensus", factory);
    return this;
  }

  /**
   * Sets the part of the heap from which the node derives its limits for in-flight requests and
   * buffers and, in a cluster, for indexes and change history. The default is the whole heap. The
   * indexes also count against {@link dev.quoin.kv.spi.runtime.ProcessMemory}.
   *
   * @param bytes from 32 MiB to the maximum heap size
   */
  public NodeBuilder memoryBytes(long bytes) {
    heap =
        new HeapShare(
            SettingsReader.inRange("memoryBytes", bytes, 32 << 20, HeapShare.WHOLE.heapBytes()));
    return this;
  }

  /** Sets the clock, threads, randomness and files. The default is {@link Platform#system}. */
  public NodeBuilder platform(Platform value) {
    platform(SOURCE + "platform", value);
    return this;
  }

  void platform(String source, Platform value) {
    platforms.choose(source, value);
    platform = value;
  }

  /** Sets the tracer that records the node's spans. The default is that of the platform. */
  public NodeBuilder tracer(Tracer value) {
    tracer = Objects.requireNonNull(value, "tracer");
    return this;
  }

  /** Adds a listener for the outcome of each request. */
  public NodeBuilder dispatchListener(DispatchListener listener) {
    dispatchListeners.add(Objects.requireNonNull(listener, "listener"));
    return this;
  }

  /** Adds a listener for the events of the engines. Without any, the node logs them. */
  public NodeBuilder storageListener(StorageListener listener) {
    storageListeners.add(Objects.requireNonNull(listener, "listener"));
    return this;
  }

  /** Adds a listener for the replication events of a cluster node. */
  public NodeBuilder clusterListener(ClusterListener listener) {
    clusterListeners.add(Objects.requireNonNull(listener, "listener"));
    clusterListenerSource = SOURCE + "clusterListener";
    return this;
  }

  /**
   * Adds the listeners of {@code parts}. Their engines, transports and logs replace those on the
   * class path.
   */
  public NodeBuilder parts(NodeParts parts) {
    engines.take(parts.engines());
    transports.take(parts.transports());
    logs.take(parts.logs());
    peers.take(parts.peerTransports());
    dispatchListeners.addAll(parts.dispatchListeners());
    storageListeners.add(parts.storageListener());
    clusterListeners.add(parts.clusterListener());
    platform = Wiring.platform(parts.platform(), platform);
    return this;
  }

  /**
   * Adds what Guice modules bind, by the rules that {@link NodeModule} lists. The modules get an
   * injector that exists only for this node.
   */
  public NodeBuilder modules(Module... modules) {
    BoundParts.of(modules).addTo(this);
    return this;
  }

  /**
   * Opens the store and starts the listeners. If a step fails, everything opened so far is closed.
   *
   * @throws KvException with outcome NOT_APPLIED: INVALID_ARGUMENT if a component is not available,
   *     is contradicted or rejects its settings, or if a port would be open without a login and the
   *     settings do not say so; IN_USE if the directory is locked or a port is taken; WRONG_ENGINE,
   *     FORMAT_TOO_NEW, DAMAGED or IO_ERROR if the store cannot be opened
   */
  public Node start() {
    if (settings != null) {
      warn(settings.misplaced());
      warn(settings.unused());
      OpenPorts.check(settings.config());
    }
    return NodeAssembly.start(this, NodeAssembly.Tuning.DEFAULTS);
  }

  /**
   * Returns the problems that would prevent a start and the settings outside the {@code quoin}
   * block, and logs the warnings that the node would log. Opens no port and writes nothing, so the
   * node may be running. Blocks.
   */
  public List<KvException> problems() {
    List<KvException> problems = new ArrayList<>(NodeCheck.problems(this));
    if (settings != null) {
      warn(settings.unused());
      settings
          .misplaced()
          .forEach(
              message -> problems.add(KvException.notApplied(ErrorCode.INVALID_ARGUMENT, message)));
    }
    return List.copyOf(problems);
  }

  private static void warn(List<String> messages) {
    System.Logger log = System.getLogger(NodeConfig.class.getName());
    messages.forEach(message -> log.log(System.Logger.Level.WARNING, message));
  }

  /**
   * Initializes the empty directory of a new cluster's first node from an embedded store, which
   * must use the node's engine. Call {@link #start} afterwards. The store is not modified, and must
   * not be open during the call. Blocks.
   *
   * @param routes other route rules by keyspace name, so that splitting the pool {@code store}
   *     spreads those keyspaces over its shards. The rule under {@code *} is for all other
   *     keyspaces that have the rule {@code single}, except {@code locks} and {@code
   *     quoin.security}
   * @return the names of the imported keyspaces
   * @throws KvException as for {@link #start}, or NOT_FOUND if the store lacks a named keyspace;
   *     the call may then be retried
   */
  public List<String> createFrom(Path store, Map<String, RouteRule> routes) {
    return ClusterBackend.create(resolve(), store, routes);
  }

  /** Combines the settings with the choices. Throws INVALID_ARGUMENT if they contradict. */
  Components resolve() {
    if (settings == null && boundConfig != null) {
      String message =
          "a node ignores bound NodeSettings and NodeConfig, and would run with the defaults; pass them to NodeBuilder.settings";
      if (boundConfig.get().security().enabled()) {
        throw KvException.notApplied(ErrorCode.INVALID_ARGUMENT, message);
      }
      warn(List.of(message));
    } else if (settings != null
        && bindsSettings
        && boundConfig != null
        && !settings.config().isSet("quoin.security.enabled")
        && !settings.config().security().enabled()
        && boundConfig.get().security().enabled()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the bound NodeSettings enable security, but this node ignores them and would be open; set quoin.security.enabled to true or false in the builder of the node or member");
    }
    if (served != null && !storageListeners.stream().allMatch(StorageListener.NONE::equals)) {
      warn(
          List.of(
              "ignoring the node's storage listeners, because the application has opened the store; pass them to its engine"));
    }
    NodeSettings values =
        settings == null ? NodeSettings.parse("", "the defaults", Map.of()) : settings;
    return new Choices(values, this).resolve();
  }

  Platform platform() {
    Platform base =
        served == null ? platform : Wiring.platform(platform, NodeLink.options(served).platform());
    return tracer == null ? base : base.withTracer(tracer);
  }

  StorageListener storageListener() {
    return storageListeners.stream()
        .reduce(StorageListener::both)
        .orElseGet(StorageListener::logging);
  }

  ClusterListener clusterListener() {
    return clusterListeners.stream().reduce(BothClusterListeners::new).orElse(ClusterListener.NONE);
  }
}
