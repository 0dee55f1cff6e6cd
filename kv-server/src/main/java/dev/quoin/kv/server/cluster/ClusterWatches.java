package dev.quoin.kv.server.cluster;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.Answer;
import dev.quoin.kv.consensus.cluster.RoutingContext;
import dev.quoin.kv.core.ResponseBudget;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.message.Response.Changes.Part;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.routing.ShardMap.Shard;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.watch.WatchToken;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Executes watch requests by long-polling a keyspace's shards until one has changes. */
final class ClusterWatches {
  /** The size budget for the changes in one response, which is divided among the shards. */
  private static final int RESPONSE_BYTES = 1 << 20;

  private static final int MIN_SHARD_BYTES = 16 << 10;

  /** Hashes the poll counter, so that a quarter of every client's polls do not wait. */
  private static final int SPREAD = 0x9E3779B9;

  private final Shards shards;
  private final Clock clock;
  private final UnknownKeyspaces unknown;
  private final AtomicInteger polls = new AtomicInteger();

  ClusterWatches(Shards shards, UnknownKeyspaces unknown, Clock clock) {
    this.shards = shards;
    this.unknown = unknown;
    this.clock = clock;
  }

  CompletableFuture<Answer> watch(RoutingContext routing, Request.Watch original) {
    Request.Watch request = original.within(routing.deadlineNanos() - clock.nanos());
    Arguments.checkKeyspace(request.keyspace());
    KeyspaceRoute keyspace = routing.map().keyspaces().get(request.keyspace());
    if (keyspace != null) {
      shards.checkOrdered(keyspace, "watches");
    }
    int number = keyspace == null ? WatchToken.NO_KEYSPACE : keyspace.number();
    WatchToken token = WatchToken.decode(request.token());
    boolean isInitial = token.equals(WatchToken.NOW);
    if (!isInitial) {
      token.check(request.keyspace(), number);
    }
    if (keyspace == null && !isInitial) {
      return awaitKeyspace(routing, request, clock.nanos() + request.waitMillis() * 1_000_000L);
    }
    // A new token covers all shards of the keyspace, because the client may resume with another
    // range. A keyspace that does not exist yet may be created in any shard.
    List<Shard> targets =
        keyspace == null
            ? shards(routing)
            : routing.map().shards(keyspace, isInitial ? KeyRange.all() : request.range());
    // Some polls hear from every shard without waiting, so that the token advances in the idle
    // shards even while one shard always has changes.
    boolean isNonWaiting = isInitial || ((polls.incrementAndGet() * SPREAD) >>> 30) == 3;
    List<Query.ReadChanges> queries = new ArrayList<>(targets.size());
    for (Shard shard : targets) {
      long from = token.positions().index(shard.group());
      if (!isInitial && from == 0) {
        throw KvException.notApplied(
            ErrorCode.HISTORY_GONE,
            "the watch token does not belong to this cluster (unknown shard %s); start a new watch, then scan the range again"
                .formatted(shard.group()));
      }
      queries.add(
          new Query.ReadChanges(
              keyspace == null ? Query.ReadChanges.NO_KEYSPACE : number,
              request.range(),
              shard.group(),
              from,
              request.previous(),
              Math.max(MIN_SHARD_BYTES, RESPONSE_BYTES / targets.size()),
              isNonWaiting ? 0 : request.waitMillis()));
    }
    CompletableFuture<Answer> answer =
        new ShardPoll(
                query -> shards.changes(query.group(), query, routing.deadlineNanos()),
                clock,
                queries)
            .start()
            .thenApply(
                parts ->
                    Answer.of(
                        new Response.Changes(
                            number, ResponseBudget.fit(parts, polls.get() & 0xFFFF))));
    return isNonWaiting && !isInitial && request.waitMillis() > 0
        ? answer.thenCompose(immediate -> pollAgainIfEmpty(routing, request, token, immediate))
        : answer;
  }

  /** Follows a non-waiting poll with another poll if the first found no changes. */
  private CompletableFuture<Answer> pollAgainIfEmpty(
      RoutingContext routing, Request.Watch request, WatchToken token, Answer immediate) {
    Response.Changes changes = (Response.Changes) immediate.response();
    if (!changes.isEmpty()) {
      return CompletableFuture.completedFuture(immediate);
    }
    Request.Watch next = from(token.after(changes), request);
    return watch(routing, next)
        .thenApply(
            later -> {
              Response.Changes more = (Response.Changes) later.response();
              Set<Long> reported =
                  more.parts().stream().map(Part::group).collect(Collectors.toSet());
              return Answer.of(
                  new Response.Changes(
                      more.keyspace(),
                      Stream.concat(
                              changes.parts().stream()
                                  .filter(part -> !reported.contains(part.group())),
                              more.parts().stream())
                          .toList()));
            });
  }

  private static Request.Watch from(WatchToken token, Request.Watch request) {
    return new Request.Watch(
        request.keyspace(),
        request.range(),
        token.encode(),
        request.previous(),
        request.waitMillis());
  }

  /** Returns all shards that can be watched. */
  private List<Shard> shards(RoutingContext routing) {
    return routing.map().pools().entrySet().stream()
        .filter(pool -> !shards.isEventual(pool.getKey()))
        .flatMap(pool -> pool.getValue().shards().stream())
        .filter(shard -> shard.group() != CatalogState.CATALOG_GROUP)
        .toList();
  }

  /**
   * Waits for a keyspace to be created. If it is not, the watch continues from the positions that
   * the shards had before this node confirmed its absence.
   */
  private CompletableFuture<Answer> awaitKeyspace(
      RoutingContext routing, Request.Watch request, long endNanos) {
    Shard any = shards(routing).get(0);
    Query.ReadChanges pause =
        new Query.ReadChanges(
            Query.ReadChanges.NO_KEYSPACE,
            request.range(),
            any.group(),
            WatchToken.decode(request.token()).positions().index(any.group()),
            false,
            1,
            Math.min(request.waitMillis(), Query.ReadChanges.KEYSPACE_POLL_MILLIS));
    return shards
        .changes(any.group(), pause, routing.deadlineNanos())
        .handle((done, failure) -> routing.withMap(shards.map()))
        .thenCompose(
            now -> {
              if (now.map().keyspaces().containsKey(request.keyspace())) {
                return watch(now, request.within((endNanos - clock.nanos()) * 2));
              } else if (endNanos - clock.nanos() > 0) {
                return awaitKeyspace(now, request, endNanos);
              }
              return watch(now, from(WatchToken.NOW, request))
                  .thenCompose(
                      reached ->
                          unknown
                              .find(now, request)
                              .thenApply(
                                  exists ->
                                      exists
                                          ? Answer.of(
                                              new Response.Changes(
                                                  WatchToken.NO_KEYSPACE, List.of()))
                                          : reached));
            });
  }
}
