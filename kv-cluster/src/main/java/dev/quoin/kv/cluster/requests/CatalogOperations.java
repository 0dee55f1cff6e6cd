package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.ClusterHealth;
import dev.quoin.kv.cluster.RoutingContext;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.catalog.Levels;
import dev.quoin.kv.cluster.placement.Placement;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.Names;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.ShardMap;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Executes the requests that read or change the catalog: pools, keyspaces and nodes. */
final class CatalogOperations {
  private static final int MAX_SHARDS = 4096;

  private final Cluster cluster;
  private final SafetyChecks safety;
  private final SizeLimits settings;

  CatalogOperations(Cluster cluster, SafetyChecks safety, SizeLimits settings) {
    this.safety = safety;
    this.cluster = cluster;
    this.settings = settings;
  }

  Answer map(RoutingContext routing, Request.GetShardMap get) {
    if (get.epoch() >= routing.map().epoch()) {
      return Answer.DONE;
    }
    boolean wantsTimes = routing.context().stamp() != RequestContext.NO_STAMP;
    return Answer.of(new Response.Mapped(wantsTimes ? withTimes(routing.map()) : routing.map()));
  }

  private ShardMap withTimes(ShardMap map) {
    CatalogState state = cluster.catalog();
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

  Answer keyspaces() {
    return Answer.of(new Response.Names(List.copyOf(cluster.shardMap().keyspaces().keySet())));
  }

  /** Creates a pool, placing its shards with regard to the existing ones. */
  CompletableFuture<Answer> createPool(RoutingContext routing, Request.CreatePool create) {
    Names.check("pool", create.name());
    CatalogState state = cluster.catalog();
    CatalogState.Pool first = state.pools().get(firstPool());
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
    int copies = copies(create, state);
    if (!state.pools().containsKey(create.name())) {
      HeapLimits.PROCESS.checkPool(shards, copies, state);
    }
    return change(
        routing,
        new CatalogCommand.CreatePool(
            create.name(),
            first.engine(),
            state.place(create.name(), shards, copies),
            create.mode(),
            copies));
  }

  private static int copies(Request.CreatePool create, CatalogState state) {
    int copies = create.replicas() == 0 ? Placement.COPIES : create.replicas();
    if (copies == Placement.COPIES) {
      return copies;
    }
    if (copies != Placement.MAX_COPIES || create.mode() != PoolMode.RAFT) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "replicas: %s (expected: 3, or 5 in raft mode)".formatted(copies));
    } else if (state.usable().size() < copies) {
      throw KvException.notApplied(
          ErrorCode.CONDITION_FAILED,
          "%s replicas need as many nodes, but the cluster has %s; add nodes first"
              .formatted(copies, state.usable().size()));
    }
    return copies;
  }

  CompletableFuture<Answer> create(RoutingContext routing, Request.CreateKeyspace create) {
    return creation(routing, create, CatalogCommand.CreateKeyspace.NO_LIMIT)
        .thenCompose(command -> change(routing, command));
  }

  /** Creates a keyspace if fewer than {@code limit} exist. */
  CompletableFuture<Answer> create(
      RoutingContext routing, Request.CreateKeyspace create, int limit) {
    return creation(routing, create, limit)
        .thenCompose(command -> cluster.change(command, routing.deadlineNanos()))
        .thenApply(accepted -> Answer.DONE);
  }

  private CompletableFuture<CatalogCommand> creation(
      RoutingContext routing, Request.CreateKeyspace create, int limit) {
    String pool = create.pool().isEmpty() ? firstPool() : create.pool();
    int keyLimit = newKeyLimit();
    CatalogCommand command =
        new CatalogCommand.CreateKeyspace(
            create.name(), pool, create.rule(), keyLimit, settings.valueBytes(), limit);
    return safety.keyLimit(keyLimit, routing.deadlineNanos()).thenApply(safe -> command);
  }

  /** Returns the key limit of the keyspaces that this node creates. */
  int newKeyLimit() {
    return Levels.keyLimit(settings, cluster.catalog().featureLevel());
  }

  /**
   * Raises the limits of a keyspace, after {@code create} if it is absent. Needs a current catalog.
   */
  CompletableFuture<Answer> raiseLimits(
      RoutingContext routing,
      Request.RaiseLimits raise,
      Supplier<CompletableFuture<Boolean>> create) {
    Arguments.checkLimits(raise);
    ShardMap.KeyspaceRoute known = cluster.catalog().keyspaces().get(raise.name());
    if (known != null && known.equals(known.raisedTo(raise.keyBytes(), raise.valueBytes()))) {
      return CompletableFuture.completedFuture(Answer.of(new Response.Limited(known.limits())));
    }
    CatalogCommand command =
        new CatalogCommand.RaiseLimits(raise.name(), raise.keyBytes(), raise.valueBytes());
    return safety
        .keyLimit(raise.keyBytes(), routing.deadlineNanos())
        .thenCompose(safe -> known == null ? create.get() : CompletableFuture.completedFuture(true))
        .thenCompose(exists -> change(routing, command))
        .thenApply(done -> {
          // This node may not have learned of the change by the deadline.
          ShardMap.KeyspaceRoute raised =
              cluster
                  .shardMap()
                  .keyspace(raise.name())
                  .raisedTo(raise.keyBytes(), raise.valueBytes());
          return Answer.of(new Response.Limited(raised.limits()));
        });
  }

  /** Returns the name of the oldest pool. */
  private String firstPool() {
    return cluster.catalog().dataPools().stream()
        .map(CatalogState.Pool::name)
        .findFirst()
        .orElse("");
  }

  Answer definition(Request.GetKeyspace get) {
    Arguments.checkKeyspace(get.name());
    return Answer.of(Response.Defined.of(cluster.catalog().keyspaces().get(get.name())));
  }

  Answer capacity(Request.GetCapacity get) {
    Arguments.checkKeyspace(get.name());
    CatalogState state = cluster.catalog();
    ShardMap.KeyspaceRoute keyspace = state.keyspaces().get(get.name());
    Capacity capacity = keyspace == null ? null : state.capacities().get(keyspace.number());
    return Answer.of(new Response.Bounded(capacity == null ? Capacity.UNLIMITED : capacity));
  }

  CompletableFuture<Answer> setCapacity(RoutingContext routing, Request.SetCapacity set) {
    return change(routing, new CatalogCommand.SetCapacity(set.name(), set.capacity()));
  }

  CompletableFuture<Answer> changeNode(RoutingContext routing, Request.ChangeNode change) {
    String node = change.node();
    return switch (change.change()) {
      case ADD -> change(routing, new CatalogCommand.AdmitNode(node));
      case DRAIN ->
          change.force()
              ? change(routing, new CatalogCommand.DrainNode(node, true))
              : safety
                  .drain(node, routing.deadlineNanos())
                  .thenCompose(safe -> change(routing, new CatalogCommand.DrainNode(node, false)));
      case REMOVE -> change(routing, new CatalogCommand.RemoveNode(node));
    };
  }

  CompletableFuture<Answer> administer(RoutingContext routing, Request.Administer command) {
    String target = command.target();
    if (command.action() == Request.Action.RECOVER_GROUP
        && target.equals(Request.Administer.NO_SURVIVOR)) {
      return change(routing, recreation(command.number()));
    }
    if (!target.isEmpty()) {
      Names.check("target", target);
    }
    long deadline = routing.deadlineNanos();
    return switch (command.action()) {
      case SPLIT_POOL ->
          cluster
              .split(target, command.number(), deadline)
              .thenCompose(started -> cluster.spread(cluster.catalog().epoch(), deadline))
              .thenApply(known -> Answer.DONE);
      case CANCEL_SPLIT -> change(routing, new CatalogCommand.CancelSplit(target));
      case CANCEL_MOVE -> change(routing, new CatalogCommand.CancelMove(command.number()));
      case RESUME_MOVES -> change(routing, new CatalogCommand.ResumeMoves());
      case BEGIN_MAINTENANCE ->
          safety
              .maintenance(target, deadline)
              .thenCompose(
                  safe -> change(routing, new CatalogCommand.SetMaintenance(target, true)));
      case END_MAINTENANCE -> change(routing, new CatalogCommand.SetMaintenance(target, false));
      case SET_QUOTA -> change(routing, new CatalogCommand.SetQuota(target, command.number()));
      case RECOVER_GROUP -> change(routing, recovery(command.number(), target));
      case COMPARE_REPLICAS -> {
        cluster.compareReplicas();
        yield CompletableFuture.completedFuture(Answer.DONE);
      }
      case COMPACT ->
          throw KvException.notApplied(
              ErrorCode.UNSUPPORTED, "this node does not compact on request");
    };
  }

  private CatalogCommand recovery(long group, String survivor) {
    ClusterHealth health = cluster.health();
    CatalogState.Group known = cluster.catalog().groups().get(group);
    List<String> holders =
        known == null
            ? List.of()
            : known.replicas().stream().map(id -> new NodeId(id).name()).toList();
    if (known != null
        && (!health.withoutMajority().contains(group) || health.unreachable().contains(survivor))) {
      throw KvException.notApplied(
          ErrorCode.CONDITION_FAILED,
          health.unreachable().contains(survivor)
              ? "node " + survivor + " does not respond; recover from a node that runs"
              : "group " + group + " has a majority and needs no recovery");
    }
    return new CatalogCommand.RecoverGroup(
        group, survivor, holders.stream().filter(health.unreachable()::contains).toList());
  }

  private CatalogCommand recreation(long group) {
    CatalogState state = cluster.catalog();
    CatalogState.Group known = state.groups().get(group);
    if (known == null) {
      throw KvException.notApplied(ErrorCode.NOT_FOUND, "group " + group + " does not exist");
    }
    List<String> unreachable = cluster.health().unreachable();
    List<CatalogState.Node> live =
        state.nodes().values().stream()
            .filter(node -> node.isMember() && !unreachable.contains(node.name()))
            .toList();
    for (CatalogState.Node node : live) {
      if (known.replicas().contains(node.id())) {
        throw KvException.notApplied(
            ErrorCode.CONDITION_FAILED,
            "group %s still has a replica on %s; recover it from that node"
                .formatted(group, node.name()));
      }
    }
    // The target of an unfinished move may have the entries, and so may a former replica.
    String remainder = cluster.remainder(group);
    CatalogState.Node first =
        live.stream()
            .min(
                Comparator.<CatalogState.Node, Boolean>comparing(
                        node -> !node.name().equals(remainder))
                    .thenComparing(node -> state.member(group, node.id()) == null)
                    .thenComparing(node -> node.state() != CatalogState.NodeState.UP))
            .orElseThrow(
                () -> KvException.notApplied(ErrorCode.UNAVAILABLE, "no admitted node responds"));
    return new CatalogCommand.RecreateGroup(
        group,
        first.name(),
        known.replicas().stream()
            .map(id -> new NodeId(id).name())
            .filter(unreachable::contains)
            .toList());
  }

  CompletableFuture<Answer> finishUpgrade(RoutingContext routing) {
    return safety
        .finishUpgrade(routing.deadlineNanos())
        .thenCompose(
            safe -> change(routing, new CatalogCommand.RaiseFeatureLevel(Feature.LATEST_LEVEL)));
  }

  /** Commits and propagates a change, because the client's next request may go to any node. */
  private CompletableFuture<Answer> change(RoutingContext routing, CatalogCommand command) {
    return cluster
        .change(command, routing.deadlineNanos())
        .thenCompose(accepted -> cluster.spread(accepted.epoch(), routing.deadlineNanos()))
        .thenApply(known -> Answer.DONE);
  }
}
