package dev.quoin.kv.server.cluster;

import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.cluster.Answer;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.consensus.cluster.RoutingContext;
import dev.quoin.kv.consensus.transaction.TransactionCoordinator;
import dev.quoin.kv.consensus.transaction.TransactionPlan;
import dev.quoin.kv.core.AnswerBudget;
import dev.quoin.kv.core.state.EmptyKeyspace;
import dev.quoin.kv.server.dispatch.RequestKind;
import dev.quoin.kv.server.dispatch.RequestService;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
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
  private final TransactionCoordinator transactions;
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
    this.transactions = new TransactionCoordinator(cluster, clock);
    this.barrier = new CatalogBarrier(cluster);
    this.unknown = new UnknownKeyspaces(cluster, catalog, barrier, keyspaces.most());
    this.watches = new ClusterWatches(shards, unknown, clock);
  }

  @Override
  public void execute(RequestContext context, Request request, Caller caller) {
    RequestType type = RequestType.of(request);
    if (type == RequestType.DESCRIBE) {
      caller.answer(new Response.Described(facts.get()));
    } else if (type == RequestType.LIST_REPLICAS) {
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
    RequestType type = RequestType.of(request);
    // Watches and transactions look up unknown keyspaces themselves.
    if (type != RequestType.WATCH
        && type != RequestType.TRANSACT
        && UnknownKeyspaces.concerns(asked, request)) {
      return unknown
          .find(asked, request)
          .thenCompose(
              found ->
                  found
                      ? answer(asked.withMap(shards.map()), request)
                      : completed(EmptyKeyspace.answer(request)));
    }
    return switch (type) {
      case GET, GET_EXPIRY -> keys.read(asked, request);
      case PUT, UPDATE, DELETE, BATCH -> keys.write(asked, request);
      case MANY -> many(asked, (Request.Many) request);
      case TRANSACT -> transact(asked, (Request.Transact) request);
      case WATCH -> watches.watch(asked, (Request.Watch) request);
      case GET_ALL -> wide.getAll(asked, (Request.GetAll) request);
      case COUNT -> wide.count(asked, (Request.Count) request);
      case DELETE_RANGE -> wide.deleteRange(asked, (Request.DeleteRange) request);
      case OPEN_SESSION -> sessions.open(asked, (Request.OpenSession) request);
      case CREATE_POOL -> catalog.createPool(asked, (Request.CreatePool) request);
      case CREATE_KEYSPACE -> catalog.create(asked, (Request.CreateKeyspace) request);
      case DROP_KEYSPACE -> catalog.drop(asked, (Request.DropKeyspace) request);
      case CHANGE_NODE -> catalog.changeNode(asked, (Request.ChangeNode) request);
      case FINISH_UPGRADE -> catalog.finishUpgrade(asked);
      case GET_SHARD_MAP -> completed(catalog.map(asked, (Request.GetShardMap) request));
      case LIST_KEYSPACES -> completed(CatalogVerbs.keyspaces(asked));
      case PING, DESCRIBE, LIST_REPLICAS, SCAN, GET_OVERVIEW, EXPORT ->
          throw new IllegalStateException(type.label() + " must be handled before this point");
    };
  }

  private static CompletableFuture<Answer> completed(Response response) {
    return CompletableFuture.completedFuture(Answer.of(response));
  }

  private CompletableFuture<Answer> transact(RoutingContext asked, Request.Transact transact) {
    Request missing = UnknownKeyspaces.missing(asked, transact);
    return missing == null
        ? commit(asked, transact)
        : unknown
            .find(asked, missing)
            .thenCompose(
                found ->
                    found
                        ? transact(asked.withMap(shards.map()), transact)
                        : commit(asked, transact));
  }

  private CompletableFuture<Answer> commit(RoutingContext asked, Request.Transact transact) {
    // A client that gets UNSUPPORTED falls back to counted fencing tokens, which are smaller. A
    // stale copy of the catalog must not cause that.
    return transact.needsLeases() && !shards.hasLevel(Feature.LEASES.level())
        ? barrier.pass(asked.deadlineNanos()).thenCompose(current -> route(asked, transact))
        : route(asked, transact);
  }

  private CompletableFuture<Answer> route(RoutingContext asked, Request.Transact transact) {
    shards.checkFeatures(transact);
    TransactionPlan.keyspaces(transact)
        .forEach(name -> shards.checkOrdered(asked.keyspace(name), "a transaction"));
    SortedSet<Long> groups = TransactionPlan.groups(asked, transact);
    long last = groups.last();
    return groups.size() > 1
        ? transactions.commit(asked, transact, last)
        : shards.writeOne(
            asked,
            new ShardMap.Shard(last, List.of(), null),
            transact,
            TransactionPlan.ofOneGroup(asked, transact, last));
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
