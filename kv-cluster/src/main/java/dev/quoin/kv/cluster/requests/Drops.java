package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.RoutingContext;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Drops keyspaces, and carries requests across a drop that this node has missed. Thread-safe; never
 * blocks.
 */
record Drops(Cluster cluster, Clock clock) {
  /** Long enough for a shard to elect another leader. */
  private static final Duration PURGE_TIMEOUT = Duration.ofSeconds(5);

  /**
   * Drops a keyspace, and tells the live nodes and the keyspace's shards. A shard's leader may be
   * cut off just now, and would accept writes under the old number when it returns. A purge in the
   * shard's log reaches that leader, or its successor. The drop is committed by then, so it
   * succeeds even if a shard has no majority.
   */
  CompletableFuture<Answer> drop(RoutingContext routing, Request.DropKeyspace drop) {
    long deadlineNanos = routing.deadlineNanos();
    return cluster
        .change(new CatalogCommand.DropKeyspace(drop.name(), drop.number()), deadlineNanos)
        .thenCompose(accepted ->
            CompletableFuture.allOf(
                cluster.spread(accepted.epoch(), deadlineNanos),
                beginPurge(routing, drop.name(), (int) accepted.number())))
        .thenApply(known -> Answer.DONE);
  }

  private CompletableFuture<?> beginPurge(RoutingContext routing, String name, int number) {
    CatalogState state = cluster.catalog();
    KeyspaceRoute known = routing.map().keyspaces().get(name);
    List<Long> groups =
        known != null && known.number() == number
            ? cluster.shardMap().shards(known, KeyRange.all()).stream()
                .map(ShardMap.Shard::group)
                .toList()
            : state.serving().stream().map(CatalogState.Group::number).toList();
    long now = clock.nanos();
    long untilNanos = now + Math.min(PURGE_TIMEOUT.toNanos(), (routing.deadlineNanos() - now) / 2);
    Submission purge = Submission.of(new Command.Purge(number, 1));
    return CompletableFuture.allOf(
        groups.stream()
            .filter(group -> group != CatalogState.CATALOG_GROUP && !state.isEventual(group))
            .map(group -> cluster.shard(group).submit(purge, untilNanos))
            .map(submitted -> submitted.handle((applied, noMajority) -> true))
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Returns whether a failure may be a shard's rejection of a dropped keyspace. */
  static boolean mayBeOfDrop(Throwable failure) {
    return Futures.unwrap(failure) instanceof KvException why
        && why.code() == ErrorCode.NOT_FOUND
        && why.outcome() == Outcome.NOT_APPLIED;
  }

  /**
   * Returns the routing for another attempt after a failure that {@link #mayBeOfDrop}, or that
   * failure if no keyspace was dropped since the request was routed.
   */
  CompletableFuture<RoutingContext> reroute(RoutingContext routing, Throwable failure) {
    if (hasDropSince(routing.map())) {
      return CompletableFuture.completedFuture(routing.withMap(cluster.shardMap()));
    }
    return cluster
        .catchUp(routing.deadlineNanos())
        .handle((current, behind) -> {
          if (hasDropSince(routing.map())) {
            return routing.withMap(cluster.shardMap());
          }
          KvException why = Failure.of(behind == null ? failure : behind);
          throw KvException.notApplied(why.code(), String.valueOf(why.getMessage()), why);
        });
  }

  private boolean hasDropSince(ShardMap map) {
    Map<String, KeyspaceRoute> current = cluster.catalog().keyspaces();
    return map.keyspaces().values().stream()
        .anyMatch(earlier -> {
          KeyspaceRoute now = current.get(earlier.name());
          return now == null || now.number() != earlier.number();
        });
  }
}
