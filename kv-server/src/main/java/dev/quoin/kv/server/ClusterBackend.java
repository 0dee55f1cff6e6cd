package dev.quoin.kv.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.cluster.ClusterParts;
import dev.quoin.kv.cluster.LayoutOptions;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.node.ClusterNode;
import dev.quoin.kv.cluster.recovery.RouteChanges;
import dev.quoin.kv.cluster.requests.ClusterRequests;
import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.operation.EvictionLog;
import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.internal.status.StatusFacts;
import dev.quoin.kv.server.config.ClusterConfig;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.PeerTransport;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The backend of a node that is a member of a cluster. */
final class ClusterBackend implements NodeBackend {
  private final NodeConfig config;
  private final ClusterConfig clusterConfig;
  private final Platform platform;
  private final HeapShare heap;
  private final Cluster cluster;
  private final ClusterReadiness readiness;

  private ClusterBackend(
      NodeConfig config, ClusterConfig clusterConfig, Components parts, Cluster cluster) {
    this.config = config;
    this.clusterConfig = clusterConfig;
    this.platform = parts.platform();
    this.heap = parts.heap();
    this.cluster = cluster;
    this.readiness =
        new ClusterReadiness(
            cluster, clusterConfig.founders().containsKey(config.name()), platform.clock());
  }

  static ClusterBackend open(
      Components parts,
      boolean isEngineDecorated,
      NodeAssembly.Tuning tuning,
      NodeCertificates certificates,
      Closers closers) {
    NodeConfig config = parts.config();
    ClusterConfig clusterConfig = Objects.requireNonNull(config.cluster());
    Tls tls = tls(clusterConfig, parts);
    certificates.addPeer("quoin.cluster.peer.tls", tls, clusterConfig.peer().host());
    PeerTransport peers = peers(parts, tls);
    // The cluster closes the transport too, but only if it has started.
    closers.add(peers::close);
    ClusterParts given =
        parts(parts, peers)
            .acceptsPlainLog(clusterConfig.acceptsPlainLog())
            .checksEngineFirst(isEngineDecorated || clusterConfig.acceptsPlainLog())
            .build();
    Cluster cluster =
        ClusterNode.start(options(parts, clusterConfig, tuning), tuning.cluster().apply(given));
    closers.add(cluster::close);
    return new ClusterBackend(config, clusterConfig, parts, cluster);
  }

  private static @Nullable Tls tls(ClusterConfig clusterConfig, Components parts) {
    return clusterConfig.tls() == null ? null : Tls.open(clusterConfig.tls(), parts.platform());
  }

  private static PeerTransport peers(Components parts, @Nullable Tls tls) {
    return parts.peers().get().create(parts.platform(), tls, parts.heap().heapBytes());
  }

  /** Implements {@link NodeBuilder#createFrom}. */
  static List<String> create(Components parts, Path store, Map<String, RouteRule> routes) {
    NodeConfig config = parts.config();
    ClusterConfig clusterConfig = config.cluster();
    if (clusterConfig == null) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "quoin.cluster.founders is empty; it must list at least this node, %s"
              .formatted(config.name()));
    }
    try (PeerTransport unused = peers(parts, tls(clusterConfig, parts))) {
      return ClusterNode.create(
          options(parts, clusterConfig, NodeAssembly.Tuning.DEFAULTS),
          parts(parts, unused).build(),
          store,
          new RouteChanges(routes));
    }
  }

  private static ClusterParts.Builder parts(Components parts, PeerTransport peers) {
    return ClusterParts.builder(
            parts.consensus().get(), parts.log().get(), parts.engine().get(), peers)
        .platform(parts.platform())
        .engineSettings(parts.config().store().settings())
        .storage(parts.storageListener())
        .listener(parts.clusterListener())
        .currentFounders(new CachedValue<>(parts.settings()::currentFounders)::get);
  }

  private static ClusterOptions options(
      Components parts, ClusterConfig clusterConfig, NodeAssembly.Tuning tuning) {
    NodeConfig config = parts.config();
    return new ClusterOptions(
        config.name(),
        config.store().data(),
        clusterConfig.founders(),
        clusterConfig.listen(),
        clusterConfig.peer(),
        config.clusterId(),
        new ClusterOptions.InitialLayout(clusterConfig.shards(), newLimits(config)),
        clusterConfig.heartbeat(),
        clusterConfig.logBytes(),
        config.sessions(),
        tuning.snapshotEvery(),
        clusterConfig.maxClockSkew(),
        new LayoutOptions(
            clusterConfig.zone(), clusterConfig.repairDelay(), tuning.parentRetention()),
        parts.heap());
  }

  private static SizeLimits newLimits(NodeConfig config) {
    return new SizeLimits(config.store().keyLimitBytes(), config.store().valueLimitBytes());
  }

  @Override
  public RequestService requests(Supplier<Map<String, String>> facts) {
    return new ClusterRequests(
        cluster,
        new ClusterRequests.NewKeyspaces(newLimits(config), config.store().keyspaceLimit()),
        facts,
        platform.clock(),
        platform.scheduler(),
        platform.scheduler()::execute,
        heap);
  }

  @Override
  public Map<String, String> facts() {
    ShardMap map = cluster.shardMap();
    List<ShardMap.Shard> shards =
        map.pools().values().stream()
            .flatMap(pool -> pool.shards().stream())
            .filter(shard -> shard.replicas().contains(cluster.node()))
            .toList();
    long led = shards.stream().filter(shard -> cluster.node().equals(shard.leader())).count();
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put("cluster", map.clusterId());
    facts.put("engine", config.store().engine());
    facts.put("durability", "sync");
    facts.put("keyspaces", Integer.toString(map.keyspaces().size()));
    facts.put("epoch", Long.toString(map.epoch()));
    facts.put("nodes", Integer.toString(map.nodes().size()));
    facts.put("replicas", Integer.toString(shards.size()));
    facts.put("groups_led", Long.toString(led));
    facts.put("log_bytes", Long.toString(cluster.logBytes()));
    NodeFullness.of(cluster).forEach((resource, use) -> use.write(resource, facts));
    StatusFacts.write(cluster.memberStatus(), facts);
    cluster.eventualPools().forEach((pool, status) -> facts.put(Facts.EVENTUAL + pool, status));
    facts.putAll(LayoutFacts.of(cluster));
    List<String> awaited = readiness.isReady() ? List.of() : readiness.startObstacles();
    if (!awaited.isEmpty()) {
      facts.put(
          Facts.NOTE + "starting_" + cluster.node(),
          "node %s is not ready yet: %s".formatted(cluster.node(), String.join("; ", awaited)));
    }
    cluster.warnings().forEach((topic, warning) -> facts.put(Facts.WARNING + topic, warning));
    facts.putAll(NodeFacts.of(evictions()));
    return facts;
  }

  @Override
  public @Nullable String obstacle() {
    return readiness.obstacle();
  }

  @Override
  public boolean exists(String keyspace) {
    return cluster.catalog().keyspaces().containsKey(keyspace);
  }

  @Override
  public boolean hasQuota(String keyspace) {
    CatalogState catalog = cluster.catalog();
    ShardMap.KeyspaceRoute route = catalog.keyspaces().get(keyspace);
    return route != null && catalog.quotas().containsKey(route.number());
  }

  @Override
  public int sessions() {
    return cluster.sessions();
  }

  @Override
  public int snapshots() {
    return cluster.snapshots();
  }

  @Override
  public List<EvictionLog.Summary> evictions() {
    return cluster.evictions();
  }

  @Override
  public Export export() {
    return cluster.export();
  }

  @Override
  public Cluster cluster() {
    return cluster;
  }

  @Override
  public void advertise(Map<String, Endpoint> endpoints) {
    Map<String, Endpoint> advertised = new TreeMap<>();
    endpoints.forEach(
        (transport, endpoint) -> advertised.put(transport, clusterConfig.reached(endpoint)));
    cluster.serves(advertised);
  }

  @Override
  public CompletableFuture<KvException> failure() {
    return cluster.failure();
  }
}
