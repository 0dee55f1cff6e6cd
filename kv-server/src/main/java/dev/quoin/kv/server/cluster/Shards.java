package dev.quoin.kv.server.cluster;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.Answer;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.consensus.cluster.RoutingContext;
import dev.quoin.kv.consensus.cluster.Shard;
import dev.quoin.kv.consensus.replica.Applied;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The way to the shards, and who is sent elsewhere: a caller that goes by a map and asks for what
 * another node leads. Thread-safe; nothing blocks.
 */
final class Shards {
  /** Highest level first. Raft pools ignore a requested acknowledgement, so it needs no level. */
  private static final List<Feature> GATED =
      Stream.of(Feature.values())
          .filter(feature -> feature != Feature.EVENTUAL_POOLS)
          .sorted(Comparator.comparingInt(Feature::level).reversed())
          .toList();

  private final Cluster cluster;

  Shards(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Returns the map of now; UNAVAILABLE if there is no cluster yet. */
  ShardMap map() {
    ShardMap map = cluster.shardMap();
    if (map.clusterId().isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE,
          "%s knows of no cluster yet (expected: that its founders are there)"
              .formatted(cluster.node()));
    }
    return map;
  }

  /** Throws UNSUPPORTED if the request needs a higher feature level than the cluster has. */
  void checkFeatures(Request request) {
    int level = cluster.catalog().featureLevel();
    if (level == Feature.LATEST_LEVEL) {
      return;
    }
    for (Feature feature : GATED) {
      if (level < feature.level() && feature.isNeededBy(request)) {
        throw KvException.notApplied(
            ErrorCode.UNSUPPORTED,
            "%s need feature level %s, but the cluster has level %s; run \"kv upgrade finish\" once all nodes have this release"
                .formatted(feature.description(), feature.level(), level));
      }
    }
  }

  /** Returns whether all nodes understand a feature level. */
  boolean hasLevel(int level) {
    return cluster.catalog().featureLevel() >= level;
  }

  /** Has a command carried out that is the whole request. */
  CompletableFuture<Answer> writeOne(
      RoutingContext asked, ShardMap.Shard where, Request request, Command command) {
    Shard shard = cluster.shard(where.group());
    return isToAskElsewhere(asked)
        ? orElsewhere(
            asked,
            shard,
            write(asked, shard.here(), request, command),
            () -> write(asked, shard, request, command))
        : write(asked, shard, request, command);
  }

  /** Has a command carried out, by whatever node leads. */
  CompletableFuture<Answer> write(
      RoutingContext asked, ShardMap.Shard where, Request request, Command command) {
    return write(asked, cluster.shard(where.group()), request, command);
  }

  private static CompletableFuture<Answer> write(
      RoutingContext asked, Shard target, Request request, Command command) {
    long stamp = asked.context().stamp();
    Shard shard = stamp == RequestContext.NO_STAMP ? target : target.stamped(stamp);
    Submission submission = asked.submission(command);
    CompletableFuture<Applied> applying =
        RequestType.acknowledgement(request) == Acknowledgement.STRONG
            ? shard.submitStrongly(submission, asked.deadlineNanos())
            : shard.submit(submission, asked.deadlineNanos());
    return applying.thenApply(
        applied ->
            new Answer(applied.result().toResponse(request), seen(asked, shard, applied.index())));
  }

  /** Does a read that is the whole request. */
  CompletableFuture<Answer> readOne(
      RoutingContext asked, ShardMap.Shard where, Query query, Consistency consistency) {
    Shard shard = cluster.shard(where.group());
    return consistency == Consistency.LINEARIZABLE && isToAskElsewhere(asked)
        ? orElsewhere(
            asked,
            shard,
            read(asked, shard.here(), query, consistency),
            () -> read(asked, shard, query, consistency))
        : read(asked, shard, query, consistency);
  }

  /** Reads, wherever a replica is. */
  CompletableFuture<Answer> read(
      RoutingContext asked, ShardMap.Shard where, Query query, Consistency consistency) {
    return read(asked, cluster.shard(where.group()), query, consistency);
  }

  private static CompletableFuture<Answer> read(
      RoutingContext asked, Shard shard, Query query, Consistency consistency) {
    return shard
        .read(query, consistency, asked.seen().index(shard.group()), asked.deadlineNanos())
        .thenApply(reading -> new Answer(reading.response(), seen(asked, shard, reading.index())));
  }

  /** Few want to know, and it is not free. */
  private static ReadToken seen(RoutingContext asked, Shard shard, long index) {
    return asked.context().readToken() == null || index < 1
        ? ReadToken.NOTHING
        : new ReadToken(Map.of(shard.group(), index));
  }

  /** One who goes by a map asks the leader himself; what was sent on once is not sent on again. */
  private static boolean isToAskElsewhere(RoutingContext asked) {
    RequestContext context = asked.context();
    return context.mapEpoch() != 0 || context.hops() >= RequestContext.MAX_HOPS;
  }

  /**
   * Says in the place of a failure who leads, or that nobody is known to.
   *
   * @param patiently does the same, but waits for a transaction that holds the same keys
   */
  private CompletableFuture<Answer> orElsewhere(
      RoutingContext asked,
      Shard shard,
      CompletableFuture<Answer> answer,
      Supplier<CompletableFuture<Answer>> patiently) {
    return answer.exceptionallyCompose(
        failure -> {
          Throwable cause = Futures.unwrap(failure);
          if (cause instanceof KvException why && why.outcome() == Outcome.NOT_APPLIED) {
            if (why.code() == ErrorCode.CONFLICT) {
              return patiently.get();
            } else if (why.code() == ErrorCode.UNAVAILABLE) {
              String leader = shard.leader();
              String other = cluster.node().equals(leader) ? null : leader;
              if (other == null && shard.isEventual()) {
                // There is nobody to wait for: it is a majority that is missing.
                return CompletableFuture.failedFuture(why);
              }
              return CompletableFuture.completedFuture(
                  Answer.of(new Response.Moved(shard.group(), other, asked.map().epoch())));
            }
          }
          return CompletableFuture.failedFuture(cause);
        });
  }

  /** Has a part of a transaction carried out by the group that it concerns, whoever leads it. */
  CompletableFuture<Applied> submit(long group, Submission submission, long deadlineNanos) {
    return cluster.shard(group).submit(submission, deadlineNanos);
  }

  /** Answers what has changed in a shard, as {@link Shard#changes}. */
  CompletableFuture<Response.Changes.Part> changes(
      long group, Query.ReadChanges query, long deadlineNanos) {
    return cluster.shard(group).changes(query, deadlineNanos);
  }

  /** Returns whether a keyspace is in a pool of mode eventual. */
  boolean isEventual(KeyspaceRoute keyspace) {
    return isEventual(keyspace.pool());
  }

  boolean isEventual(String poolName) {
    CatalogState.Pool pool = cluster.catalog().pools().get(poolName);
    return pool != null && pool.mode() == PoolMode.EVENTUAL;
  }

  /** Throws UNSUPPORTED for a keyspace whose writes have no common order. */
  void checkOrdered(KeyspaceRoute keyspace, String use) {
    if (isEventual(keyspace)) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "%s in keyspace %s, whose pool %s is of mode eventual (expected: one of mode raft)"
              .formatted(use, keyspace.name(), keyspace.pool()));
    }
  }

  /** Returns how a read is to be done; UNSUPPORTED for what replicas of its pool cannot give. */
  Consistency consistency(KeyspaceRoute keyspace, @Nullable Consistency consistency) {
    if (isEventual(keyspace)) {
      if (consistency == Consistency.LINEARIZABLE || consistency == Consistency.SEQUENTIAL) {
        throw KvException.notApplied(
            ErrorCode.UNSUPPORTED,
            "consistency: %s (expected: LOCAL or QUORUM, in a pool of mode eventual)"
                .formatted(consistency));
      }
      return consistency == null ? Consistency.LOCAL : consistency;
    } else if (consistency == null) {
      return Consistency.LINEARIZABLE;
    } else if (consistency == Consistency.LOCAL || consistency == Consistency.QUORUM) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "consistency: %s (expected: LINEARIZABLE, SEQUENTIAL or EVENTUAL, in a pool of mode raft)"
              .formatted(consistency));
    }
    return consistency;
  }
}
