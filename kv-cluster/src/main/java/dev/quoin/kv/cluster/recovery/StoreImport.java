package dev.quoin.kv.cluster.recovery;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.cluster.ClusterParts;
import dev.quoin.kv.cluster.catalog.Catalog;
import dev.quoin.kv.cluster.catalog.CatalogCommand.CreatePool;
import dev.quoin.kv.cluster.catalog.CatalogResult;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.hosting.CatalogReplica;
import dev.quoin.kv.cluster.hosting.EngineCheck;
import dev.quoin.kv.cluster.membership.CatalogBootstrap;
import dev.quoin.kv.cluster.membership.FoundingRecord;
import dev.quoin.kv.cluster.membership.NodeDirectory;
import dev.quoin.kv.cluster.membership.NodeIdentity;
import dev.quoin.kv.cluster.shard.log.SharedLog;
import dev.quoin.kv.cluster.shard.log.StoredGroup;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.ReplicaSeed;
import dev.quoin.kv.core.export.KeyspaceDefinition;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Creates the directory of a cluster's first node from an embedded store. The store's entries
 * become the first replica of a separate single-shard pool, {@value #POOL}, which a split can
 * spread later. New keyspaces go to the default pool.
 *
 * <p>The node's identity is written last and atomically; it commits the import.
 *
 * <p>The replica's log starts above the highest revision that the store may have assigned, so that
 * no version is used twice. The catalog keeps the numbers of the store's keyspaces.
 */
public final class StoreImport {
  private static final String POOL = "store";

  private final ClusterOptions options;
  private final ClusterParts parts;
  private final NodeDirectory directory;

  private StoreImport(ClusterOptions options, ClusterParts parts, NodeDirectory directory) {
    this.options = options;
    this.parts = parts;
    this.directory = directory;
  }

  /** Imports a store and returns the names of its keyspaces. */
  public static List<String> run(
      ClusterOptions options, ClusterParts parts, Path store, RouteChanges routes) {
    if (EngineDirectory.engineAt(parts.platform().files(), store) == null) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          parts.platform().files().exists(store)
              ? "directory " + store + " does not contain a store"
              : "directory " + store + " does not exist; check the path of the store");
    }
    EngineCheck.checkKeyLimit(options, parts);
    try (NodeDirectory directory =
        NodeDirectory.open(
            parts.platform().files(),
            options.directory(),
            options.node(),
            parts.platform().random())) {
      if (!directory.identity().clusterId().isEmpty()) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            ("directory %s already belongs to a node of cluster %s; start that node, or choose an"
                    + " empty directory")
                .formatted(options.directory(), directory.identity().clusterId()));
      }
      return new StoreImport(options, parts, directory).run(store, routes);
    }
  }

  private List<String> run(Path store, RouteChanges routes) {
    directory.begin(store);
    NodeIdentity self = directory.identity();
    String clusterId = "%016x".formatted(parts.platform().random().nextLong());
    FoundingRecord founding = new FoundingRecord(clusterId, Map.of(self.node(), self.disk()));
    NodeId id = new NodeId(founding.catalog().get(0));
    Catalog catalog = new Catalog();
    change(
        catalog, 1, CatalogBootstrap.command(founding, options, parts.engine().name(), Map.of()));
    CreatePool pool = new CreatePool(POOL, parts.engine().name(), List.of(List.of(id.text())));
    change(catalog, 2, pool.encode());
    long group = catalog.state().lastGroup();
    ReplicaSeed seed = copy(store, group);
    List<String> names =
        seed.keyspaces().stream().map(each -> each.route().name()).sorted().toList();
    routes.check(names);
    CatalogState state = withKeyspaces(catalog.state(), seed, routes);
    PhysicalLog physical = parts.log().open(directory.log(), parts.platform());
    try {
      SharedLog log = SharedLog.open(physical, options.logBytes());
      new StoredGroup(log.group(CatalogState.CATALOG_GROUP))
          .seed(id, List.of(id), 1, CatalogReplica.chunks(Catalog.snapshotOf(state)));
      new StoredGroup(log.group(group)).seed(id, List.of(id), seed.index(), List.of(Bytes.EMPTY));
      log.sync();
    } finally {
      physical.close();
    }
    directory.save(self.asFounder(founding));
    return names;
  }

  /** Applies a command to a catalog that is not replicated yet; throws if it is refused. */
  static void change(Catalog catalog, long index, Bytes command) {
    CatalogResult result = CatalogResult.decode(catalog.apply(index, command));
    if (result instanceof CatalogResult.Refused refused) {
      throw refused.toException();
    }
  }

  private ReplicaSeed copy(Path store, long group) {
    Path home = directory.engine(group);
    try (StorageEngine engine = open(store)) {
      engine.checkpoint(home);
    }
    try (StorageEngine copy = open(home)) {
      ReplicaSeed seed = ReplicaSeed.convert(copy, parts.platform());
      KeyspaceStateMachine.initialize(copy, seed.index(), seed.timestamp());
      return seed;
    }
  }

  private StorageEngine open(Path at) {
    return parts.engine().open(at, parts.platform(), parts.storage(), parts.engineSettings());
  }

  /** Adds the store's keyspaces under their numbers, and a default keyspace if it has none. */
  private CatalogState withKeyspaces(CatalogState state, ReplicaSeed seed, RouteChanges routes) {
    Map<String, KeyspaceDefinition> keyspaces = new TreeMap<>();
    for (KeyspaceDefinition definition : seed.keyspaces()) {
      keyspaces.put(definition.route().name(), routes.changed(definition, POOL));
    }
    int last = seed.lastKeyspace();
    if (!keyspaces.containsKey(Kv.DEFAULT_KEYSPACE)) {
      last++;
      keyspaces.put(
          Kv.DEFAULT_KEYSPACE,
          KeyspaceDefinition.of(
              new KeyspaceRoute(
                  Kv.DEFAULT_KEYSPACE,
                  last,
                  ClusterOptions.InitialLayout.NAME,
                  RouteRule.tag(),
                  options.first().limits().keyBytes(),
                  options.first().limits().valueBytes()),
              Capacity.UNLIMITED));
    }
    return state.withKeyspaces(keyspaces.values(), last);
  }
}
