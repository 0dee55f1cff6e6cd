package dev.quoin.kv.server.cluster;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.core.command.Query;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What has changed in the shards of a keyspace, told as soon as it is known of one of them. */
final class ClusterWatches {
  /** After how many bytes of changes an answer is full, and the least for one shard. */
  private static final int ANSWER_BYTES = 1 << 20;

  private static final int LEAST_BYTES = 16 << 10;

  /** Spreads the numbers of questions, so that a quarter of them is brief, whoever asks. */
  private static final int SPREAD = 0x9E3779B9;

  /** How long one replica is waited for before the shard is asked anew. */
  private static final int POLL_MILLIS = 500;

  private final Shards shards;
  private final Clock clock;
  private final UnknownKeyspaces unknown;
  private final AtomicInteger questions = new AtomicInteger();

  ClusterWatches(Shards shards, UnknownKeyspaces unknown, Clock clock) {
    this.shards = shards;
    this.unknown = unknown;
    this.clock = clock;
  }

  CompletableFuture<Answer> watch(Inquiry asked, Request.Watch whole) {
    Request.Watch request = whole.within(asked.deadlineNanos() - clock.nanos());
    Arguments.checkKeyspace(request.keyspace());
    KeyspaceRoute keyspace = asked.map().keyspaces().get(request.keyspace());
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
    List<CompletableFuture<Part>> parts = new ArrayList<>(concerned.size());
    AtomicBoolean anyFailed = new AtomicBoolean();
    for (Shard shard : concerned) {
      long from = token.positions().index(shard.group());
      if (!begins && from == 0) {
        throw KvException.notApplied(
            ErrorCode.HISTORY_GONE,
            "the token knows nothing of shard %s (expected: one of this cluster); read the entries anew, and watch from then on"
                .formatted(shard.group()));
      }
      Query.ReadChanges query =
          new Query.ReadChanges(
              keyspace == null ? Query.ReadChanges.NO_KEYSPACE : number,
              request.range(),
              shard.group(),
              from,
              request.previous(),
              Math.max(LEAST_BYTES, ANSWER_BYTES / concerned.size()),
              isBrief ? 0 : request.waitMillis());
      CompletableFuture<Part> part = new CompletableFuture<>();
      poll(query, asked.deadlineNanos(), anyFailed, part);
      parts.add(part);
    }
    CompletableFuture<Answer> answer = new Gathering(number, parts, begins, isBrief).answer();
    return isBrief && !begins && request.waitMillis() > 0
        ? answer.thenCompose(brief -> goOn(asked, request, token, brief))
        : answer;
  }

  /**
   * Asks a shard again and again until it has a change or the query's time is up, as its replica
   * may move or lose its leader meanwhile. Once a shard has failed the others stop too, so that it
   * does not go unheard while they wait.
   */
  private void poll(
      Query.ReadChanges query,
      long deadlineNanos,
      AtomicBoolean anyFailed,
      CompletableFuture<Part> answer) {
    long began = clock.nanos();
    CompletableFuture<Part> asked =
        shards.changes(
            query.group(), query.waiting(Math.min(query.waitMillis(), POLL_MILLIS)), deadlineNanos);
    var unused = answer.whenComplete((found, failure) -> asked.cancel(true));
    unused =
        asked
            .thenApply(
                found -> {
                  int left = query.waitMillis() - (int) ((clock.nanos() - began) / 1_000_000);
                  if (found.changes().isEmpty()
                      && left > 0
                      && !answer.isDone()
                      && !anyFailed.get()) {
                    poll(
                        new Query.ReadChanges(
                            query.keyspace(),
                            query.range(),
                            query.group(),
                            found.position(),
                            query.previous(),
                            query.bytes(),
                            left),
                        deadlineNanos,
                        anyFailed,
                        answer);
                  } else {
                    answer.complete(found);
                  }
                  return found;
                })
            .whenComplete(
                (found, failure) -> {
                  if (failure != null) {
                    anyFailed.set(true);
                    answer.completeExceptionally(failure);
                  }
                });
  }

  /** Waits after all, if there was nothing to tell. */
  private CompletableFuture<Answer> goOn(
      Inquiry asked, Request.Watch request, WatchToken token, Answer brief) {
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

  private static List<Shard> shards(Inquiry asked) {
    return asked.map().pools().values().stream()
        .flatMap(pool -> pool.shards().stream())
        .filter(shard -> shard.group() != CatalogState.CATALOG_GROUP)
        .toList();
  }

  /**
   * Waits for a keyspace that is not there. If none comes, the watch goes on from where the shards
   * were before this node has made sure of that.
   */
  private CompletableFuture<Answer> look(Inquiry asked, Request.Watch request, long endNanos) {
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
        .handle((done, failure) -> asked.by(shards.map()))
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

  /** The answers of the shards, until one of them has something to tell. */
  private static final class Gathering {
    private final int keyspace;
    private final List<CompletableFuture<Part>> parts;
    private final AtomicInteger left;
    private final CompletableFuture<Answer> answer = new CompletableFuture<>();

    /**
     * Waits for the answers.
     *
     * @param isWhole whether all shards must answer; else one that cannot is asked again later
     * @param isBrief whether all are waited for, as they answer at once
     */
    Gathering(int keyspace, List<CompletableFuture<Part>> parts, boolean isWhole, boolean isBrief) {
      this.keyspace = keyspace;
      this.parts = parts;
      this.left = new AtomicInteger(parts.size());
      for (CompletableFuture<Part> part : parts) {
        var unused =
            part.whenComplete((found, failure) -> answered(found, failure, isWhole, isBrief));
      }
    }

    CompletableFuture<Answer> answer() {
      return answer;
    }

    private void answered(
        @Nullable Part found, @Nullable Throwable failure, boolean isWhole, boolean isBrief) {
      boolean isLast = left.decrementAndGet() == 0;
      Throwable cause = failure == null ? null : AnswerCollector.cause(failure);
      if (cause != null
          && (isWhole
              || !(cause instanceof KvException known && known.code().isRetryable())
              || (isLast
                  && parts.stream().allMatch(CompletableFuture::isCompletedExceptionally)))) {
        end(cause);
      } else if (isLast || (!isBrief && found != null && !found.changes().isEmpty())) {
        end(null);
      }
    }

    private void end(@Nullable Throwable failure) {
      if (answer.isDone()) {
        return;
      }
      List<Part> told = new ArrayList<>();
      for (CompletableFuture<Part> part : parts) {
        if (part.isDone() && !part.isCompletedExceptionally()) {
          told.add(part.join());
        }
      }
      boolean isFirst =
          failure == null
              ? answer.complete(Answer.of(new Response.Changes(keyspace, told)))
              : answer.completeExceptionally(failure);
      if (isFirst) {
        parts.forEach(part -> part.cancel(true));
      }
    }
  }
}
