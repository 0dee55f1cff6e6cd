package dev.quoin.kv.server.config;

import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.server.dispatch.DispatchOptions;
import dev.quoin.kv.spi.storage.Durability;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How a node is run. Immutable.
 *
 * @param name the node
 * @param clusterId the cluster it belongs to; a client that names another one is refused; empty to
 *     take any
 * @param cluster how it takes part in the cluster, or null if it is a store of its own
 * @param store what it keeps its data in
 * @param sessions how long clients' sessions live
 * @param listeners where it listens
 * @param dispatch how it runs requests
 * @param shutdownPatience how long a graceful stop may take
 * @param security whether it asks who calls
 * @param backup the backups that it makes by itself, or null for none
 */
public record NodeConfig(
    String name,
    String clusterId,
    @Nullable ClusterConfig cluster,
    StoreConfig store,
    SessionOptions sessions,
    List<ListenerConfig> listeners,
    DispatchOptions dispatch,
    Duration shutdownPatience,
    SecurityConfig security,
    @Nullable BackupConfig backup) {
  private static final String AUTO = "auto";
  private static final List<String> MODELS =
      Stream.concat(Stream.of(AUTO), DispatchOptions.MODELS.stream()).toList();

  private static final int SYNC_THREADS = 64;

  /** A page of a scan has to fit in, too. */
  private static final int LEAST_BYTES = 4 << 20;

  /** Keeps a copy of the listeners. */
  public NodeConfig {
    listeners = List.copyOf(listeners);
  }

  /** Makes the configuration of a node that makes no backups by itself. */
  public NodeConfig(
      String name,
      String clusterId,
      @Nullable ClusterConfig cluster,
      StoreConfig store,
      SessionOptions sessions,
      List<ListenerConfig> listeners,
      DispatchOptions dispatch,
      Duration shutdownPatience,
      SecurityConfig security) {
    this(
        name,
        clusterId,
        cluster,
        store,
        sessions,
        listeners,
        dispatch,
        shutdownPatience,
        security,
        null);
  }

  /** Makes the configuration of a node that takes requests from everybody. */
  public NodeConfig(
      String name,
      String clusterId,
      @Nullable ClusterConfig cluster,
      StoreConfig store,
      SessionOptions sessions,
      List<ListenerConfig> listeners,
      DispatchOptions dispatch,
      Duration shutdownPatience) {
    this(
        name,
        clusterId,
        cluster,
        store,
        sessions,
        listeners,
        dispatch,
        shutdownPatience,
        SecurityConfig.OFF);
  }

  /**
   * Reads a configuration file. Variables of the environment go before it, the defaults after.
   *
   * @param environment the variables by name, as {@link System#getenv()}
   * @throws dev.quoin.kv.KvException INVALID_ARGUMENT with the place, what was found there and what
   *     was expected
   */
  public static NodeConfig read(Path file, Map<String, String> environment) {
    return of(Layers.file(file), environment);
  }

  /**
   * Reads the text of a configuration file, as {@link #read}.
   *
   * @param origin where the text is from, for messages
   */
  public static NodeConfig parse(String text, String origin, Map<String, String> environment) {
    return of(Layers.text(text, origin), environment);
  }

  private static NodeConfig of(Layers layers, Map<String, String> environment) {
    Settings settings = layers.under(environment);
    Settings node = settings.block("node");
    String name = node.name("name");
    ClusterConfig cluster = ClusterConfig.read(name, settings.block("cluster"));
    String clusterId = clusterId(node, cluster != null);
    node.refuseOthers();
    StoreConfig store = StoreConfig.read(settings.block("store"), cluster != null);
    SessionOptions sessions = sessions(settings.block("sessions"));
    List<ListenerConfig> listeners = listeners(settings.block("listeners"), clusterId);
    DispatchOptions dispatch =
        dispatch(
            settings.block("dispatch"),
            limits(settings, listeners),
            cluster != null,
            store.durability());
    Settings shutdown = settings.block("shutdown");
    Duration timeout = shutdown.duration("patience");
    shutdown.refuseOthers();
    SecurityConfig security = SecurityConfig.read(settings.block("security"));
    BackupConfig backup = BackupConfig.read(settings.block("backup"), store.data(), environment);
    settings.refuseOthers();
    return new NodeConfig(
        name, clusterId, cluster, store, sessions, listeners, dispatch, timeout, security, backup);
  }

  private static String clusterId(Settings node, boolean inCluster) {
    if (!inCluster) {
      return node.text("cluster-id");
    }
    node.identifier("name");
    return node.text("cluster-id").isEmpty()
        ? ClusterConfig.DEFAULT_ID
        : node.identifier("cluster-id");
  }

  private static SessionOptions sessions(Settings settings) {
    SessionOptions options =
        new SessionOptions(
            settings.duration("idle"), settings.number("limit", 1, Integer.MAX_VALUE));
    settings.refuseOthers();
    return options;
  }

  private static List<ListenerConfig> listeners(Settings settings, String clusterId) {
    List<ListenerConfig> listeners = new ArrayList<>();
    for (String name : settings.names()) {
      listeners.add(ListenerConfig.read(name, clusterId, settings.block(name)));
    }
    if (listeners.isEmpty()) {
      throw settings.refusal("no listeners", "at least one");
    }
    return listeners;
  }

  private record Limits(int requests, long bytes) {}

  /** Whatever a listener takes must fit in, or it could never be carried out. */
  private static Limits limits(Settings parent, List<ListenerConfig> listeners) {
    Settings settings = parent.block("limits");
    int largest = LEAST_BYTES;
    for (ListenerConfig listener : listeners) {
      largest = Math.max(largest, listener.options().maxFrameBytes());
    }
    Limits limits =
        new Limits(
            settings.number("requests", 1, DispatchOptions.MAX_REQUESTS),
            settings.size("bytes", largest, DispatchOptions.MAX_BYTES));
    settings.refuseOthers();
    return limits;
  }

  private static DispatchOptions dispatch(
      Settings settings, Limits limits, boolean inCluster, Durability durability) {
    // Writers that wait for the device need company, to share one sync. In a cluster none waits.
    boolean writesWait = !inCluster && durability == Durability.SYNC;
    int auto =
        writesWait ? SYNC_THREADS : Math.max(4, 2 * Runtime.getRuntime().availableProcessors());
    DispatchOptions options =
        new DispatchOptions(
            settings.text("model").equals(AUTO)
                ? DispatchOptions.modelFor(inCluster)
                : settings.oneOf("model", MODELS),
            settings.numberOrAuto("threads", 1, 4096, auto),
            settings.number("queue", 1, 1 << 20),
            settings.duration("queue-delay"),
            settings.duration("queue-interval"),
            settings.number("long-threads", 1, 4096),
            settings.number("long-queue", 1, 1 << 20),
            writesWait,
            limits.requests(),
            limits.bytes());
    settings.refuseOthers();
    return options;
  }
}
