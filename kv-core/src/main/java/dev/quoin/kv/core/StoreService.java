package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.api.internal.DurableCalls.Ends;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.ScannedExpiries;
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
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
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

  final EmbeddedStore store;
  final SessionTable sessions;

  private StoreService(EmbeddedStore store, SessionTable sessions) {
    this.store = store;
    this.sessions = sessions;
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
    RequestType type = request.type();
    return switch (request) {
      case Request.Ping _ -> Response.Done.INSTANCE;
      case Request.Describe _ -> new Response.Described(facts());
      case Request.OpenSession open -> openSession(open, "");
      case Request.CreateKeyspace create -> create(create);
      case Request.DropKeyspace drop -> drop(drop);
      case Request.ListKeyspaces _,
          Request.GetKeyspace _,
          Request.GetCapacity _,
          Request.SetCapacity _,
          Request.RaiseLimits _ ->
          store.local.manage(request);
      case Request.Get get ->
          store.reads.found(get.keyspace(), get.key(), context.remainingNanos(store.clock.nanos()));
      case Request.Revalidate revalidate ->
          new EmbeddedWatches(store).revalidate(revalidate, deadline(context));
      case Request.GetAll _, Request.GetExpiry _, Request.Load _, Request.Scan _, Request.Count _ ->
          store.reads.execute(request, deadline(context));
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
    var _ = store.directory.findChecked(request.keyspace());
    return new PagedScan(
        store.reads,
        request.keyspace(),
        deadline(context),
        scan,
        request.pages(),
        ScannedExpiries.of(request));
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
        isInSession(context, request)
            ? sessions.once(context, receipt -> apply(context, request, receipt, null))
            : apply(context, request, null, null);
    return result.toResponse(request);
  }

  static boolean isInSession(RequestContext context, Request write) {
    return context.session() != RequestContext.NO_SESSION && !write.isReadOnlyTransaction();
  }

  /** Commits a write in a group, or by itself if that is null. */
  Result apply(
      RequestContext context, Request write, @Nullable Receipt receipt, @Nullable SyncGroup group) {
    Deadline deadline = deadline(context);
    if (!(write instanceof Request.Transact transaction)) {
      return store.writes.execute(write, receipt, group, deadline);
    }
    return new EmbeddedTransactions(store, group).execute(transaction, receipt, deadline);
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

  /** Returns whether a request is a short write that needs a sync, and may use {@link #submit}. */
  @Internal
  public boolean canSubmit(Request request) {
    return store.syncs.canDefer()
        && request.isWrite()
        && switch (request.type()) {
          case PUT, UPDATE, DELETE, BATCH, WRITE_ALL, MANY -> true;
          case TRANSACT -> request.isSmallTransaction();
          default -> false;
        };
  }

  /**
   * Executes a write for which {@link #canSubmit} holds, and answers once it is durable, or at once
   * if the caller's transport waits for the sync itself. Does not wait for the disk.
   */
  @Internal
  public void submit(RequestContext context, Request request, RequestService.Caller caller) {
    if (request instanceof Request.Many many) {
      batch(contexts(context, many), many.requests())
          .submit(
              synced -> caller.holdUntil(synced, false),
              all -> caller.answer(new Response.Many(all)),
              caller::fail);
    } else {
      batch(List.of(context), List.of(request))
          .submit(
              synced -> caller.holdUntil(synced, false),
              all -> answer(caller, all.getFirst()),
              caller::fail);
    }
  }

  /**
   * Executes single-key writes as {@link #executeAll} does, and answers each. Waits for the disk
   * only if they cannot be {@linkplain #submit submitted}.
   */
  @Internal
  public void submitAll(List<? extends RequestService.Write> writes) {
    List<RequestContext> contexts = new ArrayList<>(writes.size());
    List<Request> requests = new ArrayList<>(writes.size());
    for (RequestService.Write write : writes) {
      contexts.add(write.context());
      requests.add(write.request());
    }
    Consumer<List<Response>> answerAll =
        responses -> {
          for (int i = 0; i < writes.size(); i++) {
            answer(writes.get(i), responses.get(i));
          }
        };
    if (store.syncs.canDefer()) {
      batch(contexts, requests)
          .submit(synced -> false, answerAll, e -> writes.forEach(write -> write.fail(e)));
    } else {
      answerAll.accept(executeAll(contexts, requests));
    }
  }

  private static void answer(RequestService.Caller caller, Response response) {
    if (response instanceof Response.Failed failed) {
      caller.fail(failed.toException());
    } else {
      caller.answer(response);
    }
  }

  /**
   * Executes a get on which a write may depend, and answers as {@link #submit} does. If the caller
   * then finds nothing to write, it has thus seen only what is durable.
   *
   * @param ends the state of the keys for which the answer waits, or null for any
   */
  @Internal
  public void submitRead(
      RequestContext context, Request read, @Nullable Ends ends, RequestService.Caller caller) {
    SyncGroup.submit(
        store,
        group -> {
          Response response = execute(context, read);
          store.writes.awaitEarlier(
              String.valueOf(read.keyspace()),
              keysThatEnd(read, response, ends),
              group,
              context.remainingNanos(store.clock.nanos()));
          return response;
        },
        new CallerAnswer(caller));
  }

  private static List<Bytes> keysThatEnd(Request read, Response response, @Nullable Ends ends) {
    List<Bytes> keys = read.keys();
    if (ends != null && response instanceof Response.Found found) {
      return ends.with(found.entry() != null) ? keys : List.of();
    } else if (ends != null && response instanceof Response.Entries found) {
      Set<Bytes> present = new HashSet<>();
      found.entries().forEach(entry -> present.add(entry.key()));
      return keys.stream().filter(key -> ends.with(present.contains(key))).toList();
    }
    return keys;
  }

  private record CallerAnswer(RequestService.Caller caller) implements SyncGroup.Answer<Response> {
    @Override
    public void succeeded(Response response) {
      caller.answer(response);
    }

    @Override
    public void failed(Throwable failure) {
      caller.fail(failure);
    }

    @Override
    public boolean holdUntil(CompletableFuture<?> synced) {
      return caller.holdUntil(synced, true);
    }
  }

  /**
   * Executes single-key requests in order, each with the context at the same index. Consecutive
   * writes reach the engine as one batch, and all writes share one sync. Blocks.
   *
   * @return one response per request, which is {@link Response.Failed} for a request that failed
   */
  public List<Response> executeAll(List<RequestContext> contexts, List<Request> requests) {
    return batch(contexts, requests).run();
  }

  private RequestBatch batch(List<RequestContext> contexts, List<Request> requests) {
    store.checkOpen();
    return new RequestBatch(this, contexts, requests);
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
