package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.RoutingContext;
import dev.quoin.kv.cluster.transaction.SnapshotCoordinator;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.SnapshotQuery;
import dev.quoin.kv.core.snapshot.HeldSnapshot;
import dev.quoin.kv.core.snapshot.HeldSnapshots;
import dev.quoin.kv.internal.wire.SnapshotToken;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Executes the requests for snapshots. It keeps no state: the client's token has the shard map of
 * its snapshot, so a read finds the parents of a later split too. Thread-safe; never blocks.
 */
final class ClusterSnapshots {
  private final Cluster cluster;
  private final Shards shards;
  private final UnknownKeyspaces unknown;
  private final MultiShardOperations multiShard;
  private final SnapshotCoordinator coordinator;
  private final Executor executor;

  ClusterSnapshots(
      Cluster cluster, Shards shards, UnknownKeyspaces unknown, Clock clock, Executor executor) {
    this.cluster = cluster;
    this.shards = shards;
    this.unknown = unknown;
    this.multiShard = new MultiShardOperations(shards);
    this.coordinator = new SnapshotCoordinator(cluster, clock);
    this.executor = executor;
  }

  CompletableFuture<Answer> open(RoutingContext routing, Request.OpenSnapshot open) {
    Arguments.checkSnapshot(open);
    return absent(routing.map(), open).isEmpty()
        ? take(routing, open)
        : withCurrentMap(routing).thenCompose(current -> take(current, open));
  }

  private CompletableFuture<RoutingContext> withCurrentMap(RoutingContext routing) {
    return cluster
        .catchUp(routing.deadlineNanos())
        .thenApply(done -> routing.withMap(shards.map()));
  }

  private static List<String> absent(ShardMap map, Request.OpenSnapshot open) {
    return open.parts().stream()
        .map(Request.OpenSnapshot.Part::keyspace)
        .filter(name -> !map.keyspaces().containsKey(name))
        .toList();
  }

  private CompletableFuture<Answer> take(RoutingContext routing, Request.OpenSnapshot open) {
    shards.checkFeatures(open);
    ShardMap map = routing.map();
    SortedMap<Long, List<SnapshotQuery.Part>> parts =
        new TreeMap<>(cluster.catalog().lineage().order());
    for (Request.OpenSnapshot.Part part : open.parts()) {
      KeyspaceRoute keyspace = map.keyspaces().get(part.keyspace());
      if (keyspace != null) {
        shards.checkOrdered(keyspace, "snapshot reads");
        for (ShardMap.Shard shard : map.shards(keyspace, part.range())) {
          parts
              .computeIfAbsent(shard.group(), group -> new ArrayList<>())
              .add(new SnapshotQuery.Part(keyspace.number(), part.range()));
        }
      }
    }
    return coordinator
        .take(
            routing.context(), parts, open.lifetimeMillis(), () -> checkStillAbsent(routing, open))
        .thenApply(taken ->
            new Answer(
                new Response.SnapshotOpened(token(map, open, taken).encode()), taken.seen()));
  }

  /**
   * Fails if a requested keyspace was created meanwhile. The snapshot could otherwise show a
   * transaction's writes to the existing keyspaces, but not to the new one.
   */
  private CompletableFuture<?> checkStillAbsent(RoutingContext routing, Request.OpenSnapshot open) {
    List<String> before = absent(routing.map(), open);
    return before.isEmpty()
        ? CompletableFuture.completedFuture(true)
        : withCurrentMap(routing)
            .thenAccept(current -> {
              if (!absent(current.map(), open).containsAll(before)) {
                throw KvException.notApplied(
                    ErrorCode.UNAVAILABLE, "a keyspace was created meanwhile");
              }
            });
  }

  private SnapshotToken token(
      ShardMap map, Request.OpenSnapshot open, SnapshotCoordinator.Taken taken) {
    Map<String, Integer> numbers = new TreeMap<>();
    Map<String, KeyspaceRoute> keyspaces = new TreeMap<>();
    Map<String, ShardMap.Pool> pools = new TreeMap<>();
    for (Request.OpenSnapshot.Part part : open.parts()) {
      KeyspaceRoute keyspace = map.keyspaces().get(part.keyspace());
      numbers.put(part.keyspace(), keyspace == null ? SnapshotToken.ABSENT : keyspace.number());
      if (keyspace != null) {
        keyspaces.put(keyspace.name(), keyspace);
        pools.computeIfAbsent(
            keyspace.pool(), name -> holders(Objects.requireNonNull(map.pools().get(name)), taken));
      }
    }
    Map<String, ShardMap.Node> nodes = new TreeMap<>();
    taken.nodes().values().forEach(name -> nodes.put(name, new ShardMap.Node(name, Map.of())));
    return new SnapshotToken(
        cluster.node(),
        taken.lock().notAfter(),
        taken.lock().number(),
        taken.time(),
        numbers,
        new ShardMap(map.clusterId(), map.epoch(), nodes, pools, keyspaces).encode());
  }

  private static ShardMap.Pool holders(ShardMap.Pool pool, SnapshotCoordinator.Taken taken) {
    return new ShardMap.Pool(
        pool.name(),
        pool.shards().stream()
            .map(shard ->
                new ShardMap.Shard(
                    shard.group(),
                    Optional.ofNullable(taken.nodes().get(shard.group())).stream().toList(),
                    null))
            .toList());
  }

  CompletableFuture<Answer> read(RoutingContext routing, Request.ReadSnapshot request) {
    SnapshotToken token = SnapshotToken.decode(request.snapshot());
    ShardMap taken = mapOf(routing, token);
    return taken.epoch() <= routing.map().epoch()
        ? read(routing, token, taken, request.read())
        : withCurrentMap(routing)
            .thenCompose(current -> read(current, token, taken, request.read()));
  }

  private static ShardMap mapOf(RoutingContext routing, SnapshotToken token) {
    ShardMap map = token.map().isEmpty() ? null : ShardMap.decode(token.map());
    if (map == null || !map.clusterId().equals(routing.map().clusterId())) {
      throw HeldSnapshots.gone();
    }
    return map;
  }

  private CompletableFuture<Answer> read(
      RoutingContext routing, SnapshotToken token, ShardMap taken, Request read) {
    String name = String.valueOf(read.keyspace());
    KeyspaceRoute keyspace = token.find(name, routing.map().keyspaces().get(name));
    if (keyspace == null) {
      return CompletableFuture.completedFuture(unknown.absent(read));
    } else if (taken.keyspace(name).number() != keyspace.number()) {
      // The read was authorized for the keyspace that has the name now.
      throw HeldSnapshot.outside();
    }
    RoutingContext pinned =
        new RoutingContext(
            RequestContext.until(routing.deadlineNanos()),
            taken,
            ReadToken.NOTHING,
            new RoutingContext.Snapshot(
                SnapshotQuery.Id.of(token, routing.context()), token.time()));
    return switch (read) {
      case Request.GetAll getAll -> multiShard.getAll(pinned, getAll);
      case Request.Count count -> multiShard.count(pinned, count);
      case Request.Scan scan -> new MergedPages(shards, pinned, scan, executor).first();
      default ->
          shards.read(
              pinned,
              taken.shard(keyspace, Objects.requireNonNull(read.key())),
              Query.of(keyspace, read),
              Consistency.LINEARIZABLE);
    };
  }

  Answer close(RoutingContext routing, Request.CloseSnapshot request) {
    SnapshotToken token = SnapshotToken.of(request);
    SnapshotQuery.Id id = SnapshotQuery.Id.of(token, routing.context());
    SnapshotQuery query =
        SnapshotToken.isRenewal(request) ? HeldSnapshots.renewal(id) : new SnapshotQuery.Close(id);
    for (ShardMap.Pool pool : mapOf(routing, token).pools().values()) {
      for (ShardMap.Shard shard : pool.shards()) {
        shard.replicas().forEach(node -> coordinator.send(query, shard.group(), node));
      }
    }
    return Answer.DONE;
  }
}
