package dev.quoin.kv.cluster.catalog;

import dev.quoin.kv.Kv;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.cluster.catalog.CatalogCommand.Bootstrap;
import dev.quoin.kv.cluster.catalog.CatalogCommand.CreateKeyspace;
import dev.quoin.kv.cluster.catalog.CatalogCommand.CreatePool;
import dev.quoin.kv.cluster.catalog.CatalogCommand.DropKeyspace;
import dev.quoin.kv.cluster.catalog.CatalogCommand.JudgeQuota;
import dev.quoin.kv.cluster.catalog.CatalogCommand.NewNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RaiseFeatureLevel;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RaiseLimits;
import dev.quoin.kv.cluster.catalog.CatalogCommand.SetCapacity;
import dev.quoin.kv.cluster.catalog.CatalogCommand.SetQuota;
import dev.quoin.kv.cluster.catalog.CatalogState.Group;
import dev.quoin.kv.cluster.catalog.CatalogState.Node;
import dev.quoin.kv.cluster.catalog.CatalogState.NodeState;
import dev.quoin.kv.cluster.catalog.CatalogState.Pool;
import dev.quoin.kv.cluster.catalog.CatalogState.Quota;
import dev.quoin.kv.cluster.catalog.CatalogState.Traits;
import dev.quoin.kv.cluster.placement.Placement;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Applies the commands that change the cluster, its pools and its keyspaces. */
final class ClusterCommands {
  static final int MAX_SHARDS = 4096;

  static final int MAX_POOLS = 64;

  /** The maximum number of keyspaces in a cluster; each is a table in every engine of its pool. */
  static final int MAX_KEYSPACES = 1024;

  private ClusterCommands() {}

  static long bootstrap(Bootstrap bootstrap, CatalogDraft draft) {
    if (draft.before.isBootstrapped()) {
      throw new RefusedException(
          Refusal.ALREADY_BOOTSTRAPPED, "cluster " + draft.clusterId + " is already bootstrapped");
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
          new Node(
              name,
              1,
              given.disk(),
              NodeState.UP,
              given.featureLevel(),
              given.endpoints(),
              Traits.NONE);
      if (draft.nodes.put(name, node) != null) {
        throw new RefusedException(Refusal.INVALID, "duplicate node name " + name);
      }
      ids.add(node.id());
    }
    Checks.range("nodes", ids.size(), 1, NodeCommands.MAX_NODES);
    draft.featureLevel = level;
    Checks.replicas("catalog", bootstrap.catalog(), Placement.COPIES, ids);
    draft.groups.put(
        CatalogState.CATALOG_GROUP,
        Group.of(CatalogState.CATALOG_GROUP, CatalogState.CATALOG_POOL, bootstrap.catalog()));
    draft.pools.put(
        CatalogState.CATALOG_POOL,
        new Pool(
            CatalogState.CATALOG_POOL,
            "",
            List.of(CatalogState.CATALOG_GROUP),
            PoolMode.RAFT,
            Placement.COPIES));
    pool(bootstrap.pool(), ids, draft);
    createKeyspace(bootstrap.keyspace(), draft);
    return 0;
  }

  static long createPool(CreatePool create, CatalogDraft draft) {
    return pool(create, draft.before.usable(), draft);
  }

  private static long pool(CreatePool create, Collection<String> usable, CatalogDraft draft) {
    String name = Checks.name("pool", create.name());
    if (draft.pools.containsKey(name)) {
      throw new RefusedException(Refusal.EXISTS, "pool " + name + " already exists");
    }
    if (draft.pools.size() >= MAX_POOLS) {
      throw new RefusedException(
          Refusal.LIMIT,
          "the cluster already has " + draft.pools.size() + " pools; the limit is " + MAX_POOLS);
    }
    Checks.name("pool " + name + ", engine", create.engine());
    Checks.range("pool " + name + ", shards", create.shards().size(), 1, MAX_SHARDS);
    create
        .shards()
        .forEach(replicas -> Checks.replicas("pool " + name, replicas, create.copies(), usable));
    if (create.copies() != Placement.COPIES) {
      Checks.level(Levels.ELASTIC_POOLS, draft);
    }
    if (create.mode() == PoolMode.EVENTUAL && draft.featureLevel < Levels.EVENTUAL_POOLS) {
      throw new RefusedException(
          Refusal.FEATURE_LEVEL,
          "eventual pool %s needs feature level %s, but the cluster has level %s; run"
                  .formatted(name, Levels.EVENTUAL_POOLS, draft.featureLevel)
              + " \"kv upgrade finish\" once all nodes run this release");
    }
    return draft.addPool(create);
  }

  static long createKeyspace(CreateKeyspace create, CatalogDraft draft) {
    String name = Checks.name("keyspace", create.name());
    if (draft.keyspaces.containsKey(name)) {
      throw new RefusedException(Refusal.EXISTS, "keyspace " + name + " already exists");
    }
    String pool = create.pool();
    if (pool.equals(CatalogState.CATALOG_POOL) || !draft.pools.containsKey(pool)) {
      throw new RefusedException(
          Refusal.NOT_FOUND,
          "cannot create keyspace %s in pool %s; choose one of %s other than %s"
              .formatted(name, pool, draft.pools.keySet(), CatalogState.CATALOG_POOL));
    }
    checkLimits(create.route(0), draft);
    int limit = Math.min(MAX_KEYSPACES, create.maxKeyspaces());
    if (draft.keyspaces.size() >= limit) {
      throw new RefusedException(
          Refusal.LIMIT,
          "the cluster already has "
              + draft.keyspaces.size()
              + " keyspaces; the limit is "
              + limit);
    }
    return draft.addKeyspace(create);
  }

  static long raiseLimits(RaiseLimits raise, CatalogDraft draft) {
    Checks.level(Levels.LONG_KEYS, draft);
    KeyspaceRoute raised =
        existing(raise.keyspace(), draft).raisedTo(raise.keyBytes(), raise.valueBytes());
    checkLimits(raised, draft);
    draft.keyspaces.put(raised.name(), raised);
    return raised.number();
  }

  private static void checkLimits(KeyspaceRoute keyspace, CatalogDraft draft) {
    String what = "keyspace " + keyspace.name();
    Checks.range(
        what + ", key limit",
        keyspace.keyLimitBytes(),
        1,
        Levels.keyLimit(SizeLimits.MAX, draft.featureLevel));
    Checks.range(
        what + ", value limit", keyspace.valueLimitBytes(), 1, SizeLimits.MAX.valueBytes());
  }

  /**
   * Drops a keyspace. The default keyspace is recognized by name, because it need not have the
   * first number in a cluster that was created from a store.
   */
  static long dropKeyspace(DropKeyspace drop, CatalogDraft draft) {
    KeyspaceRoute dropped = existing(drop.name(), draft);
    if (drop.number() != 0 && drop.number() != dropped.number()) {
      throw new RefusedException(
          Refusal.NOT_FOUND,
          "keyspace %s has already been dropped, and created again".formatted(drop.name()));
    }
    if (drop.name().equals(Kv.DEFAULT_KEYSPACE)) {
      throw new RefusedException(
          Refusal.INVALID,
          "keyspace %s cannot be dropped because every cluster must have it"
              .formatted(drop.name()));
    }
    draft.keyspaces.remove(drop.name());
    draft.quotas.remove(dropped.number());
    draft.capacities.remove(dropped.number());
    return dropped.number();
  }

  private static KeyspaceRoute existing(String name, CatalogDraft draft) {
    KeyspaceRoute keyspace = draft.keyspaces.get(name);
    if (keyspace == null) {
      throw new RefusedException(Refusal.NOT_FOUND, "keyspace %s does not exist".formatted(name));
    }
    return keyspace;
  }

  static void setCapacity(SetCapacity set, CatalogDraft draft) {
    KeyspaceRoute keyspace = existing(set.keyspace(), draft);
    if (set.capacity().isUnlimited()) {
      draft.capacities.remove(keyspace.number());
    } else if (Objects.requireNonNull(draft.pools.get(keyspace.pool())).mode() == PoolMode.RAFT) {
      draft.capacities.put(keyspace.number(), set.capacity());
    } else {
      throw new RefusedException(
          Refusal.WRONG_STATE, "keyspace %s is in an eventual pool".formatted(set.keyspace()));
    }
  }

  static void setQuota(SetQuota set, CatalogDraft draft) {
    KeyspaceRoute keyspace = existing(set.keyspace(), draft);
    if (set.bytes() < 0) {
      throw new RefusedException(
          Refusal.INVALID, "quota: " + set.bytes() + " bytes (expected: >= 0)");
    }
    // A higher quota takes effect at once, and the next measurement decides whether it suffices.
    draft.quotas.compute(
        keyspace.number(),
        (number, old) ->
            set.bytes() == 0
                ? null
                : new Quota(
                    set.bytes(), old != null && old.isExceeded() && set.bytes() <= old.bytes()));
  }

  static void judgeQuota(JudgeQuota judge, CatalogDraft draft) {
    draft.quotas.computeIfPresent(
        judge.keyspace(),
        (number, quota) ->
            quota.bytes() == judge.bytes() ? new Quota(quota.bytes(), judge.isExceeded()) : quota);
  }

  static long raise(RaiseFeatureLevel raise, CatalogDraft draft) {
    if (raise.level() < draft.featureLevel) {
      // A barrier proposes the level of its own copy of the catalog, which may be out of date.
      return draft.featureLevel;
    }
    for (Node node : draft.nodes.values()) {
      if (node.state() != NodeState.REMOVED && node.featureLevel() < raise.level()) {
        throw new RefusedException(
            Refusal.FEATURE_LEVEL,
            "node %s supports feature level %s, but level %s was requested; upgrade the node first"
                .formatted(node.name(), node.featureLevel(), raise.level()));
      }
    }
    draft.featureLevel = raise.level();
    return raise.level();
  }
}
