package dev.quoin.kv.server.cluster;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.Answer;
import dev.quoin.kv.consensus.cluster.RoutingContext;
import dev.quoin.kv.core.AnswerBudget;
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

/** What has changed in the shards of a keyspace, told as soon as it is known of one of them. */
final class ClusterWatches {
  /** After how many bytes of changes an answer is full, and the least for one shard. */
  private static final int ANSWER_BYTES = 1 << 20;

  private static final int LEAST_BYTES = 16 << 10;

  /** Spreads the numbers of questions, so that a quarter of them is brief, whoever asks. */
  private static final int SPREAD = 0x9E3779B9;

  private final Shards shards;
  private final Clock clock;
  private final UnknownKeyspaces unknown;
  private final AtomicInteger questions = new AtomicInteger();

  ClusterWatches(Shards shards, UnknownKeyspaces unknown, Clock clock) {
    this.shards = shards;
    this.unknown = unknown;
    this.clock = clock;
  }

  CompletableFuture<Answer> watch(RoutingContext asked, Request.Watch whole) {
    Request.Watch request = whole.within(asked.deadlineNanos() - clock.nanos());
    Arguments.checkKeyspace(request.keyspace());
    KeyspaceRoute keyspace = asked.map().keyspaces().get(request.keyspace());
    if (keyspace != null) {
      shards.checkOrdered(keyspace, "a watch");
    }
    int number = keyspace == null ? WatchToken.NO_KEYSPACE : keyspace.number();
    WatchToken token = WatchToken.decode(request.token());
    boolean begins = token.equals(WatchToken.NOW);
    if (!begins) {
      token.check(request.keyspace(), number);
    }
    if (keyspace == null && !begins) {
      return look(asked, request, clock.nanos() + request.waitMillis() * 1_000_000L);
    }
    // Whoever goes on may want another range; nobody knows where a keyspace will be.
    List<Shard> concerned =
        keyspace == null
            ? shards(asked)
            : asked.map().shards(keyspace, begins ? KeyRange.all() : request.range());
    // While one shard always has something to tell, the token must go on in the others as well.
    boolean isBrief = begins || ((questions.incrementAndGet() * SPREAD) >>> 30) == 3;
    List<Query.ReadChanges> queries = new ArrayList<>(concerned.size());
    for (Shard shard : concerned) {
      long from = token.positions().index(shard.group());
      if (!begins && from == 0) {
        throw KvException.notApplied(
            ErrorCode.HISTORY_GONE,
            "the token knows nothing of shard %s (expected: one of this cluster); read the entries anew, and watch from then on"
                .formatted(shard.group()));
      }
      queries.add(
          new Query.ReadChanges(
              keyspace == null ? Query.ReadChanges.NO_KEYSPACE : number,
              request.range(),
              shard.group(),
              from,
              request.previous(),
              Math.max(LEAST_BYTES, ANSWER_BYTES / concerned.size()),
              isBrief ? 0 : request.waitMillis()));
    }
    CompletableFuture<Answer> answer =
        new ShardPoll(
                query -> shards.changes(query.group(), query, asked.deadlineNanos()),
                clock,
                queries)
            .start()
            .thenApply(
                parts ->
                    Answer.of(
                        new Response.Changes(
                            number, AnswerBudget.fit(parts, questions.get() & 0xFFFF))));
    return isBrief && !begins && request.waitMillis() > 0
        ? answer.thenCompose(brief -> goOn(asked, request, token, brief))
        : answer;
  }

  /** Waits after all, if there was nothing to tell. */
  private CompletableFuture<Answer> goOn(
      RoutingContext asked, Request.Watch request, WatchToken token, Answer brief) {
    Response.Changes changes = (Response.Changes) brief.response();
    if (!changes.isEmpty()) {
      return CompletableFuture.completedFuture(brief);
    }
    Request.Watch next = from(token.after(changes), request);
    return watch(asked, next)
        .thenApply(
            later -> {
              Response.Changes more = (Response.Changes) later.response();
              Set<Long> told = more.parts().stream().map(Part::group).collect(Collectors.toSet());
              return Answer.of(
                  new Response.Changes(
                      more.keyspace(),
                      Stream.concat(
                              changes.parts().stream().filter(part -> !told.contains(part.group())),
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
  private List<Shard> shards(RoutingContext asked) {
    return asked.map().pools().entrySet().stream()
        .filter(pool -> !shards.isEventual(pool.getKey()))
        .flatMap(pool -> pool.getValue().shards().stream())
        .filter(shard -> shard.group() != CatalogState.CATALOG_GROUP)
        .toList();
  }

  /**
   * Waits for a keyspace that is not there. If none comes, the watch goes on from where the shards
   * were before this node has made sure of that.
   */
  private CompletableFuture<Answer> look(
      RoutingContext asked, Request.Watch request, long endNanos) {
    Shard any = shards(asked).get(0);
    Query.ReadChanges pause =
        new Query.ReadChanges(
            Query.ReadChanges.NO_KEYSPACE,
            request.range(),
            any.group(),
            WatchToken.decode(request.token()).positions().index(any.group()),
            false,
            1,
            Math.min(request.waitMillis(), Query.ReadChanges.LOOK_MILLIS));
    return shards
        .changes(any.group(), pause, asked.deadlineNanos())
        .handle((done, failure) -> asked.withMap(shards.map()))
        .thenCompose(
            now -> {
              if (now.map().keyspaces().containsKey(request.keyspace())) {
                return watch(now, request.within((endNanos - clock.nanos()) * 2));
              } else if (endNanos - clock.nanos() > 0) {
                return look(now, request, endNanos);
              }
              return watch(now, from(WatchToken.NOW, request))
                  .thenCompose(
                      reached ->
                          unknown
                              .find(now, request)
                              .thenApply(
                                  isThere ->
                                      isThere
                                          ? Answer.of(
                                              new Response.Changes(
                                                  WatchToken.NO_KEYSPACE, List.of()))
                                          : reached));
            });
  }
}
