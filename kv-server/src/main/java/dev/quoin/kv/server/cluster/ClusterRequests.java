package dev.quoin.kv.server.cluster;

import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.catalog.FeatureLevel;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.core.AnswerBudget;
import dev.quoin.kv.core.state.EmptyKeyspace;
import dev.quoin.kv.server.dispatch.RequestKind;
import dev.quoin.kv.server.dispatch.RequestService;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Carries requests out on the shards of a cluster. Thread-safe; never blocks. */
public final class ClusterRequests implements RequestService {
  private final Cluster cluster;
  private final Supplier<Map<String, String>> facts;
  private final Executor executor;
  private final Shards shards;
  private final SingleKeyOperations keys;
  private final MultiShardOperations wide;
  private final CatalogVerbs catalog;
  private final SessionOpening sessions;
  private final ClusterTransactions transactions;
  private final ClusterWatches watches;
  private final CatalogBarrier barrier;
  private final UnknownKeyspaces unknown;

  /**
   * What keyspaces are like that are made here.
   *
   * @param valueLimitBytes the longest value
   * @param most how many there may be, for another one to be made by a write
   */
  public record NewKeyspaces(int valueLimitBytes, int most) {}

  /**
   * Makes what answers for a node of a cluster.
   *
   * @param facts what the node says of itself
   * @param clock the one on which the deadlines of requests are
   * @param executor where parts of answers are put together
   */
  public ClusterRequests(
      Cluster cluster,
      NewKeyspaces keyspaces,
      Supplier<Map<String, String>> facts,
      Clock clock,
      Executor executor) {
    this.cluster = cluster;
    this.facts = facts;
    this.executor = executor;
    this.shards = new Shards(cluster);
    this.keys = new SingleKeyOperations(shards);
    this.wide = new MultiShardOperations(shards);
    this.catalog = new CatalogVerbs(cluster, keyspaces.valueLimitBytes());
    this.sessions = new SessionOpening(shards, clock);
    this.transactions = new ClusterTransactions(shards, cluster.node(), clock);
    this.barrier = new CatalogBarrier(cluster);
    this.unknown = new UnknownKeyspaces(cluster, catalog, barrier, keyspaces.most());
    this.watches = new ClusterWatches(shards, unknown, clock);
  }

  @Override
  public void execute(RequestContext context, Request request, Caller caller) {
    if (request instanceof Request.Describe) {
      caller.answer(new Response.Described(facts.get()));
    } else if (request instanceof Request.ListReplicas) {
      caller.answer(new Response.Replicas(cluster.replicas()));
    } else {
      RoutingContext asked = RoutingContext.of(context, shards.map());
      var unused =
          answer(asked, request)
              .whenComplete(
                  (answer, failure) -> {
                    if (failure == null) {
                      caller.answer(asked.envelope(answer));
                    } else {
                      caller.fail(Futures.unwrap(failure));
                    }
                  });
    }
  }

  /** A transaction waits in the logs of its shards, as any write does. */
  @Override
  public boolean takesLong(RequestKind kind) {
    return kind.takesLong() && kind != RequestKind.TRANSACT;
  }

  @Override
  public Pages scan(RequestContext context, Request.Scan scan) {
    RoutingContext asked = RoutingContext.of(context, shards.map());
    return UnknownKeyspaces.concerns(asked, scan)
        ? new DeferredScan(
            unknown.find(asked, scan),
            () -> scan(context, scan),
            asked.envelope(Answer.of(EmptyKeyspace.answer(scan))))
        : new MergedPages(shards, asked, scan, executor);
  }

  private CompletableFuture<Answer> answer(RoutingContext asked, Request request) {
    if (request instanceof Request.Watch watch) {
      return watches.watch(asked, watch);
    }
    if (request instanceof Request.Transact transact) {
      Request missing = UnknownKeyspaces.missing(asked, transact);
      return missing == null
          ? answerKnown(asked, request)
          : unknown
              .find(asked, missing)
              .thenCompose(
                  found ->
                      found
                          ? answer(asked.by(shards.map()), request)
                          : answerKnown(asked, request));
    }
    return UnknownKeyspaces.concerns(asked, request)
        ? unknown
            .find(asked, request)
            .thenCompose(
                found ->
                    found
                        ? answer(asked.by(shards.map()), request)
                        : CompletableFuture.completedFuture(
                            Answer.of(EmptyKeyspace.answer(request))))
        : answerKnown(asked, request);
  }

  private CompletableFuture<Answer> answerKnown(RoutingContext asked, Request request) {
    if (request instanceof Request.Transact transact) {
      // A client that is told UNSUPPORTED falls back to counted fencing tokens, which are smaller.
      // A stale copy of the catalog must not cause that.
      return transact.needsLeases() && !shards.hasLevel(FeatureLevel.IDENTITIES)
          ? barrier
              .pass(asked.deadlineNanos())
              .thenCompose(current -> transactions.transact(asked, transact))
          : transactions.transact(asked, transact);
    } else if (request instanceof Request.Get || request instanceof Request.GetExpiry) {
      return keys.read(asked, request);
    } else if (request instanceof Request.Put
        || request instanceof Request.Update
        || request instanceof Request.Delete
        || request instanceof Request.Batch) {
      return keys.write(asked, request);
    } else if (request instanceof Request.Many many) {
      return many(asked, many);
    } else if (request instanceof Request.GetAll all) {
      return wide.getAll(asked, all);
    } else if (request instanceof Request.Count count) {
      return wide.count(asked, count);
    } else if (request instanceof Request.DeleteRange delete) {
      return wide.deleteRange(asked, delete);
    } else if (request instanceof Request.OpenSession open) {
      return sessions.open(asked, open);
    }
    return ofCatalog(asked, request);
  }

  private CompletableFuture<Answer> ofCatalog(RoutingContext asked, Request request) {
    if (request instanceof Request.CreatePool create) {
      return catalog.createPool(asked, create);
    } else if (request instanceof Request.CreateKeyspace create) {
      return catalog.create(asked, create);
    } else if (request instanceof Request.DropKeyspace drop) {
      return catalog.drop(asked, drop);
    } else if (request instanceof Request.ChangeNode change) {
      return catalog.changeNode(asked, change);
    } else if (request instanceof Request.FinishUpgrade) {
      return catalog.finishUpgrade(asked);
    } else if (request instanceof Request.GetShardMap get) {
      return CompletableFuture.completedFuture(Answer.of(catalog.map(asked, get)));
    } else if (request instanceof Request.ListKeyspaces) {
      return CompletableFuture.completedFuture(Answer.of(CatalogVerbs.keyspaces(asked)));
    }
    throw new IllegalStateException(request + " is not answered here");
  }

  /** All at once; each has a result of its own, and each write its own place in the session. */
  private CompletableFuture<Answer> many(RoutingContext asked, Request.Many many) {
    boolean inSession = asked.context().session() != RequestContext.NO_SESSION;
    long sequence = asked.context().sequence();
    List<CompletableFuture<Answer>> parts = new ArrayList<>(many.requests().size());
    for (Request part : many.requests()) {
      parts.add(part(inSession && part.isWrite() ? asked.withSequence(sequence++) : asked, part));
    }
    return AnswerCollector.reads(parts, ClusterRequests::together);
  }

  private CompletableFuture<Answer> part(RoutingContext asked, Request request) {
    try {
      return answer(asked, request).exceptionally(failure -> failed(Futures.unwrap(failure)));
    } catch (KvException e) {
      return CompletableFuture.completedFuture(failed(e));
    }
  }

  private static Answer failed(Throwable failure) {
    if (failure instanceof KvException known) {
      return Answer.of(Response.Failed.of(known));
    }
    throw new IllegalStateException("a part of several requests has failed", failure);
  }

  private static Answer together(List<Answer> answers) {
    AnswerBudget budget = new AnswerBudget();
    List<Response> responses = new ArrayList<>(answers.size());
    ReadToken seen = AnswerCollector.seen(answers);
    for (Answer answer : answers) {
      responses.add(budget.take(answer.response()));
    }
    return new Answer(new Response.Many(responses), seen);
  }
}
