package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.cluster.ClusterData;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.RoutingContext;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.catalog.Lineage;
import dev.quoin.kv.cluster.catalog.Split;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.routing.ShardMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Carries requests across the cutover of a split, which the client, this node and the shards learn
 * of at different times, and across the replacement of a keyspace. Thread-safe; never blocks.
 */
record Cutovers(ClusterData cluster) {
  Lineage lineage() {
    return cluster.catalog().lineage();
  }

  /**
   * Returns the redirect for a client that has routed a request to a parent, or by a map that is
   * older than the request's keyspace, or else null. That client would file the response's log
   * position under the wrong group, and send the wrong group's position with a sequential read.
   */
  @Nullable Answer redirect(RoutingContext routing, Request request) {
    long epoch = routing.context().mapEpoch();
    if (epoch == 0 || (epoch >= routing.map().epoch() && !lineage().hasCutoverAfter(epoch, null))) {
      return null;
    }
    String name = request.keyspace();
    ShardMap.KeyspaceRoute served = name == null ? null : routing.map().keyspaces().get(name);
    if (served == null
        || (cluster.firstEpochOf(served.name()) <= epoch
            && !lineage().hasCutoverAfter(epoch, served.pool()))) {
      return null;
    }
    ShardMap map = cluster.shardMap();
    return Answer.of(new Response.Moved(map.shard(served, Bytes.EMPTY).group(), null, map.epoch()));
  }

  /**
   * Returns whether a sequential read may come from a client that has used the children of a split,
   * while this node would still read a parent's replica that has not applied its seal.
   */
  boolean isBehind(RoutingContext routing, Request request) {
    return request.consistency() == Consistency.SEQUENTIAL
        && (routing.context().mapEpoch() > routing.map().epoch() || isBehind(routing.seen()));
  }

  /** Returns whether a token names a group that does not serve yet as far as this node knows. */
  boolean isBehind(ReadToken token) {
    CatalogState state = cluster.catalog();
    return token.seen().keySet().stream()
        .anyMatch(group -> group > state.lastGroup() || state.lineage().isFilling(group));
  }

  /** Returns whether a token names a group that this node's catalog has never had. */
  boolean namesUnknownGroup(ReadToken token) {
    long last = cluster.catalog().lastGroup();
    return token.seen().keySet().stream().anyMatch(group -> group > last);
  }

  /**
   * Returns whether a group is a recent child that a client's read token does not name. A client of
   * an earlier release may have recorded its writes to that child under the parent.
   */
  boolean isNewTo(RoutingContext routing, long group) {
    Split split = lineage().splitOf(group);
    return split != null
        && split.stage() != Split.Stage.DONE
        && routing.context().readToken() != null
        && routing.seen().index(group) == 0;
  }

  /** Makes an attempt, and another with the new map if the parents have rejected it. */
  CompletableFuture<Answer> across(
      RoutingContext routing, Function<RoutingContext, CompletableFuture<Answer>> attempt) {
    CompletableFuture<Answer> first = attempt.apply(routing);
    return !lineage().isChanging()
        ? first
        : first.exceptionallyCompose(failure ->
            Failure.isUnserved(failure) && isOutdated(routing)
                ? across(routing.withMap(cluster.shardMap()), attempt)
                : CompletableFuture.failedFuture(failure));
  }

  /** Returns whether any pool has got new shards since a request was routed. */
  boolean isOutdated(RoutingContext routing) {
    return lineage().hasCutoverAfter(routing.map().epoch(), null);
  }

  /** Returns the shards of a keyspace that hold the keys that {@code shard} once held. */
  List<ShardMap.Shard> successors(
      ShardMap map, ShardMap.KeyspaceRoute keyspace, ShardMap.Shard shard) {
    Lineage lineage = lineage();
    return map.shards(keyspace, KeyRange.all()).stream()
        .filter(each -> lineage.descendsFrom(each.group(), shard.group()))
        .toList();
  }
}
