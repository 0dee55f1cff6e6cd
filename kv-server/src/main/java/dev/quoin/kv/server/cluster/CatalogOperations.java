package dev.quoin.kv.server.cluster;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.catalog.CatalogCommand;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.Answer;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.consensus.cluster.RoutingContext;
import dev.quoin.kv.consensus.placement.PlacedGroup;
import dev.quoin.kv.consensus.placement.Placement;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.CommandCodec;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.Names;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.ShardMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Executes the requests that read or change the catalog: pools, keyspaces and nodes. */
final class CatalogOperations {
  private static final int MAX_SHARDS = 4096;

  private final Cluster cluster;
  private final int valueLimitBytes;

  CatalogOperations(Cluster cluster, int valueLimitBytes) {
    this.cluster = cluster;
    this.valueLimitBytes = valueLimitBytes;
  }

  Response map(RoutingContext routing, Request.GetShardMap get) {
    if (get.epoch() >= routing.map().epoch()) {
      return Response.Done.INSTANCE;
    }
    boolean wantsTimes = routing.context().stamp() != RequestContext.NO_STAMP;
    return new Response.Mapped(wantsTimes ? withTimes(routing.map()) : routing.map());
  }

  private ShardMap withTimes(ShardMap map) {
    CatalogState state = cluster.catalog();
    if (state.featureLevel() < Feature.STAMPS.level()) {
      return map;
    }
    long now = HybridLogicalClock.at(cluster.time().millis());
    Map<String, ShardMap.Pool> pools = new TreeMap<>(map.pools());
    for (CatalogState.Pool pool : state.pools().values()) {
      if (pool.mode() == PoolMode.EVENTUAL) {
        pools.computeIfPresent(
            pool.name(), (name, mapped) -> new ShardMap.Pool(name, mapped.shards(), now));
      }
    }
    return new ShardMap(map.clusterId(), map.epoch(), map.nodes(), pools, map.keyspaces());
  }

  static Response keyspaces(RoutingContext routing) {
    return new Response.Names(List.copyOf(routing.map().keyspaces().keySet()));
  }

  /** Creates a pool, placing its shards with regard to the existing ones. */
  CompletableFuture<Answer> createPool(RoutingContext routing, Request.CreatePool create) {
    Names.check("pool", create.name());
    CatalogState state = cluster.catalog();
    CatalogState.Pool first = state.pools().get(firstPool(routing.map()));
    if (first == null || !(create.engine().isEmpty() || create.engine().equals(first.engine()))) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "engine: %s (expected: %s, which the nodes were started with)"
              .formatted(create.engine(), first == null ? "none" : first.engine()));
    }
    int shards = create.shards() == 0 ? first.groups().size() : create.shards();
    if (shards < 1 || shards > MAX_SHARDS) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "shards: %s (expected: 1 to %s)".formatted(shards, MAX_SHARDS));
    }
    List<PlacedGroup> groups = new ArrayList<>(state.placed());
    for (long group = state.lastGroup() + 1; group <= state.lastGroup() + shards; group++) {
      groups.add(new PlacedGroup(group, create.name(), List.of()));
    }
    List<List<String>> replicas =
        Placement.place(groups, state.usable(), Placement.COPIES).stream()
            .filter(placed -> placed.group() > state.lastGroup())
            .map(PlacedGroup::replicas)
            .toList();
    return change(
        routing,
        new CatalogCommand.CreatePool(create.name(), first.engine(), replicas, create.mode()));
  }

  CompletableFuture<Answer> create(RoutingContext routing, Request.CreateKeyspace create) {
    return change(routing, creation(routing, create, CatalogCommand.CreateKeyspace.NO_LIMIT));
  }

  /** Creates a keyspace if fewer than {@code limit} exist (enforced from feature level 6). */
  CompletableFuture<Answer> create(
      RoutingContext routing, Request.CreateKeyspace create, int limit) {
    return cluster
        .change(creation(routing, create, limit), routing.deadlineNanos())
        .thenApply(accepted -> Answer.of(Response.Done.INSTANCE));
  }

  private CatalogCommand creation(
      RoutingContext routing, Request.CreateKeyspace create, int limit) {
    boolean isEnforced = cluster.catalog().featureLevel() >= Feature.KEYSPACE_LIMIT.level();
    String pool = create.pool().isEmpty() ? firstPool(routing.map()) : create.pool();
    return new CatalogCommand.CreateKeyspace(
        create.name(),
        pool,
        create.rule(),
        CommandCodec.MAX_KEY_BYTES,
        valueLimitBytes,
        isEnforced ? limit : CatalogCommand.CreateKeyspace.NO_LIMIT);
  }

  /** Returns the oldest pool, which has the lowest group numbers. */
  private static String firstPool(ShardMap map) {
    return map.pools().values().stream()
        .filter(pool -> !pool.name().equals(CatalogState.CATALOG_POOL))
        .min(Comparator.comparingLong(pool -> pool.shards().get(0).group()))
        .map(ShardMap.Pool::name)
        .orElse("");
  }

  CompletableFuture<Answer> drop(RoutingContext routing, Request.DropKeyspace drop) {
    return change(routing, new CatalogCommand.DropKeyspace(drop.name()));
  }

  CompletableFuture<Answer> changeNode(RoutingContext routing, Request.ChangeNode change) {
    return change(
        routing,
        switch (change.change()) {
          case ADD -> new CatalogCommand.AdmitNode(change.node());
          case DRAIN -> new CatalogCommand.DrainNode(change.node(), change.force());
          case REMOVE -> new CatalogCommand.RemoveNode(change.node());
        });
  }

  CompletableFuture<Answer> finishUpgrade(RoutingContext routing) {
    return change(routing, new CatalogCommand.RaiseFeatureLevel(Feature.LATEST_LEVEL));
  }

  /** Commits and propagates a change, because the client's next request may go to any node. */
  private CompletableFuture<Answer> change(RoutingContext routing, CatalogCommand command) {
    return cluster
        .change(command, routing.deadlineNanos())
        .thenCompose(accepted -> cluster.spread(accepted.epoch(), routing.deadlineNanos()))
        .thenApply(known -> Answer.of(Response.Done.INSTANCE));
  }
}
