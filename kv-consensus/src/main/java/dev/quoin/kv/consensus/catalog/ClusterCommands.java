package dev.quoin.kv.consensus.catalog;

import dev.quoin.kv.Kv;
import dev.quoin.kv.consensus.catalog.CatalogCommand.Bootstrap;
import dev.quoin.kv.consensus.catalog.CatalogCommand.CreateKeyspace;
import dev.quoin.kv.consensus.catalog.CatalogCommand.CreatePool;
import dev.quoin.kv.consensus.catalog.CatalogCommand.DropKeyspace;
import dev.quoin.kv.consensus.catalog.CatalogCommand.NewNode;
import dev.quoin.kv.consensus.catalog.CatalogCommand.RaiseFeatureLevel;
import dev.quoin.kv.consensus.catalog.CatalogState.Group;
import dev.quoin.kv.consensus.catalog.CatalogState.Node;
import dev.quoin.kv.consensus.catalog.CatalogState.NodeState;
import dev.quoin.kv.consensus.catalog.CatalogState.Pool;
import dev.quoin.kv.core.operation.CommandCodec;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** What commands do to the cluster, its pools and its keyspaces. */
final class ClusterCommands {
  /** The most shards of a pool. */
  static final int MAX_SHARDS = 4096;

  /** The most pools of a cluster. */
  static final int MAX_POOLS = 64;

  /** The most keyspaces of a cluster: each is a table in every engine of its pool. */
  static final int MAX_KEYSPACES = 1024;

  private ClusterCommands() {}

  static long bootstrap(Bootstrap bootstrap, Draft draft) {
    if (draft.before.isBootstrapped()) {
      throw new RefusedException(
          Refusal.ALREADY_BOOTSTRAPPED,
          "the cluster is " + draft.clusterId + " (expected: none, to bootstrap one)");
    }
    draft.clusterId = Checks.name("cluster", bootstrap.clusterId());
    int level = Integer.MAX_VALUE;
    Set<String> ids = new TreeSet<>();
    for (NewNode given : bootstrap.nodes()) {
      String name = Checks.name("node", given.name());
      Checks.disk(name, given.disk());
      Checks.endpoints(name, given.endpoints());
      level = Math.min(level, given.featureLevel());
      Node node =
          new Node(name, 1, given.disk(), NodeState.UP, given.featureLevel(), given.endpoints());
      if (draft.nodes.put(name, node) != null) {
        throw new RefusedException(
            Refusal.INVALID, "node " + name + ": twice (expected: distinct names)");
      }
      ids.add(node.id());
    }
    Checks.range("nodes", ids.size(), 1, NodeCommands.MAX_NODES);
    draft.featureLevel = level;
    Checks.replicas("catalog", bootstrap.catalog(), ids);
    draft.groups.put(
        CatalogState.CATALOG_GROUP,
        Group.of(CatalogState.CATALOG_GROUP, CatalogState.CATALOG_POOL, bootstrap.catalog()));
    draft.pools.put(
        CatalogState.CATALOG_POOL,
        new Pool(
            CatalogState.CATALOG_POOL, "", List.of(CatalogState.CATALOG_GROUP), PoolMode.RAFT));
    pool(bootstrap.pool(), ids, draft);
    createKeyspace(bootstrap.keyspace(), draft);
    return 0;
  }

  static long createPool(CreatePool create, Draft draft) {
    return pool(create, draft.before.usable(), draft);
  }

  private static long pool(CreatePool create, Collection<String> usable, Draft draft) {
    String name = Checks.name("pool", create.name());
    if (draft.pools.containsKey(name)) {
      throw new RefusedException(
          Refusal.EXISTS, "pool: " + name + " (expected: none of this name)");
    }
    if (draft.pools.size() >= MAX_POOLS) {
      throw new RefusedException(
          Refusal.LIMIT, draft.pools.size() + " pools (expected: < " + MAX_POOLS + ")");
    }
    Checks.name("pool " + name + ", engine", create.engine());
    Checks.range("pool " + name + ", shards", create.shards().size(), 1, MAX_SHARDS);
    create.shards().forEach(replicas -> Checks.replicas("pool " + name, replicas, usable));
    if (create.mode() == PoolMode.EVENTUAL && draft.featureLevel < FeatureLevel.EVENTUAL_POOLS) {
      throw new RefusedException(
          Refusal.FEATURE_LEVEL,
          "pool %s: the cluster has feature level %s (expected: %s, for the mode eventual): run"
                  .formatted(name, draft.featureLevel, FeatureLevel.EVENTUAL_POOLS)
              + " \"kv upgrade finish\" once all its nodes have this release");
    }
    return draft.addPool(create);
  }

  static long createKeyspace(CreateKeyspace create, Draft draft) {
    String name = Checks.name("keyspace", create.name());
    if (draft.keyspaces.containsKey(name)) {
      throw new RefusedException(
          Refusal.EXISTS, "keyspace: " + name + " (expected: none of this name)");
    }
    String pool = create.pool();
    if (pool.equals(CatalogState.CATALOG_POOL) || !draft.pools.containsKey(pool)) {
      throw new RefusedException(
          Refusal.NOT_FOUND,
          "keyspace %s, pool: %s (expected: of %s, except %s)"
              .formatted(name, pool, draft.pools.keySet(), CatalogState.CATALOG_POOL));
    }
    Checks.range(
        "keyspace " + name + ", key limit", create.keyLimitBytes(), 1, CommandCodec.MAX_KEY_BYTES);
    Checks.range(
        "keyspace " + name + ", value limit",
        create.valueLimitBytes(),
        1,
        CommandCodec.MAX_VALUE_BYTES);
    int limit = Math.min(MAX_KEYSPACES, create.maxKeyspaces());
    if (draft.keyspaces.size() >= limit) {
      throw new RefusedException(
          Refusal.LIMIT, draft.keyspaces.size() + " keyspaces (expected: < " + limit + ")");
    }
    return draft.addKeyspace(create);
  }

  /** Every cluster has the default keyspace: the first one, unless it began as a store. */
  static long dropKeyspace(DropKeyspace drop, Draft draft) {
    KeyspaceRoute dropped = draft.keyspaces.get(drop.name());
    if (dropped == null) {
      throw new RefusedException(
          Refusal.NOT_FOUND,
          "keyspace: %s (expected: one that was created)".formatted(drop.name()));
    }
    if (drop.name().equals(Kv.DEFAULT_KEYSPACE)) {
      throw new RefusedException(
          Refusal.INVALID,
          "keyspace: %s (expected: another one, as every cluster has this)".formatted(drop.name()));
    }
    draft.keyspaces.remove(drop.name());
    return dropped.number();
  }

  static long raise(RaiseFeatureLevel raise, Draft draft) {
    if (raise.level() < draft.featureLevel) {
      throw new RefusedException(
          Refusal.INVALID,
          "feature level: " + raise.level() + " (expected: >= " + draft.featureLevel + ")");
    }
    for (Node node : draft.nodes.values()) {
      if (node.state() != NodeState.REMOVED && node.featureLevel() < raise.level()) {
        throw new RefusedException(
            Refusal.FEATURE_LEVEL,
            "node %s understands feature level %s (expected: >= %s)"
                .formatted(node.name(), node.featureLevel(), raise.level()));
      }
    }
    draft.featureLevel = raise.level();
    return raise.level();
  }
}
