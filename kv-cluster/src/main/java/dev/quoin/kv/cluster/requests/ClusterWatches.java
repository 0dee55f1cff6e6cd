package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.RoutingContext;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.catalog.Lineage;
import dev.quoin.kv.core.ResponseBudget;
import dev.quoin.kv.core.Revalidation;
import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.internal.watch.WatchToken;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.message.Response.Changes.Part;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.routing.ShardMap.Shard;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

  private static final long KEYSPACE_POLL_NANOS =
      Duration.ofMillis(Query.ReadChanges.KEYSPACE_POLL_MILLIS).toNanos();

  /** Hashes the poll counter, so that a quarter of every client's polls do not wait. */
  private static final int SPREAD = 0x9E3779B9;

  private final Shards shards;
  private final Clock clock;
  private final Scheduler scheduler;
  private final UnknownKeyspaces unknown;
  private final Cluster cluster;
  private final AtomicInteger polls = new AtomicInteger();

  ClusterWatches(
      Shards shards, UnknownKeyspaces unknown, Cluster cluster, Clock clock, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.cluster = cluster;
    this.shards = shards;
    this.unknown = unknown;
    this.clock = clock;
  }

  CompletableFuture<Answer> watch(RoutingContext routing, Request.Watch request) {
    ReadToken positions = WatchToken.decode(request.token()).positions();
    long history = routing.history();
    if (positions.isForeignTo(history)) {
      throw historyGone(
          "the watch token belongs to another cluster, such as the one that this cluster replaces");
    }
    shards.checkFeatures(request);
    CompletableFuture<Answer> answer = catchUpAndPoll(routing, request);
    if (positions.history() != history) {
      answer = answer.thenApply(polled -> naming(history, (Response.Changes) polled.response()));
    }
    return request.withExpiries() ? answer.thenApply(this::withTime) : answer;
  }

  private Answer withTime(Answer polled) {
    Response.Changes changes = (Response.Changes) polled.response();
    return Answer.of(new Response.Changes(changes.keyspace(), changes.parts(), clock.wallMillis()));
  }

  /** Asks every shard, so that the response is complete or the request fails. */
  CompletableFuture<Answer> revalidate(RoutingContext routing, Request.Revalidate request) {
    Arguments.checkKeyspace(request.name());
    shards.checkFeatures(request);
    KeyspaceRoute keyspace = routing.map().keyspaces().get(request.name());
    if (keyspace == null) {
      return CompletableFuture.completedFuture(Answer.of(Revalidation.NOTHING));
    }
    shards.checkOrdered(keyspace, "near caches");
    List<Shard> targets = routing.map().shards(keyspace, Revalidation.span(request));
    Revalidation call =
        new Revalidation(
            request,
            routing.history(),
            keyspace.number(),
            targets.stream().map(Shard::group).toList());
    List<Query.ReadKeys> queries = call.queries();
    return shards
        .gather(routing, targets, queries::get, Consistency.LINEARIZABLE)
        .thenApply(answers ->
            Answer.of(
                call.respond(
                    answers.stream().map(it -> Query.ReadKeys.Keys.of(it.response())).toList())));
  }

  /** Adds the history as the first part, so that the token of every change includes it. */
  private static Answer naming(long history, Response.Changes changes) {
    List<Part> parts = new ArrayList<>();
    parts.add(new Part(ReadToken.HISTORY_GROUP, history, List.of()));
    parts.addAll(changes.parts());
    return Answer.of(new Response.Changes(changes.keyspace(), parts));
  }

  private CompletableFuture<Answer> catchUpAndPoll(RoutingContext routing, Request.Watch request) {
    WatchToken token = WatchToken.decode(request.token());
    KeyspaceRoute known = routing.map().keyspaces().get(request.keyspace());
    // Another node may have issued the token for a keyspace that this one does not know yet.
    boolean lacksKeyspace =
        token.keyspace() != WatchToken.NO_KEYSPACE
            && (known == null || known.number() != token.keyspace());
    return lacksKeyspace || shards.cutovers().isBehind(token.positions())
        ? cluster
            .catchUp(routing.deadlineNanos())
            .thenCompose(current -> poll(routing.withMap(shards.map()), request))
        : poll(routing, request);
  }

  private CompletableFuture<Answer> poll(RoutingContext routing, Request.Watch original) {
    Request.Watch request = original.within(routing.deadlineNanos() - clock.nanos());
    Arguments.checkKeyspace(request.keyspace());
    KeyspaceRoute keyspace = routing.map().keyspaces().get(request.keyspace());
    if (keyspace != null) {
      shards.checkOrdered(keyspace, "watches");
    }
    int number = keyspace == null ? WatchToken.NO_KEYSPACE : keyspace.number();
    WatchToken token = WatchToken.decode(request.token());
    boolean isInitial = token.equals(WatchToken.NOW);
    if (shards.cutovers().namesUnknownGroup(token.positions())) {
      // The catalog has caught up, so this token is from a standalone node or a larger cluster.
      throw historyGone("the watch token belongs to another store");
    }
    if (!isInitial) {
      token.check(request.keyspace(), number);
    }
    if (keyspace == null && !isInitial) {
      return awaitKeyspace(routing, request, clock.nanos() + request.waitMillis() * 1_000_000L);
    }
    if (keyspace != null && !isInitial && token.keyspace() == WatchToken.NO_KEYSPACE) {
      List<Part> beginnings =
          beginningsOfNewPool(routing.map().shards(keyspace, KeyRange.all()), token);
      if (!beginnings.isEmpty()) {
        return CompletableFuture.completedFuture(
            Answer.of(new Response.Changes(number, beginnings)));
      }
    }
    // A new token covers all shards of the keyspace, because the client may resume with another
    // range. A keyspace that does not exist yet may be created in any shard.
    List<Shard> targets =
        keyspace == null
            ? shards(routing)
            : routing.map().shards(keyspace, isInitial ? KeyRange.all() : request.range());
    Map<Long, Long> sources = sources(targets, token);
    boolean isInherited =
        sources.keySet().stream().anyMatch(shards.cutovers().lineage()::isRetired);
    // Some polls hear from every shard without waiting, so that the token advances in the idle
    // shards even while one shard always has changes.
    boolean isNonWaiting =
        isInitial || isInherited || ((polls.incrementAndGet() * SPREAD) >>> 30) == 3;
    List<Query.ReadChanges> queries = new ArrayList<>(targets.size());
    for (Map.Entry<Long, Long> source : sources.entrySet()) {
      queries.add(
          new Query.ReadChanges(
              keyspace == null ? Query.ReadChanges.NO_KEYSPACE : number,
              request.range(),
              source.getKey(),
              source.getValue(),
              request.previous(),
              Math.max(MIN_SHARD_BYTES, RESPONSE_BYTES / targets.size()),
              isNonWaiting ? 0 : request.waitMillis(),
              request.withExpiries()));
    }
    int turn = polls.get() & 0xFFFF;
    CompletableFuture<Answer> answer =
        new ShardPoll(query -> changes(query, routing.deadlineNanos()), clock, queries, turn)
            .start()
            .thenApply(
                parts -> Answer.of(new Response.Changes(number, ResponseBudget.fit(parts, turn))));
    return isNonWaiting && !isInitial && !isInherited && request.waitMillis() > 0
        ? answer.thenCompose(immediate -> pollAgainIfEmpty(routing, request, token, immediate))
        : answer;
  }

  /**
   * Returns where the history of each shard begins, if their pool was created after the token of an
   * absent keyspace. A response with just these parts adds them to the token before any change.
   */
  private List<Part> beginningsOfNewPool(List<Shard> targets, WatchToken token) {
    Lineage lineage = shards.cutovers().lineage();
    Set<Long> known =
        token.positions().seen().keySet().stream().map(lineage::origin).collect(Collectors.toSet());
    return targets.stream()
        .map(shard -> lineage.origin(shard.group()))
        .distinct()
        .filter(origin -> !known.contains(origin))
        .map(origin -> new Part(origin, StoredChange.endOf(0), List.of()))
        .toList();
  }

  /**
   * Returns the groups to poll, each with its position. A shard that the token does not know is the
   * child of a split, and follows once its parent's changes have been delivered.
   */
  private Map<Long, Long> sources(List<Shard> targets, WatchToken token) {
    Lineage lineage = shards.cutovers().lineage();
    Map<Long, Long> sources = new LinkedHashMap<>();
    for (Shard shard : targets) {
      long position = lineage.position(token.positions(), shard.group());
      if (token.equals(WatchToken.NOW)) {
        sources.put(shard.group(), Query.ReadChanges.NOW);
        continue;
      }
      Lineage.Place from = lineage.locate(shard.group(), position);
      if (position == 0) {
        throw historyGone(
            "the watch token does not know shard %s, which was recovered or belongs to another cluster"
                .formatted(shard.group()));
      } else if (!shards.exists(from.group())) {
        throw historyGone(
            "shard %s was split, and its changes are no longer retained".formatted(from.group()));
      }
      sources.put(from.group(), from.position());
    }
    return sources;
  }

  private static KvException historyGone(String why) {
    return KvException.notApplied(
        ErrorCode.HISTORY_GONE, why + "; start a new watch, then scan the range again");
  }

  /**
   * Polls a group. Does not wait on a parent after the cutover, when the changes go to its
   * children.
   */
  private CompletableFuture<Part> changes(Query.ReadChanges query, long deadlineNanos) {
    return query.waitMillis() > 0 && shards.cutovers().lineage().isRetired(query.group())
        ? Failure.unavailable("shard " + query.group() + " was split; poll again")
        : shards.changes(query.group(), query, deadlineNanos);
  }

  /** Follows a non-waiting poll with another poll if the first found no changes. */
  private CompletableFuture<Answer> pollAgainIfEmpty(
      RoutingContext routing, Request.Watch request, WatchToken token, Answer immediate) {
    Response.Changes changes = (Response.Changes) immediate.response();
    if (!changes.isEmpty()) {
      return CompletableFuture.completedFuture(immediate);
    }
    Request.Watch next = from(token.after(changes), request);
    return poll(routing, next)
        .thenApply(later -> {
          Response.Changes more = (Response.Changes) later.response();
          Set<Long> reported = more.parts().stream().map(Part::group).collect(Collectors.toSet());
          return Answer.of(
              new Response.Changes(
                  more.keyspace(),
                  Stream.concat(
                          changes.parts().stream().filter(part -> !reported.contains(part.group())),
                          more.parts().stream())
                      .toList()));
        });
  }

  private static Request.Watch from(WatchToken token, Request.Watch request) {
    return request.from(token.encode(), request.waitMillis());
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
    long pauseNanos = Math.min(endNanos - clock.nanos(), KEYSPACE_POLL_NANOS);
    CompletableFuture<Boolean> paused = new CompletableFuture<>();
    if (pauseNanos > 0) {
      scheduler.schedule(() -> paused.complete(true), Duration.ofNanos(pauseNanos));
    } else {
      paused.complete(true);
    }
    return paused.thenCompose(over -> afterPause(routing.withMap(shards.map()), request, endNanos));
  }

  private CompletableFuture<Answer> afterPause(
      RoutingContext routing, Request.Watch request, long endNanos) {
    long leftNanos = endNanos - clock.nanos();
    if (routing.map().keyspaces().containsKey(request.keyspace())) {
      int leftMillis = (int) Math.max(0, leftNanos / 1_000_000);
      return catchUpAndPoll(routing, request.from(request.token(), leftMillis));
    }
    return leftNanos > 0
        ? awaitKeyspace(routing, request, endNanos)
        : skipAheadIfAbsent(routing, request);
  }

  /** Advances the token to the shards' positions, unless the keyspace was created before them. */
  private CompletableFuture<Answer> skipAheadIfAbsent(
      RoutingContext routing, Request.Watch request) {
    Answer unchanged = Answer.of(new Response.Changes(WatchToken.NO_KEYSPACE, List.of()));
    return catchUpAndPoll(routing, from(WatchToken.NOW, request))
        .thenCompose(reached ->
            unknown.find(routing, request).thenApply(exists -> exists ? unchanged : reached));
  }
}
