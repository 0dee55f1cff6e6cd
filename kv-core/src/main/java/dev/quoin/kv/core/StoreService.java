package dev.quoin.kv.core;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.ScannedExpiries;
import dev.quoin.kv.core.session.Attempt;
import dev.quoin.kv.core.session.Receipt;
import dev.quoin.kv.core.session.SessionListener;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.core.session.SessionTable;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.Durability;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Executes {@link Request}s on an embedded store, as a standalone node does. Thread-safe.
 *
 * <p>The store may be used directly at the same time, and both see each other's writes. A write
 * that belongs to a session is executed once, however often it is retried; see {@link
 * SessionTable}. The first write to a keyspace creates it.
 */
public final class StoreService implements AutoCloseable {
  /** The maximum size of the keys and values in a page. Larger page sizes are reduced to this. */
  public static final int MAX_PAGE_BYTES = KeyspaceReader.MAX_PAGE_BYTES;

  private final EmbeddedStore store;
  private final SessionTable sessions;
  private final EmbeddedTransactions transactions;

  private final ConcurrentHashMap<String, KeyspaceAccess> accessByName = new ConcurrentHashMap<>();

  /** The operations on one keyspace. The caller must sync the writes of {@code unsynced}. */
  private record KeyspaceAccess(
      KeyspaceReads reads, KeyspaceWrites writes, KeyspaceWrites unsynced) {
    KeyspaceWrites writes(Commit.Wait wait) {
      return wait == Commit.Wait.HERE ? writes : unsynced;
    }
  }

  private StoreService(EmbeddedStore store, SessionTable sessions) {
    this.store = store;
    this.sessions = sessions;
    this.transactions = new EmbeddedTransactions(store);
  }

  /**
   * Opens a service on a store. The caller still owns the store, and closes it after the service.
   *
   * @throws KvException DAMAGED, FORMAT_TOO_NEW or IO_ERROR if the sessions cannot be read; CLOSED
   */
  public static StoreService open(EmbeddedKv kv, SessionOptions options, SessionListener listener) {
    EmbeddedStore store = kv.store();
    store.checkOpen();
    return new StoreService(
        store,
        SessionTable.open(
            store.engine, store.durability, store.options.platform(), options, listener));
  }

  /** Limits the number of keyspaces, also for direct users of the store. Existing ones are kept. */
  public void limitKeyspaces(int max) {
    store.directory.limit(max);
  }

  /** Returns whether a keyspace exists. */
  public boolean hasKeyspace(String name) {
    return store.directory.find(name) != null;
  }

  /** Returns the number of sessions. */
  public int sessions() {
    return sessions.count();
  }

  /** Returns the number of open snapshots. */
  public int snapshots() {
    return store.snapshots.size();
  }

  /**
   * Executes a request. Blocks. A failed condition is a response, not an exception. For a scan,
   * returns the first page; {@link #scan} returns all pages.
   *
   * @param context the request's context, with a deadline on the clock of the store's platform
   * @throws KvException as the methods of {@link dev.quoin.kv.Keyspace} do, and as {@link
   *     SessionTable#once} does for writes in a session; UNSUPPORTED if the request needs a cluster
   */
  public Response execute(RequestContext context, Request request) {
    store.checkOpen();
    RequestType type = RequestType.of(request);
    return switch (request) {
      case Request.Ping _ -> Response.Done.INSTANCE;
      case Request.Describe _ -> new Response.Described(facts());
      case Request.ListKeyspaces _ -> new Response.Names(List.copyOf(store.directory.names()));
      case Request.OpenSession open -> openSession(open, "");
      case Request.CreateKeyspace create -> create(create);
      case Request.DropKeyspace drop -> drop(drop);
      case Request.GetKeyspace get -> definition(get);
      case Request.GetCapacity get -> new Response.Bounded(store.evictions.capacity(get.name()));
      case Request.SetCapacity set -> setCapacity(set);
      case Request.Get get ->
          reads(request).found(get.key(), context.remainingNanos(store.clock.nanos()));
      case Request.Revalidate revalidate ->
          new EmbeddedWatches(store).revalidate(revalidate, deadline(context));
      case Request.GetAll _, Request.GetExpiry _, Request.Load _, Request.Scan _, Request.Count _ ->
          reads(request).execute(request, deadline(context));
      case Request.Put _,
          Request.Update _,
          Request.Delete _,
          Request.DeleteRange _,
          Request.Batch _,
          Request.WriteAll _,
          Request.Transact _ ->
          write(context, request);
      case Request.OpenSnapshot _, Request.ReadSnapshot _, Request.CloseSnapshot _ ->
          new EmbeddedSnapshots(store).execute(context, request);
      case Request.Many many -> many(context, many);
      case Request.GetShardMap _,
          Request.ListReplicas _,
          Request.CreatePool _,
          Request.ChangeNode _,
          Request.FinishUpgrade _,
          Request.Administer _ ->
          throw KvException.notApplied(
              ErrorCode.UNSUPPORTED,
              type.label() + " needs a cluster, but this is a standalone node");
      case Request.Watch _, Request.GetOverview _, Request.Export _ ->
          throw new IllegalArgumentException("execute does not handle " + type.label());
    };
  }

  /**
   * Registers a session.
   *
   * @param client identifies the client, so that its sessions cannot displace those of all other
   *     clients; empty if unknown
   */
  public Response openSession(Request.OpenSession open, String client) {
    store.checkOpen();
    sessions.register(open.session(), client);
    return Response.Done.INSTANCE;
  }

  private Response definition(Request.GetKeyspace get) {
    Arguments.checkKeyspace(get.name());
    KeyspaceTable found = store.directory.find(get.name());
    return Response.Defined.of(found == null ? null : found.route());
  }

  private Response create(Request.CreateKeyspace create) {
    Arguments.checkKeyspace(create.name());
    if (!create.pool().isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND,
          "cannot create keyspace %s in pool %s: a standalone node has no pools"
              .formatted(create.name(), create.pool()));
    }
    store.directory.create(create.name(), create.rule());
    return Response.Done.INSTANCE;
  }

  /** Drops a keyspace. As in a cluster, the default keyspace cannot be dropped. */
  private Response drop(Request.DropKeyspace drop) {
    if (drop.name().equals(Kv.DEFAULT_KEYSPACE)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "cannot drop keyspace %s: it is the default keyspace".formatted(drop.name()));
    }
    if (!store.directory.drop(drop.name(), drop.number())) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND, "keyspace " + drop.name() + " does not exist");
    }
    accessByName.remove(drop.name());
    return Response.Done.INSTANCE;
  }

  private Response setCapacity(Request.SetCapacity set) {
    store.evictions.setCapacity(set.name(), set.capacity());
    return Response.Done.INSTANCE;
  }

  /** Long-polls for changes. The future completes when there is a change or the wait is over. */
  public CompletableFuture<Response.Changes> watch(RequestContext context, Request.Watch request) {
    return new EmbeddedWatches(store)
        .ask(request.within(context.remainingNanos(store.clock.nanos())));
  }

  /**
   * Starts a scan.
   *
   * @throws KvException INVALID_ARGUMENT if the keyspace name is invalid
   */
  public PagedScan scan(RequestContext context, Request.Scan request) {
    dev.quoin.kv.Scan scan = request.scan();
    if (scan.pageBytes() > MAX_PAGE_BYTES) {
      scan = scan.pageBytes(MAX_PAGE_BYTES);
    }
    return new PagedScan(
        access(request.keyspace()).reads(),
        deadline(context),
        scan,
        request.pages(),
        ScannedExpiries.of(request));
  }

  private KeyspaceReads reads(Request request) {
    return access(String.valueOf(request.keyspace())).reads();
  }

  /** Returns the store's engine, durability, and numbers of keyspaces and sessions, by name. */
  public Map<String, String> facts() {
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put("engine", store.engine.name());
    facts.put("durability", store.durability.name().toLowerCase(Locale.ROOT));
    facts.put("keyspaces", Integer.toString(store.directory.names().size()));
    facts.put("sessions", Integer.toString(sessions.count()));
    return facts;
  }

  private Response write(RequestContext context, Request request) {
    Result result =
        context.session() == RequestContext.NO_SESSION || RequestType.isReadOnlyTransaction(request)
            ? applyWrite(context, request, null, Commit.Wait.HERE)
            : sessions.once(
                context, receipt -> applyWrite(context, request, receipt, Commit.Wait.HERE));

    return result.toResponse(request);
  }

  /** Executes a write unsynced. The response is valid only once {@code sync} has succeeded. */
  private Response write(RequestContext context, Request request, int part, SharedSync sync) {
    Attempt attempt =
        context.session() == RequestContext.NO_SESSION
            ? Attempt.of(applyWrite(context, request, null, Commit.Wait.IN_CALLER))
            : attempt(
                context,
                receipt -> applyWrite(context, request, receipt, Commit.Wait.IN_CALLER),
                sync);
    sync.add(part, attempt);
    return attempt.result().toResponse(request);
  }

  private Attempt attempt(
      RequestContext context, Function<Receipt, Result> write, SharedSync sync) {
    Receipt first = sessions.tryBegin(context, store.clock.nanos());
    if (first != null) {
      return sessions.finish(first, write);
    }
    // A retry waits for its first attempt, which may in turn be waiting for this sync.
    sync.end();
    return sessions.attempt(context, write);
  }

  private Result applyWrite(
      RequestContext context, Request request, @Nullable Receipt receipt, Commit.Wait wait) {
    if (RequestType.of(request) == RequestType.TRANSACT) {
      return transactions.execute((Request.Transact) request, receipt, wait, deadline(context));
    }
    return access(String.valueOf(request.keyspace()))
        .writes(wait)
        .execute(request, receipt, deadline(context));
  }

  private Response many(RequestContext context, Request.Many many) {
    return new Response.Many(executeAll(contexts(context, many), many.requests()));
  }

  private static List<RequestContext> contexts(RequestContext context, Request.Many many) {
    List<RequestContext> contexts = new ArrayList<>(many.requests().size());
    long sequence = context.sequence();
    for (Request part : many.requests()) {
      boolean isNumbered = part.isWrite() && context.session() != RequestContext.NO_SESSION;
      contexts.add(
          isNumbered
              ? context.withSession(context.session(), sequence++, context.acknowledged())
              : context);
    }
    return contexts;
  }

  /** Returns whether a request is a short write that needs a sync, and may use {@link #begin}. */
  @Internal
  public boolean canBegin(Request request) {
    return store.syncs.canDefer()
        && request.isWrite()
        && switch (RequestType.of(request)) {
          case PUT, UPDATE, DELETE, BATCH, WRITE_ALL, MANY -> true;
          case TRANSACT ->
              RequestType.isSmallTransaction(request)
                  && !RequestType.isReadOnlyTransaction(request);
          default -> false;
        };
  }

  /**
   * Executes a write for which {@link #canBegin} holds, or the parts of a {@link Request.Many},
   * without waiting for the disk.
   */
  @Internal
  public PendingWrites begin(RequestContext context, Request request) {
    return request instanceof Request.Many many
        ? beginAll(contexts(context, many), many.requests())
        : beginAll(List.of(context), List.of(request));
  }

  /**
   * Executes single-key requests in order, each with the context at the same index. Consecutive
   * writes reach the engine as one batch, and all writes share one sync. Blocks.
   *
   * @return one response per request, which is {@link Response.Failed} for a request that failed
   */
  public List<Response> executeAll(List<RequestContext> contexts, List<Request> requests) {
    PendingWrites pending = beginAll(contexts, requests);
    pending.sync();
    return pending.responses();
  }

  /**
   * Like {@link #executeAll}, but leaves the wait for the disk to its result, as {@link #begin}
   * does.
   */
  @Internal
  public PendingWrites beginAll(List<RequestContext> contexts, List<Request> requests) {
    store.checkOpen();
    List<Response> responses = new ArrayList<>(requests.size());
    SharedSync sync =
        store.durability == Durability.SYNC ? new SharedSync(store.syncs, responses) : null;
    try (ResponseBudget budget = new ResponseBudget(EmbeddedStore.WORKING_MEMORY)) {
      while (responses.size() < requests.size()) {
        int next = responses.size();
        WriteGroup group = newGroup(requests, next);
        if (group != null) {
          write(group, contexts, requests, sync, responses);
        }
        if (responses.size() == next) {
          responses.add(budget.take(part(contexts.get(next), requests.get(next), next, sync)));
        }
      }
      return new PendingWrites(responses, sync);
    } catch (RuntimeException | Error e) {
      if (sync != null) {
        sync.end();
      }
      throw e;
    }
  }

  /** Returns an empty group for the writes from {@code first} on, or null to run one alone. */
  private @Nullable WriteGroup newGroup(List<Request> requests, int first) {
    if (first + 1 == requests.size()
        || !requests.get(first).isWrite()
        || !requests.get(first + 1).isWrite()) {
      return null;
    }
    // The first write to a new keyspace runs alone, because it may create the keyspace.
    KeyspaceTable keyspace = store.directory.find(String.valueOf(requests.get(first).keyspace()));
    if (keyspace == null) {
      return null;
    }

    return new WriteGroup(store, sessions, keyspace, access(keyspace.route().name()).unsynced());
  }

  /** Executes as many of the unanswered requests as the group accepts, which may be none. */
  private void write(
      WriteGroup group,
      List<RequestContext> contexts,
      List<Request> requests,
      @Nullable SharedSync sync,
      List<Response> responses) {
    try {
      long now = store.clock.nanos();
      int end = responses.size();
      while (end < requests.size() && group.add(contexts.get(end), requests.get(end), now)) {
        end++;
      }
      if (end > responses.size()) {
        group.write();
      }
      while (responses.size() < end) {
        int index = responses.size();
        responses.add(finishNext(group, requests.get(index), index, sync));
      }
    } catch (RuntimeException | Error e) {
      group.abandon(e);
      throw e;
    }
  }

  private static Response finishNext(
      WriteGroup group, Request request, int index, @Nullable SharedSync sync) {
    try {
      Attempt attempt = group.finishNext();
      if (sync == null) {
        attempt.confirm();
      } else {
        sync.add(index, attempt);
      }
      return attempt.result().toResponse(request);
    } catch (KvException e) {
      return refusal(request, e, sync);
    }
  }

  private Response part(
      RequestContext context, Request part, int index, @Nullable SharedSync sync) {
    try {
      deadline(context).check(Outcome.NOT_APPLIED);
      return part.isWrite() && sync != null
          ? write(context, part, index, sync)
          : execute(context, part);
    } catch (KvException e) {
      return refusal(part, e, sync);
    }
  }

  private static Response refusal(Request request, KvException why, @Nullable SharedSync sync) {
    if (sync != null && request.isWrite()) {
      sync.addRefusal();
    }
    return Response.Failed.of(why);
  }

  /** Returns a keyspace's operations. Caches only existing keyspaces, to bound memory use. */
  private KeyspaceAccess access(String keyspace) {
    KeyspaceAccess found = accessByName.get(keyspace);
    if (found == null) {
      Arguments.checkKeyspace(keyspace);
      found =
          new KeyspaceAccess(
              new KeyspaceReads(store, keyspace),
              new KeyspaceWrites(store, keyspace, Commit.Wait.HERE),
              new KeyspaceWrites(store, keyspace, Commit.Wait.IN_CALLER));
      if (store.directory.find(keyspace) != null) {
        accessByName.put(keyspace, found);
      }
    }
    return found;
  }

  private Deadline deadline(RequestContext context) {
    return new Deadline(store.clock, context.deadlineNanos());
  }

  /** Stops the background expiry of sessions. The store stays open. Idempotent. */
  @Override
  public void close() {
    sessions.close();
  }
}
