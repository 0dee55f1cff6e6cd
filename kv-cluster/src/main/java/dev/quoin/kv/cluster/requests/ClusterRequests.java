package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.KvException;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.RoutingContext;
import dev.quoin.kv.cluster.catalog.Levels;
import dev.quoin.kv.cluster.transaction.TransactionCoordinator;
import dev.quoin.kv.cluster.transaction.TransactionPlan;
import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.core.RequestService.Caller;
import dev.quoin.kv.core.RequestService.Pages;
import dev.quoin.kv.core.operation.CompoundQuery;
import dev.quoin.kv.core.operation.Evictor;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.ReadOnlyTransaction;
import dev.quoin.kv.core.operation.TransactOperation;
import dev.quoin.kv.internal.call.BusyKeys;
import dev.quoin.kv.internal.concurrent.Burst;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Routes requests to the shards of a cluster and executes them. Thread-safe; never blocks. */
public final class ClusterRequests implements RequestService {
  private final Cluster cluster;
  private final Supplier<Map<String, String>> facts;
  private final Executor executor;
  private final Shards shards;
  private final Cutovers cutovers;
  private final Drops drops;
  private final SplitLeases leases;
  private final MultiShardOperations multiShard;
  private final AtomicReads atomicReads;
  private final RangeDeletions rangeDeletions;
  private final CatalogOperations catalog;
  private final SessionRegistration sessions;
  private final TransactionCoordinator transactions;
  private final ClusterWatches watches;
  private final UnknownKeyspaces unknown;
  private final KeyWrites writes;
  private final ClusterSnapshots snapshots;
  private final BusyKeys busyKeys = new BusyKeys();

  /** The limits of new keyspaces, and the count at which writes stop creating them. */
  public record NewKeyspaces(SizeLimits limits, int maxCount) {}

  /**
   * Creates the service for one node.
   *
   * @param facts supplies the response to {@code Describe}
   * @param clock the clock that request deadlines refer to
   * @param scheduler runs timers
   * @param executor merges the pages of scans
   * @param heap limits the responses that are gathered from shards
   */
  public ClusterRequests(
      Cluster cluster,
      NewKeyspaces keyspaces,
      Supplier<Map<String, String>> facts,
      Clock clock,
      Scheduler scheduler,
      Executor executor,
      HeapShare heap) {
    this.cluster = cluster;
    this.facts = facts;
    this.executor = executor;
    this.shards = new Shards(cluster, heap);
    this.cutovers = shards.cutovers();
    this.drops = new Drops(cluster, clock);
    this.leases = new SplitLeases(cluster, cutovers);
    this.multiShard = new MultiShardOperations(shards);
    this.atomicReads = new AtomicReads(shards, multiShard, this::commit);
    this.catalog =
        new CatalogOperations(
            cluster, new SafetyChecks(cluster, clock, scheduler), keyspaces.limits());
    this.sessions = new SessionRegistration(shards, scheduler);
    this.rangeDeletions = new RangeDeletions(shards, clock, scheduler);
    this.transactions = new TransactionCoordinator(cluster, clock);
    this.unknown = new UnknownKeyspaces(cluster, catalog, keyspaces.maxCount());
    this.writes = new KeyWrites(shards, unknown);
    this.snapshots = new ClusterSnapshots(cluster, shards, unknown, clock, executor);
    this.watches = new ClusterWatches(shards, unknown, cluster, clock, scheduler);
  }

  @Override
  public void execute(RequestContext context, Request request, Caller caller) {
    RequestType type = request.type();
    if (request instanceof Request.Describe describe) {
      caller.answer(
          new Response.Described(
              facts.get(), describe.withStatus() ? cluster.memberStatus() : null));
    } else if (type == RequestType.LIST_REPLICAS) {
      caller.answer(new Response.Replicas(cluster.replicas()));
    } else {
      RoutingContext routing = RoutingContext.of(context, shards.map());
      HeapLimits.PROCESS.check(request, cluster.catalog());
      boolean isSerial =
          (type == RequestType.GET_ALL || type == RequestType.MANY) && caller.expectsSerialOrder();
      start(isSerial ? routing.asSerial() : routing, request, new Reply(routing, caller));
    }
  }

  /** Passes the outcome of a whole request to its caller. */
  private record Reply(RoutingContext routing, Caller caller) implements Receiver {
    @Override
    public void answer(Answer answer) {
      caller.answer(routing.envelope(answer));
    }

    @Override
    public void fail(Throwable failure) {
      caller.fail(failure);
    }
  }

  /**
   * Starts a request, or a part of a {@link Request.Many}, if the cluster has its features. Only
   * the current catalog can deny that, because a client remembers the answer. The same holds for
   * sizes, since this node may have missed a raise of the limits.
   */
  private void start(RoutingContext routing, Request request, Receiver receiver) {
    if (request instanceof Request.Many many) {
      Burst.run(() -> many(routing, many, receiver));
      return;
    }
    Feature missing = isCheckedAtStart(request.type()) ? shards.missingFeature(request) : null;
    if (missing == null && !isOversized(routing, request)) {
      dispatch(routing, request, receiver);
    } else {
      receiver.after(
          cluster.catchUp(routing.deadlineNanos()),
          current -> {
            shards.checkFeatures(request);
            dispatchCurrent(routing.withMap(shards.map()), request, receiver);
          });
    }
  }

  private boolean isOversized(RoutingContext routing, Request request) {
    return RaisableLimits.areExceeded(routing.map(), request) || needsShortBounds(request);
  }

  private boolean needsShortBounds(Request request) {
    return cluster.catalog().featureLevel() < Levels.LONG_KEYS && ShortBounds.wouldChange(request);
  }

  /** Continues a request once the catalog is current. */
  private void dispatchCurrent(RoutingContext routing, Request request, Receiver receiver) {
    if (!needsShortBounds(request)) {
      dispatch(routing, request, receiver);
    } else if (request instanceof Request.Watch) {
      // A poll can outlast the upgrade, and must then not skip the changes of long keys.
      receiver.after(
          answerAcrossSplits(routing, ShortBounds.of(request))
              .thenCompose(
                  answer -> cluster.catchUp(routing.deadlineNanos()).thenApply(current -> answer)),
          answer -> {
            if (needsShortBounds(request)) {
              receiver.answer(answer);
            } else {
              dispatch(routing.withMap(shards.map()), request, receiver);
            }
          });
    } else {
      dispatch(routing, ShortBounds.of(request), receiver);
    }
  }

  /** Starts a request again if a shard has rejected its keyspace as dropped. */
  private record Rerouting(
      ClusterRequests requests, RoutingContext routing, Request request, Receiver receiver)
      implements Receiver {
    @Override
    public void answer(Answer answer) {
      receiver.answer(answer);
    }

    @Override
    public void fail(Throwable failure) {
      boolean namesKeyspaces =
          request.type().accessesEntries() || request instanceof Request.OpenSnapshot;
      if (namesKeyspaces && Drops.mayBeOfDrop(failure)) {
        receiver.after(
            requests.drops.reroute(routing, failure),
            now -> requests.start(now, request, receiver));
      } else {
        receiver.fail(failure);
      }
    }
  }

  /** The other requests need no feature, or check it where they are executed. */
  private static boolean isCheckedAtStart(RequestType type) {
    return switch (type) {
      case GET, GET_ALL, GET_EXPIRY, LOAD, SCAN, COUNT, WATCH, READ_SNAPSHOT -> true;
      case PUT, UPDATE, DELETE, DELETE_RANGE, BATCH, WRITE_ALL, MANY, TRANSACT -> true;
      case CREATE_KEYSPACE, DROP_KEYSPACE -> true;
      case LIST_KEYSPACES, GET_KEYSPACE, GET_CAPACITY, SET_CAPACITY, RAISE_LIMITS -> false;
      case OPEN_SESSION, OPEN_SNAPSHOT, CLOSE_SNAPSHOT, REVALIDATE, EXPORT -> false;
      case PING, DESCRIBE, GET_SHARD_MAP, LIST_REPLICAS, GET_OVERVIEW -> false;
      case CREATE_POOL, CHANGE_NODE, FINISH_UPGRADE, ADMINISTER -> false;
    };
  }

  private void dispatch(RoutingContext routing, Request request, Receiver caller) {
    Receiver receiver = new Rerouting(this, routing, request, caller);
    if (request instanceof Request.Transact || request instanceof Request.Batch) {
      dispatchOnce(
          routing,
          request,
          new Exchanges(
              shards, routing, request, receiver, again -> dispatchOnce(again, request, receiver)));
    } else {
      dispatchOnce(routing, request, receiver);
    }
  }

  private void dispatchOnce(RoutingContext routing, Request request, Receiver receiver) {
    try {
      switch (request.type()) {
        case PUT, UPDATE, DELETE, BATCH, WRITE_ALL -> writes.start(routing, request, receiver);
        default ->
            receiver.await(
                cutovers.isBehind(routing, request)
                    ? cluster
                        .catchUp(routing.deadlineNanos())
                        .thenCompose(
                            current -> answerAcrossSplits(routing.withMap(shards.map()), request))
                    : answerAcrossSplits(routing, request));
      }
    } catch (KvException e) {
      receiver.fail(e);
    }
  }

  private CompletableFuture<Answer> answerAcrossSplits(RoutingContext routing, Request request) {
    return cutovers.across(routing, now -> answer(now, request));
  }

  /**
   * Transactions, scans and snapshots hold no thread here: like any request, they wait for their
   * shards.
   */
  @Override
  public boolean takesLong(RequestType type) {
    return switch (type) {
      case TRANSACT, SCAN, OPEN_SNAPSHOT, READ_SNAPSHOT, CLOSE_SNAPSHOT -> false;
      default -> type.takesLong();
    };
  }

  @Override
  public Pages scan(RequestContext context, Request.Scan scan) {
    RoutingContext routing = RoutingContext.of(context, shards.map());
    return cutovers.isBehind(routing, scan) || needsShortBounds(scan)
        ? new DeferredScan(
            cluster.catchUp(routing.deadlineNanos()).thenApply(current -> true),
            () ->
                pages(
                    routing.withMap(shards.map()),
                    needsShortBounds(scan) ? ShortBounds.of(scan) : scan),
            unknown.absent(scan).response())
        : pages(routing, scan);
  }

  private Pages pages(RoutingContext routing, Request.Scan scan) {
    Answer moved = cutovers.redirect(routing, scan);
    if (moved != null) {
      return new DeferredScan(
          CompletableFuture.completedFuture(false), () -> pages(routing, scan), moved.response());
    }
    return UnknownKeyspaces.isUnknown(routing, scan)
        ? new DeferredScan(
            unknown.find(routing, scan),
            () -> pages(routing.withMap(shards.map()), scan),
            routing.envelope(unknown.absent(scan)))
        : new ReroutedScan(
            new MergedPages(shards, routing, scan, executor),
            failure -> drops.reroute(routing, failure).thenApply(now -> pages(now, scan)));
  }

  private CompletableFuture<Answer> answer(RoutingContext routing, Request request) {
    Answer moved = cutovers.redirect(routing, request);
    if (moved != null) {
      return CompletableFuture.completedFuture(moved);
    }
    RequestType type = request.type();
    // Watches and transactions look up unknown keyspaces themselves.
    if (type != RequestType.WATCH
        && type != RequestType.TRANSACT
        && UnknownKeyspaces.isUnknown(routing, request)) {
      return unknown
          .find(routing, request)
          .thenCompose(found ->
              found
                  ? answer(routing.withMap(shards.map()), request)
                  : completed(unknown.absent(request)));
    }
    return switch (request) {
      case Request.Revalidate revalidate -> watches.revalidate(routing, revalidate);
      case Request.Get _, Request.GetExpiry _, Request.Load _ -> readKey(routing, request);
      case Request.Transact transaction -> transact(routing, transaction);
      case Request.Watch watch -> watches.watch(routing, watch);
      case Request.GetAll getAll ->
          routing.isSerial()
              ? atomicReads.getAll(routing, getAll)
              : multiShard.getAll(routing, getAll);
      case Request.Count count -> multiShard.count(routing, count);
      case Request.DeleteRange deletion -> rangeDeletions.step(routing, deletion);
      case Request.OpenSession open -> sessions.open(routing, open);
      case Request.CreatePool create -> {
        shards.checkFeatures(request);
        yield catalog.createPool(routing, create);
      }
      case Request.CreateKeyspace create -> catalog.create(routing, create);
      case Request.DropKeyspace drop -> drops.drop(routing, drop);
      case Request.ChangeNode change -> catalog.changeNode(routing, change);
      case Request.FinishUpgrade _ -> catalog.finishUpgrade(routing);
      case Request.Administer administration -> administer(routing, administration);
      case Request.GetKeyspace get ->
          cluster
              .catchUp(routing.deadlineNanos())
              .thenApply(current -> {
                shards.checkFeatures(request);
                return catalog.definition(get);
              });
      case Request.GetCapacity get ->
          cluster.catchUp(routing.deadlineNanos()).thenApply(current -> catalog.capacity(get));
      case Request.SetCapacity set ->
          cluster
              .catchUp(routing.deadlineNanos())
              .thenCompose(current -> setCapacity(routing, set));
      case Request.RaiseLimits raise ->
          cluster
              .catchUp(routing.deadlineNanos())
              .thenCompose(current -> {
                shards.checkFeatures(raise);
                return catalog.raiseLimits(
                    routing, raise, () -> unknown.create(routing, raise.name()));
              });
      case Request.OpenSnapshot open -> snapshots.open(routing, open);
      case Request.ReadSnapshot read -> snapshots.read(routing, read);
      case Request.CloseSnapshot close -> completed(snapshots.close(routing, close));
      case Request.GetShardMap get -> completed(catalog.map(routing, get));
      case Request.ListKeyspaces list ->
          list.mayLag()
              ? completed(catalog.keyspaces())
              : cluster.catchUp(routing.deadlineNanos()).thenApply(current -> catalog.keyspaces());
      case Request.Put _,
          Request.Update _,
          Request.Delete _,
          Request.Batch _,
          Request.WriteAll _,
          Request.Many _,
          Request.Ping _,
          Request.Describe _,
          Request.ListReplicas _,
          Request.Scan _,
          Request.GetOverview _,
          Request.Export _ ->
          throw new IllegalStateException(type.label() + " must be handled before this point");
    };
  }

  /**
   * Decides on the current catalog, because the operator may have just changed it through another
   * node.
   */
  private CompletableFuture<Answer> administer(RoutingContext routing, Request.Administer command) {
    return cluster
        .catchUp(routing.deadlineNanos())
        .thenCompose(current -> {
          shards.checkFeatures(command);
          return catalog.administer(routing, command);
        });
  }

  private CompletableFuture<Answer> setCapacity(RoutingContext routing, Request.SetCapacity set) {
    Evictor.check(set.name(), set.capacity());
    KeyspaceRoute keyspace = cluster.catalog().keyspaces().get(set.name());
    if (set.capacity().isUnlimited()
        && (keyspace == null || !cluster.catalog().capacities().containsKey(keyspace.number()))) {
      return completed(Answer.DONE);
    }
    shards.checkFeatures(set);
    if (keyspace == null) {
      return unknown
          .create(routing, set.name())
          .thenCompose(created -> catalog.setCapacity(routing, set));
    }
    shards.checkOrdered(keyspace, "capacities");
    return catalog.setCapacity(routing, set);
  }

  private CompletableFuture<Answer> readKey(RoutingContext routing, Request read) {
    KeyspaceRoute keyspace = routing.keyspace(String.valueOf(read.keyspace()));
    Query query = Query.of(keyspace, read);

    if (query instanceof Query.Load) {
      shards.checkOrdered(keyspace, "near caches");
    }
    return shards.readOne(
        routing,
        routing.map().shard(keyspace, Objects.requireNonNull(read.key())),
        query,
        shards.consistency(keyspace, read.consistency()));
  }

  private static CompletableFuture<Answer> completed(Answer answer) {
    return CompletableFuture.completedFuture(answer);
  }

  private CompletableFuture<Answer> transact(RoutingContext routing, Request.Transact transact) {
    Request missing = UnknownKeyspaces.missing(routing, transact);
    return missing == null
        ? commit(routing, transact)
        : unknown
            .find(routing, missing)
            .thenCompose(found ->
                found
                    ? transact(routing.withMap(shards.map()), transact)
                    : commit(routing, transact));
  }

  private CompletableFuture<Answer> commit(RoutingContext routing, Request.Transact request) {
    Request.Transact transact =
        request.editsLease()
            ? new LeaseMargin(cluster.time().maxSpreadMillis()).addTo(request)
            : request;

    TransactionPlan.keyspaces(transact)
        .forEach(name -> shards.checkOrdered(routing.keyspace(name), "transactions"));
    if (!cluster.catalog().quotas().isEmpty()) {
      for (Request part : transact.parts()) {
        KeyspaceRoute keyspace = routing.keyspace(String.valueOf(part.keyspace()));
        shards.checkQuota(routing, keyspace, part, Operation.step(keyspace, part));
      }
    }
    SortedSet<Long> groups = TransactionPlan.groups(routing, transact, cutovers.lineage().order());
    long last = groups.last();
    CompletableFuture<Answer> committed =
        groups.size() > 1
            ? transactions.commit(routing, transact, last)
            : commitInOneGroup(routing, transact, last);
    return transact.editsLease() && cutovers.lineage().hasCutoverAfter(0, null)
        ? committed.thenCompose(answer -> leases.renewRelatives(routing, transact, answer))
        : committed;
  }

  private CompletableFuture<Answer> commitInOneGroup(
      RoutingContext routing, Request.Transact transact, long group) {
    ShardMap.Shard shard = new ShardMap.Shard(group, List.of(), null);
    TransactOperation operation = TransactionPlan.ofOneGroup(routing, transact, group);
    if (!transact.isReadOnlyTransaction()) {
      return shards.writeOne(routing, shard, transact, operation);
    }
    return shards
        .readOne(routing, shard, new ReadOnlyTransaction(operation), Consistency.LINEARIZABLE)
        .thenCompose(answer -> {
          Response response = answer.response();
          if (response.equals(CompoundQuery.LOCKED)) {
            return shards.writeOne(routing, shard, transact, operation);
          }
          return CompletableFuture.completedFuture(
              response instanceof Response.Moved
                  ? answer
                  : new Answer(
                      ReadOnlyTransaction.resultOf(response).toResponse(transact), answer.seen()));
        });
  }

  /**
   * Executes all parts, concurrently unless the caller expects their order. Each write gets its own
   * session sequence number.
   */
  private void many(RoutingContext routing, Request.Many many, Receiver receiver) {
    List<Request> parts = many.requests();
    if (parts.isEmpty()) {
      receiver.answer(Answer.NO_PARTS);
      return;
    }
    boolean inSession = routing.context().session() != RequestContext.NO_SESSION;
    long sequence = routing.context().sequence();
    ManyAnswers answers = new ManyAnswers(parts.size(), cluster.workingMemory(), receiver);
    if (routing.isSerial() && OrderedParts.haveOrder(shards, routing, parts)) {
      OrderedParts.of(shards, this::start, routing, parts, answers, busyKeys).start();
      return;
    }
    for (int i = 0; i < parts.size(); i++) {
      Request part = parts.get(i);
      start(
          inSession && part.isWrite() ? routing.withSequence(sequence++) : routing,
          part,
          answers.part(i));
    }
  }
}
