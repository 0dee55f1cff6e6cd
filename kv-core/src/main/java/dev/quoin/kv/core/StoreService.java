package dev.quoin.kv.core;

import dev.quoin.kv.Batch;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.session.Attempt;
import dev.quoin.kv.core.session.Receipt;
import dev.quoin.kv.core.session.SessionListener;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.core.session.SessionTable;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.Durability;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What carries requests out on an embedded store: how a store answers a network. Thread-safe.
 *
 * <p>The store may be used directly at the same time; each sees what the other wrote. A write of a
 * session is carried out once, however often it is sent: see {@link SessionTable}. A keyspace is
 * made by the first write to it, as embedded.
 */
public final class StoreService implements AutoCloseable {
  /** The most bytes of keys and values on one page, of a scan that asks for more. */
  public static final int MAX_PAGE_BYTES = KeyspaceReader.MAX_PAGE_BYTES;

  private final EmbeddedStore store;
  private final SessionTable sessions;
  private final EmbeddedTransactions transactions;
  private final ConcurrentHashMap<String, Verbs> known = new ConcurrentHashMap<>();

  /**
   * The verbs of a keyspace.
   *
   * @param writes with the durability of the store on return
   * @param unsynced the same, before the device has confirmed it
   */
  private record Verbs(KeyspaceReads reads, KeyspaceWrites writes, KeyspaceWrites unsynced) {
    KeyspaceWrites writes(Durability durability) {
      return durability == writes.durability() ? writes : unsynced;
    }
  }

  private StoreService(EmbeddedStore store, SessionTable sessions) {
    this.store = store;
    this.sessions = sessions;
    this.transactions = new EmbeddedTransactions(store);
  }

  /**
   * Makes the service of a store, which stays the caller's and is closed after it.
   *
   * @throws KvException DAMAGED, FORMAT_TOO_NEW, IO_ERROR if the sessions cannot be read; CLOSED
   */
  public static StoreService open(EmbeddedKv kv, SessionOptions options, SessionListener listener) {
    EmbeddedStore store = kv.store();
    store.checkOpen();
    return new StoreService(
        store,
        SessionTable.open(
            store.engine, store.durability, store.options.platform(), options, listener));
  }

  /** Makes no further keyspace from now on while there are so many, for whomever. */
  public void limitKeyspaces(int most) {
    store.directory.limit(most);
  }

  /** Returns how many sessions there are. */
  public int sessions() {
    return sessions.count();
  }

  /**
   * Carries a request out. Blocks. A condition that does not hold is an answer and no failure. Of a
   * scan this is the first page: {@link #scan} gives them all.
   *
   * @param context its deadline is on the clock of the store's platform
   * @throws KvException as the verbs of {@link dev.quoin.kv.Keyspace}, and as {@link
   *     SessionTable#once} for writes of a session; UNSUPPORTED for what only a cluster can do
   */
  public Response execute(RequestContext context, Request request) {
    store.checkOpen();
    RequestType type = RequestType.of(request);
    return switch (type) {
      case PING -> Response.Done.INSTANCE;
      case DESCRIBE -> new Response.Described(facts());
      case LIST_KEYSPACES -> new Response.Names(List.copyOf(store.directory.names()));
      case OPEN_SESSION -> openSession((Request.OpenSession) request, "");
      case CREATE_KEYSPACE -> create((Request.CreateKeyspace) request);
      case DROP_KEYSPACE -> drop((Request.DropKeyspace) request);
      case GET -> reads(request).found(((Request.Get) request).key());
      case GET_ALL, GET_EXPIRY, SCAN, COUNT -> reads(request).answer(request, deadline(context));
      case PUT, UPDATE, DELETE, DELETE_RANGE, BATCH, TRANSACT -> write(context, request);
      case MANY -> many(context, (Request.Many) request);
      case GET_SHARD_MAP, LIST_REPLICAS, CREATE_POOL, CHANGE_NODE, FINISH_UPGRADE ->
          throw KvException.notApplied(
              ErrorCode.UNSUPPORTED,
              type.label() + " needs a cluster, but this is a standalone node");
      case WATCH, GET_OVERVIEW, EXPORT ->
          throw new IllegalArgumentException("execute does not handle " + type.label());
    };
  }

  /**
   * Registers a session.
   *
   * @param client who asks, so that one client's sessions do not take the room of all others';
   *     empty if that is not known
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
          "keyspace %s, pool: %s (expected: none, as this node is a store of its own)"
              .formatted(create.name(), create.pool()));
    }
    store.directory.create(create.name(), create.rule());
    return Response.Done.INSTANCE;
  }

  /** The default keyspace stays, as in a cluster. */
  private Response drop(Request.DropKeyspace drop) {
    if (drop.name().equals(Kv.DEFAULT_KEYSPACE)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "keyspace: %s (expected: another one than the first)".formatted(drop.name()));
    }
    store.directory.drop(drop.name());
    known.remove(drop.name());
    return Response.Done.INSTANCE;
  }

  /** Answers what has changed, as soon as something has or the time to wait for that is up. */
  public CompletableFuture<Response.Changes> watch(RequestContext context, Request.Watch request) {
    return new EmbeddedWatches(store)
        .ask(request.within(context.remainingNanos(store.clock.nanos())));
  }

  /**
   * Begins a scan.
   *
   * @throws KvException INVALID_ARGUMENT if no keyspace can have the name
   */
  public PagedScan scan(RequestContext context, Request.Scan request) {
    dev.quoin.kv.Scan scan = request.scan();
    if (scan.pageBytes() > MAX_PAGE_BYTES) {
      scan = scan.pageBytes(MAX_PAGE_BYTES);
    }
    return new PagedScan(
        verbs(request.keyspace()).reads(), deadline(context), scan, request.pages());
  }

  private KeyspaceReads reads(Request request) {
    return verbs(String.valueOf(request.keyspace())).reads();
  }

  /** Returns what the store says of itself. */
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
        context.session() == RequestContext.NO_SESSION
            ? carryOut(context, request, null, store.durability)
            : sessions.once(
                context, receipt -> carryOut(context, request, receipt, store.durability));
    return result.toResponse(request);
  }

  /** Carries a write out, whose answer holds once the sync that it shares has ended. */
  private Response write(RequestContext context, Request request, int part, SharedSync sync) {
    Attempt attempt =
        context.session() == RequestContext.NO_SESSION
            ? Attempt.of(carryOut(context, request, null, Durability.BUFFERED))
            : sessions.attempt(
                context, receipt -> carryOut(context, request, receipt, Durability.BUFFERED));
    sync.add(part, attempt);
    return attempt.result().toResponse(request);
  }

  private Result carryOut(
      RequestContext context, Request request, @Nullable Receipt receipt, Durability durability) {
    if (RequestType.of(request) == RequestType.TRANSACT) {
      return transactions.execute(
          (Request.Transact) request, receipt, durability, deadline(context));
    }
    return verbs(String.valueOf(request.keyspace()))
        .writes(durability)
        .execute(request, receipt, deadline(context));
  }

  private Response many(RequestContext context, Request.Many many) {
    List<Response> responses = new ArrayList<>(many.requests().size());
    SharedSync sync = store.durability == Durability.SYNC ? new SharedSync(store.engine) : null;
    try {
      carryOut(context, many.requests(), sync, responses);
    } finally {
      if (sync != null) {
        sync.end(responses);
      }
    }
    return new Response.Many(responses);
  }

  private void carryOut(
      RequestContext context,
      List<Request> parts,
      @Nullable SharedSync sync,
      List<Response> responses) {
    long sequence = context.sequence();
    AnswerBudget budget = new AnswerBudget();
    while (responses.size() < parts.size()) {
      if (putTogether(context, parts, sync, responses)) {
        continue;
      }
      Request part = parts.get(responses.size());
      RequestContext its = context;
      if (part.isWrite() && context.session() != RequestContext.NO_SESSION) {
        its = context.withSession(context.session(), sequence++, context.acknowledged());
      }
      responses.add(budget.take(part(its, part, responses.size(), sync)));
    }
  }

  /** Carries out the next parts as one write of the engine, if there are two or more for that. */
  private boolean putTogether(
      RequestContext context,
      List<Request> parts,
      @Nullable SharedSync sync,
      List<Response> responses) {
    // A keyspace that is not known yet is made by a put of its own.
    Request first = parts.get(responses.size());
    Verbs verbs =
        context.session() == RequestContext.NO_SESSION && RequestType.isPlainPut(first)
            ? known.get(first.keyspace())
            : null;
    if (verbs == null) {
      return false;
    }
    List<Batch.Write> puts = PlainPuts.from(parts, responses.size(), verbs.writes());
    if (puts.size() < 2) {
      return false;
    }
    try {
      deadline(context).check(Outcome.NOT_APPLIED);
      KeyspaceWrites writes = sync == null ? verbs.writes() : verbs.unsynced();
      for (Version version : writes.putAll(puts, deadline(context))) {
        if (sync != null) {
          sync.add(responses.size(), Attempt.of(new Result.Written(version)));
        }
        responses.add(new Response.Written(version));
      }
    } catch (KvException e) {
      responses.addAll(Collections.nCopies(puts.size(), Response.Failed.of(e)));
    }
    return true;
  }

  private Response part(
      RequestContext context, Request part, int index, @Nullable SharedSync sync) {
    try {
      deadline(context).check(Outcome.NOT_APPLIED);
      return part.isWrite() && sync != null
          ? write(context, part, index, sync)
          : execute(context, part);
    } catch (KvException e) {
      return Response.Failed.of(e);
    }
  }

  /** Names that no keyspace has are not kept, so that they take no memory. */
  private Verbs verbs(String keyspace) {
    Verbs found = known.get(keyspace);
    if (found == null) {
      Arguments.checkKeyspace(keyspace);
      found =
          new Verbs(
              new KeyspaceReads(store, keyspace),
              new KeyspaceWrites(store, keyspace, store.durability),
              new KeyspaceWrites(store, keyspace, Durability.BUFFERED));
      if (store.directory.find(keyspace) != null) {
        known.put(keyspace, found);
      }
    }
    return found;
  }

  private Deadline deadline(RequestContext context) {
    return new Deadline(store.clock, context.deadlineNanos());
  }

  /** Ends the background work of the sessions; the store stays open. May be called twice. */
  @Override
  public void close() {
    sessions.close();
  }
}
