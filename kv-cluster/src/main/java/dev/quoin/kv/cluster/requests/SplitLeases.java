package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.cluster.ClusterData;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.RoutingContext;
import dev.quoin.kv.core.operation.LeaseIndex;
import dev.quoin.kv.core.operation.LeaseOperation;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactOperation;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Renews the leases that have crossed a split. A client renews a lease's record through one of its
 * keys, but the record's entries are now in all descendants of the shard. Thread-safe; never
 * blocks.
 */
record SplitLeases(ClusterData cluster, Cutovers cutovers) {
  /**
   * Repeats the renewals of a committed transaction in the other shards that have their records.
   */
  CompletableFuture<Answer> renewRelatives(
      RoutingContext routing, Request.Transact request, Answer answer) {
    if (!(answer.response() instanceof Response.Transacted done)) {
      return CompletableFuture.completedFuture(answer);
    }
    List<Request> steps =
        done.failedCheck() == Response.Transacted.SUCCEEDED ? request.then() : request.otherwise();
    List<CompletableFuture<Answer>> parts = new ArrayList<>();
    for (int i = 0; i < done.responses().size(); i++) {
      Response response = done.responses().get(i);
      parts.add(
          steps.get(i) instanceof Request.Update update
                  && update.edit() instanceof Edit.Lease edit
                  && response instanceof Response.Updated renewed
                  && LeaseIndex.span(renewed) != 0
              ? cutovers.across(
                  routing.withMap(cluster.shardMap()), now -> renew(now, update, edit, renewed))
              : CompletableFuture.completedFuture(new Answer(response, answer.seen())));
    }
    return AnswerCollector.reads(
            parts,
            all ->
                new Answer(
                    new Response.Transacted(
                        done.failedCheck(), all.stream().map(Answer::response).toList()),
                    answer.seen().merge(AnswerCollector.seen(all))))
        .exceptionally(failure -> {
          // The transaction has committed, so the lease is renewed in at least one shard.
          throw Outcomes.after(Outcome.IN_DOUBT, Failure.of(failure));
        });
  }

  private CompletableFuture<Answer> renew(
      RoutingContext routing, Request.Update update, Edit.Lease edit, Response.Updated renewed) {
    ShardMap.KeyspaceRoute keyspace = routing.keyspace(update.keyspace());
    List<ShardMap.Shard> shards = routing.map().shards(keyspace, KeyRange.all());
    int relatives = Math.max(1, shards.size() / LeaseIndex.span(renewed));
    int own = shards.indexOf(routing.map().shard(keyspace, update.key()));
    int first = own - own % relatives;
    Operation renewal =
        new TransactOperation(
            List.of(),
            List.of(
                new LeaseOperation(
                    keyspace.number(),
                    update.key(),
                    new Edit.Lease(Edit.Lease.Action.RENEW, edit.id(), edit.millis()))),
            List.of());
    // The key's own shard is included, because it may have been split since it renewed the record.
    List<CompletableFuture<Answer>> parts =
        shards.subList(first, first + relatives).stream()
            .map(shard ->
                cluster
                    .shard(shard.group())
                    .submit(Submission.of(renewal), routing.deadlineNanos())
                    .thenApply(applied ->
                        new Answer(
                            stepOf(applied.result(), update),
                            Shards.seen(routing, shard.group(), applied.index()))))
            .toList();
    return AnswerCollector.reads(
        parts,
        all -> {
          boolean isIntact =
              edit.millis() == 0
                  || edit.action() == Edit.Lease.Action.ATTACH
                  || all.stream()
                      .allMatch(each ->
                          ((Response.Updated) each.response()).number() == renewed.number());
          return new Answer(
              new Response.Updated(null, isIntact ? renewed.number() : 0),
              AnswerCollector.seen(all));
        });
  }

  private static Response stepOf(Result result, Request.Update update) {
    return (result instanceof Result.Transacted done ? done.results().get(0) : result)
        .toResponse(update);
  }
}
