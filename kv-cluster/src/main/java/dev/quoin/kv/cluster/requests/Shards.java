package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.RoutingContext;
import dev.quoin.kv.cluster.Shard;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.cluster.shard.replica.ShardQuery;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.ExpireOperation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.ReadTally;
import dev.quoin.kv.core.operation.SnapshotQuery;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.snapshot.HeldSnapshot;
import dev.quoin.kv.core.snapshot.HeldSnapshots;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends reads and writes to shards, and redirects clients that have a shard map to the leader.
 * Thread-safe; never blocks.
 */
final class Shards {

  private final HeapShare heap;

  private final Cluster cluster;
  private final Cutovers cutovers;
  private final Map<String, GatherLimit> gatherLimits = new ConcurrentHashMap<>();
  private final AtomicLong gatheredBytes = new AtomicLong();

  Shards(Cluster cluster, HeapShare heap) {
    this.heap = heap;
    this.cluster = cluster;
    this.cutovers = new Cutovers(cluster);
  }

  HeapShare heap() {
    return heap;
  }

  Cutovers cutovers() {
    return cutovers;
  }

  /** Returns the current shard map. Throws UNAVAILABLE if the cluster has not formed yet. */
  ShardMap map() {
    ShardMap map = cluster.shardMap();
    if (map.clusterId().isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE,
          "node %s has not joined a cluster yet: it waits for %s"
              .formatted(cluster.node(), cluster.awaited()));
    }
    return map;
  }

  /** Returns a feature that a request needs and the cluster's level does not include, or null. */
  @Nullable Feature missingFeature(Request request) {
    int level = cluster.catalog().featureLevel();
    if (level == Feature.LATEST_LEVEL) {
      return null;
    }
    for (Feature feature : Feature.values()) {
      if (level < feature.level() && feature.isNeededBy(request)) {
        return feature;
      }
    }
    return null;
  }

  /** Throws UNSUPPORTED if the request needs a higher feature level than the cluster has. */
  void checkFeatures(Request request) {
    Feature missing = missingFeature(request);
    if (missing != null) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "%s need feature level %s, but the cluster has level %s; run \"kv upgrade finish\" once all nodes have this release"
              .formatted(missing.description(), missing.level(), cluster.catalog().featureLevel()));
    }
  }

  /**
   * Counts a write toward its keyspace's quota. Throws NO_SPACE if it adds data to a full keyspace,
   * unless {@link Exchanges} has judged it.
   */
  void checkQuota(RoutingContext routing, KeyspaceRoute keyspace, Request request, Command write) {
    CatalogState.Quota exceeded = countTowardQuota(keyspace, request, write);
    if (exceeded != null && !routing.isExchange()) {
      throw KvException.notApplied(
          ErrorCode.NO_SPACE,
          "keyspace %s has reached its quota of %s bytes; delete entries, or raise the quota with \"kv keyspace quota\""
              .formatted(keyspace.name(), exceeded.bytes()));
    }
  }

  /** Like {@link #checkQuota}, but returns the exceeded quota, or null if the write is admitted. */
  CatalogState.@Nullable Quota countTowardQuota(
      KeyspaceRoute keyspace, Request request, Command write) {
    Map<Integer, CatalogState.Quota> quotas = cluster.catalog().quotas();
    CatalogState.Quota quota = quotas.isEmpty() ? null : quotas.get(keyspace.number());
    if (quota == null || !write.addsData() || write instanceof ExpireOperation) {
      return null;
    } else if (quota.isExceeded()) {
      return quota;
    }
    cluster.countWrite(keyspace.number(), request.bytes());
    return null;
  }

  boolean isOverQuota(int keyspace) {
    CatalogState.Quota quota = cluster.catalog().quotas().get(keyspace);
    return quota != null && quota.isExceeded();
  }

  /** Returns whether this node knows the leader of a shard, or reaches a coordinator of it. */
  boolean hasLeader(ShardMap.Shard location) {
    return cluster.shard(location.group()).leader() != null;
  }

  boolean exists(long group) {
    return cluster.catalog().groups().containsKey(group);
  }

  /** Executes a command that makes up the whole request. May redirect the client to the leader. */
  CompletableFuture<Answer> writeOne(
      RoutingContext routing, ShardMap.Shard location, Request request, Command command) {
    Shard shard = cluster.shard(location.group());
    return shouldRedirect(routing)
        ? orRedirect(routing, shard, write(routing, shard.here(), request, command))
        : write(routing, shard, request, command);
  }

  /** Returns the shard if a write may go straight into its next log entry, or else null. */
  @Nullable Shard directTarget(RoutingContext routing, ShardMap.Shard location) {
    RequestContext context = routing.context();
    Shard shard = cluster.shard(location.group());
    // This node must retry a write in a session that is in doubt, unless the client routes it.
    boolean isDirect =
        context.trace() == null
            && context.stamp() == RequestContext.NO_STAMP
            && (context.session() == RequestContext.NO_SESSION || shouldRedirect(routing));
    return isDirect && !shard.isEventual() && cluster.node().equals(shard.leader()) ? shard : null;
  }

  /** Executes a command, forwarding it to the leader if necessary. */
  CompletableFuture<Answer> write(
      RoutingContext routing, ShardMap.Shard location, Request request, Command command) {
    return write(routing, cluster.shard(location.group()), request, command);
  }

  private static CompletableFuture<Answer> write(
      RoutingContext routing, Shard target, Request request, Command command) {
    long stamp = routing.context().stamp();
    Shard shard = stamp == RequestContext.NO_STAMP ? target : target.stamped(stamp);
    Submission submission = routing.submission(command);
    CompletableFuture<Applied> applying =
        request.acknowledgement() == Acknowledgement.STRONG
            ? shard.submitStrongly(submission, routing.deadlineNanos())
            : shard.submit(submission, routing.deadlineNanos());
    return applying.thenApply(applied ->
        new Answer(
            applied.result().toResponse(request), seen(routing, shard.group(), applied.index())));
  }

  /** Executes a query that makes up the whole request. May redirect the client to the leader. */
  CompletableFuture<Answer> readOne(
      RoutingContext routing, ShardMap.Shard location, Query query, Consistency consistency) {
    if (routing.snapshot() != null) {
      return read(routing, location, query, consistency);
    }
    Shard shard = cluster.shard(location.group());
    if (consistency != Consistency.LINEARIZABLE || !shouldRedirect(routing)) {
      return read(routing, shard, query, consistency);
    }
    // A leader has applied every write that it has acknowledged, and a sequential read also waits
    // for locked keys. Only the quorum round is left out, for which the commit makes up.
    Consistency level = routing.context().isValidated() ? Consistency.SEQUENTIAL : consistency;
    return orRedirect(routing, shard, read(routing, shard.here(), query, level));
  }

  /** Executes a query, forwarding it to another node if necessary. */
  CompletableFuture<Answer> read(
      RoutingContext routing, ShardMap.Shard location, Query query, Consistency consistency) {
    return routing.snapshot() == null
        ? read(routing, cluster.shard(location.group()), query, consistency)
        : readSnapshot(routing, location, query)
            .thenApply(result -> new Answer(result.response(), ReadToken.NOTHING));
  }

  /**
   * Reads from the one replica that holds a shard's part of a snapshot. The client has received its
   * log position when it opened the snapshot.
   */
  private CompletableFuture<ReadResult> readSnapshot(
      RoutingContext routing, ShardMap.Shard location, Query query) {
    if (location.replicas().isEmpty()) {
      return CompletableFuture.failedFuture(HeldSnapshot.outside());
    }
    RoutingContext.Snapshot snapshot = Objects.requireNonNull(routing.snapshot());
    String node = location.replicas().get(0);
    SnapshotQuery read = new SnapshotQuery.Read(snapshot.id(), snapshot.time(), query);
    return CompletableFuture.completedFuture(location.group())
        .thenCompose(group -> cluster.shard(group).readAt(node, read, routing.deadlineNanos()))
        .exceptionally(failure -> {
          CatalogState.Group group = cluster.catalog().groups().get(location.group());
          boolean isStillThere =
              group != null
                  && group.replicas().stream().anyMatch(id -> new NodeId(id).name().equals(node));
          throw isStillThere ? Failure.of(failure) : HeldSnapshots.gone();
        });
  }

  /**
   * Executes one query on each of several shards, and returns their answers in the same order.
   * Fails with TOO_LARGE if several entries exceed {@code maxBytes} in total.
   */
  CompletableFuture<List<Answer>> readAll(
      RoutingContext routing,
      KeyspaceRoute keyspace,
      List<ShardMap.Shard> locations,
      IntFunction<Query> queries,
      Consistency consistency,
      long maxBytes) {
    GatherLimit limit = gatherLimits.get(keyspace.name());
    if (limit == null) {
      gatherLimits.keySet().retainAll(cluster.catalog().keyspaces().keySet());
      long firstBytes = (long) locations.size() * entryBytes(keyspace);
      limit =
          gatherLimits.computeIfAbsent(
              keyspace.name(),
              name -> new GatherLimit(() -> Share.READ_VALUES.of(heap), gatheredBytes, firstBytes));
    }
    return limit.run(() -> gather(routing, locations, queries, consistency, maxBytes));
  }

  /** Returns the approximate size of the largest entry that a keyspace can have. */
  static int entryBytes(KeyspaceRoute keyspace) {
    return Math.max(keyspace.keyLimitBytes(), keyspace.valueLimitBytes());
  }

  /** Like {@link #readOne}, for a query that may collect more than a page. */
  CompletableFuture<Answer> readOneCounted(
      RoutingContext routing, ShardMap.Shard location, Query query, Consistency consistency) {
    return GatheredReads.of(
            newTally(Long.MAX_VALUE),
            List.of(query),
            metered -> List.of(readOne(routing, location, metered.get(0), consistency)))
        .thenApply(answers -> answers.get(0));
  }

  private ReadTally newTally(long maxBytes) {
    return new ReadTally(cluster.workingMemory().reserve(), maxBytes);
  }

  /** Like {@link #readAll}, for queries whose responses are small. */
  CompletableFuture<List<Answer>> gather(
      RoutingContext routing,
      List<ShardMap.Shard> locations,
      IntFunction<Query> queries,
      Consistency consistency) {
    return gather(routing, locations, queries, consistency, Long.MAX_VALUE);
  }

  private CompletableFuture<List<Answer>> gather(
      RoutingContext routing,
      List<ShardMap.Shard> locations,
      IntFunction<Query> queries,
      Consistency consistency,
      long maxBytes) {
    return GatheredReads.of(
        newTally(maxBytes),
        IntStream.range(0, locations.size()).mapToObj(queries).toList(),
        metered -> send(routing, locations, metered, consistency));
  }

  private List<CompletableFuture<Answer>> send(
      RoutingContext routing,
      List<ShardMap.Shard> locations,
      List<Query> queries,
      Consistency consistency) {
    List<ShardQuery> parts = new ArrayList<>(locations.size());
    for (ShardMap.Shard location : locations) {
      long group = location.group();
      parts.add(new ShardQuery(group, queries.get(parts.size()), routing.seen().index(group)));
    }
    List<CompletableFuture<ReadResult>> results =
        routing.snapshot() == null
            ? cluster.read(parts, routing.effective(consistency), routing.deadlineNanos())
            : IntStream.range(0, parts.size())
                .mapToObj(i -> readSnapshot(routing, locations.get(i), queries.get(i)))
                .toList();
    List<CompletableFuture<Answer>> answers = new ArrayList<>(parts.size());
    for (ShardQuery part : parts) {
      answers.add(
          results.get(answers.size()).thenApply(result -> answer(routing, part.group(), result)));
    }
    return answers;
  }

  private static Answer answer(RoutingContext routing, long group, ReadResult result) {
    return new Answer(result.response(), seen(routing, group, result.index()));
  }

  private CompletableFuture<Answer> read(
      RoutingContext routing, Shard shard, Query query, Consistency consistency) {
    boolean mayMissWrites =
        consistency == Consistency.SEQUENTIAL && cutovers.isNewTo(routing, shard.group());
    return shard
        .read(
            query,
            mayMissWrites ? Consistency.LINEARIZABLE : routing.effective(consistency),
            routing.seen().index(shard.group()),
            routing.deadlineNanos())
        .thenApply(result -> answer(routing, shard.group(), result));
  }

  /** Builds a read token only if the client uses them, to avoid the allocation. */
  static ReadToken seen(RoutingContext routing, long group, long index) {
    return routing.context().readToken() == null
        ? ReadToken.NOTHING
        : ReadToken.NOTHING.with(group, index);
  }

  /** Clients with a shard map contact the leader themselves, and no request is forwarded twice. */
  private static boolean shouldRedirect(RoutingContext routing) {
    RequestContext context = routing.context();
    return context.mapEpoch() != 0 || context.hops() >= RequestContext.MAX_HOPS;
  }

  /** Converts UNAVAILABLE into a redirect that names the leader, if one is known. */
  private CompletableFuture<Answer> orRedirect(
      RoutingContext routing, Shard shard, CompletableFuture<Answer> answer) {
    return answer.exceptionallyCompose(failure -> {
      String leader = shard.leader();
      String other = cluster.node().equals(leader) ? null : leader;
      // The client cannot wait for an election in an eventual shard, or in one that a split
      // replaces.
      boolean mayElect = !shard.isEventual() && !cutovers.lineage().isChanging(shard.group());
      return Failure.isUnserved(failure) && (other != null || mayElect)
          ? CompletableFuture.completedFuture(
              Answer.of(new Response.Moved(shard.group(), other, routing.map().epoch())))
          : answer;
    });
  }

  CompletableFuture<Response.Changes.Part> changes(
      long group, Query.ReadChanges query, long deadlineNanos) {
    return cluster.shard(group).changes(query, deadlineNanos);
  }

  boolean isEventual(String poolName) {
    CatalogState.Pool pool = cluster.catalog().pools().get(poolName);
    return pool != null && pool.mode() == PoolMode.EVENTUAL;
  }

  /** Throws UNSUPPORTED for a keyspace in an eventual pool, whose writes have no total order. */
  void checkOrdered(KeyspaceRoute keyspace, String use) {
    if (isEventual(keyspace.pool())) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "%s require a pool in raft mode, but keyspace %s is in the eventual pool %s"
              .formatted(use, keyspace.name(), keyspace.pool()));
    }
  }

  /** Returns the requested or default consistency. Throws UNSUPPORTED if the pool lacks it. */
  Consistency consistency(KeyspaceRoute keyspace, @Nullable Consistency consistency) {
    if (isEventual(keyspace.pool())) {
      if (consistency == Consistency.LINEARIZABLE || consistency == Consistency.SEQUENTIAL) {
        throw KvException.notApplied(
            ErrorCode.UNSUPPORTED,
            "consistency: %s (expected: LOCAL or QUORUM in an eventual pool)"
                .formatted(consistency));
      }
      return consistency == null ? Consistency.LOCAL : consistency;
    } else if (consistency == null) {
      return Consistency.LINEARIZABLE;
    } else if (consistency == Consistency.LOCAL || consistency == Consistency.QUORUM) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "consistency: %s (expected: LINEARIZABLE, SEQUENTIAL or EVENTUAL in a raft pool)"
              .formatted(consistency));
    }
    return consistency;
  }
}
