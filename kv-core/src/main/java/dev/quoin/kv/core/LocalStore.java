package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.ResultPage;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.ScannedExpiries;
import dev.quoin.kv.internal.call.AcceptedCalls;
import dev.quoin.kv.internal.call.SharedValues;
import dev.quoin.kv.internal.call.WriteResults;
import dev.quoin.kv.internal.kv.StoreKeyspace;
import dev.quoin.kv.internal.store.Decoder;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.internal.store.SnapshotRequests;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.internal.store.WatchRequests;
import dev.quoin.kv.internal.wire.OwnKeyspaces;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes the calls of an embedded store, and records them in its meters.
 *
 * <p>The single copy satisfies every consistency level, so read options have no effect. Calls that
 * consist of one engine read or write start immediately and cannot be aborted, so they do not read
 * the clock. Results stay in this process, so a node's limits on their size do not apply.
 *
 * <p>Submitted calls run on the store's executor, and time in its queue counts toward their
 * timeout. One that times out or is cancelled while it is queued never starts, and a write that has
 * started is never abandoned halfway.
 */
final class LocalStore implements Store {
  private final EmbeddedStore store;

  /** Null if each write waits for the disk by itself. */
  private final @Nullable SyncGroup group;

  /** Null unless this is the view of one asynchronous write, which is recorded after its sync. */
  private final StoreMeters.@Nullable UnsyncedCall metered;

  /** Whether each submitted call gets a thread of its own. */
  private final boolean isBackground;

  LocalStore(EmbeddedStore store) {
    this(store, null, null, false);
  }

  private LocalStore(
      EmbeddedStore store,
      @Nullable SyncGroup group,
      StoreMeters.@Nullable UnsyncedCall metered,
      boolean isBackground) {
    this.store = store;
    this.group = group;
    this.metered = metered;
    this.isBackground = isBackground;
  }

  /** Returns a view whose writes leave the wait for the disk to a group. */
  LocalStore in(SyncGroup other, StoreMeters.@Nullable UnsyncedCall call) {
    return new LocalStore(store, other, call, false);
  }

  @Override
  public Platform platform() {
    return store.options.platform();
  }

  @Override
  public Object owner() {
    return store;
  }

  @Override
  public boolean isRemote() {
    return false;
  }

  @Override
  public boolean isReadOnly() {
    return store.engine.isReadOnly();
  }

  @Override
  public boolean isSameAs(Store other, long nanos) {
    store.checkOpen();
    return store.equals(other.owner());
  }

  @Override
  public void checkOpen() {
    store.checkOpen();
  }

  @Override
  public Response execute(Request request, long nanos) {
    return switch (request) {
      case Request.Put _, Request.Update _, Request.Delete _, Request.Batch _, Request.Transact _ ->
          write(request, deadline(nanos));
      case Request.Get _,
          Request.GetAll _,
          Request.GetExpiry _,
          Request.Scan _,
          Request.Count _,
          Request.DeleteRange _ ->
          timed(request, nanos);
      case Request.ListKeyspaces _,
          Request.GetKeyspace _,
          Request.CreateKeyspace _,
          Request.DropKeyspace _,
          Request.GetCapacity _,
          Request.SetCapacity _,
          Request.RaiseLimits _ ->
          manage(request, nanos);
      case Request.Watch _,
          Request.OpenSnapshot _,
          Request.ReadSnapshot _,
          Request.CloseSnapshot _,
          Request.Load _,
          Request.Revalidate _,
          Request.Many _,
          Request.WriteAll _,
          Request.OpenSession _,
          Request.Ping _,
          Request.Describe _,
          Request.Export _,
          Request.GetShardMap _,
          Request.GetOverview _,
          Request.ListReplicas _,
          Request.CreatePool _,
          Request.ChangeNode _,
          Request.FinishUpgrade _,
          Request.Administer _ ->
          throw notExecuted(request);
    };
  }

  private Response write(Request write, Deadline deadline) {
    RequestType verb = write.type();
    if (metered != null) {
      return metered.execute(verb, () -> commit(write, deadline)).toResponse(write);
    }
    long began = store.meters.begin();
    try {
      Result result = commit(write, deadline);
      Response response = result.toResponse(write);
      store.meters.written(verb, began, result);
      return response;
    } catch (KvException e) {
      throw store.meters.fail(verb, began, e);
    }
  }

  private Result commit(Request write, Deadline deadline) {
    return write instanceof Request.Transact transaction
        ? new EmbeddedTransactions(store, group).execute(transaction, null, deadline)
        : store.writes.execute(write, null, group, deadline);
  }

  private Response timed(Request request, long nanos) {
    long began = store.meters.begin();
    try {
      return store.meters.end(request.type(), began, respond(request, nanos));
    } catch (KvException e) {
      throw store.meters.fail(request.type(), began, e);
    }
  }

  private Response respond(Request request, long nanos) {
    KeyspaceReads reads = store.reads;
    return switch (request) {
      case Request.Get get -> new Response.Found(reads.get(get.keyspace(), get.key(), nanos));
      case Request.GetAll all ->
          new Response.Entries(reads.getAll(all.keyspace(), all.keys(), deadline(nanos)));
      case Request.GetExpiry get -> {
        Response.Found found = reads.found(get.keyspace(), get.key(), nanos);
        yield new Response.Lifetime(found.entry() != null, Math.max(0, found.expiresAtMillis()));
      }
      case Request.Scan scan -> {
        Page page =
            reads.scan(scan.keyspace(), scan.scan(), ScannedExpiries.of(scan), deadline(nanos));
        yield new Response.Page(page.entries(), page.next() != null);
      }
      case Request.Count count when !count.withBytes() ->
          new Response.Counted(reads.count(count.keyspace(), count.range(), deadline(nanos)));
      case Request.DeleteRange all ->
          new Response.Counted(
              store.writes.deleteRange(all.keyspace(), all.range(), group, deadline(nanos)));
      default -> reads.execute(request, deadline(nanos));
    };
  }

  /** Unlike a node, an embedded store lets the keyspace {@code default} be dropped. */
  private Response manage(Request request, long nanos) {
    store.checkOpen();
    if (request instanceof Request.CreateKeyspace create) {
      store.directory.create(create.name(), create.rule());
    } else if (request instanceof Request.DropKeyspace drop) {
      checkDroppable(drop.name(), nanos);
      var _ = store.directory.drop(drop.name(), drop.number());
    } else {
      return manage(request);
    }
    return Response.Done.INSTANCE;
  }

  /** Executes a request about keyspaces that a standalone node executes in the same way. */
  Response manage(Request request) {
    return switch (request) {
      case Request.ListKeyspaces _ -> new Response.Names(List.copyOf(store.directory.names()));
      case Request.GetKeyspace get -> {
        KeyspaceTable found = store.directory.findChecked(get.name());
        yield Response.Defined.of(found == null ? null : found.route());
      }
      case Request.GetCapacity get -> new Response.Bounded(store.evictions.capacity(get.name()));
      case Request.SetCapacity set -> {
        store.evictions.setCapacity(set.name(), set.capacity());
        yield Response.Done.INSTANCE;
      }
      case Request.RaiseLimits raise -> new Response.Limited(store.directory.raiseLimits(raise));
      default -> throw notExecuted(request);
    };
  }

  private static IllegalArgumentException notExecuted(Request request) {
    return new IllegalArgumentException("execute does not handle " + request.type().label());
  }

  private void checkDroppable(String name, long nanos) {
    Scan rest = OwnKeyspaces.contains(name) ? Scan.all().keysOnly() : null;
    while (rest != null) {
      Page page = scan(name, rest, nanos);
      page.entries().forEach(entry -> OwnKeyspaces.checkDroppable(name, entry));
      rest = page.next();
    }
  }

  @Override
  public Optional<Entry> get(String keyspace, Bytes key, ReadOptions options, long nanos) {
    long began = store.meters.begin();
    try {
      return store.meters.end(
          RequestType.GET, began, Optional.ofNullable(store.reads.get(keyspace, key, nanos)));
    } catch (KvException e) {
      throw store.meters.fail(RequestType.GET, began, e);
    }
  }

  @Override
  public Map<Bytes, Entry> getAll(
      String keyspace, Collection<Bytes> keys, ReadOptions options, long nanos) {
    long began = store.meters.begin();
    try {
      List<Entry> found = store.reads.getAll(keyspace, keys, deadline(nanos));
      return Decoders.byKey(store.meters.end(RequestType.GET_ALL, began, found));
    } catch (KvException e) {
      throw store.meters.fail(RequestType.GET_ALL, began, e);
    }
  }

  @Override
  public Version put(String keyspace, Bytes key, Bytes value, PutOptions options, long nanos) {
    if (!PutOptions.ALWAYS.equals(options)) {
      return Store.super.put(keyspace, key, value, options, nanos);
    }
    long began = store.meters.begin();
    try {
      return store.meters.end(
          RequestType.PUT, began, store.writes.put(keyspace, key, value, group, nanos));
    } catch (KvException e) {
      throw store.meters.fail(RequestType.PUT, began, e);
    }
  }

  @Override
  public Page scan(String keyspace, Scan scan, long nanos) {
    long began = store.meters.begin();
    try {
      Page page = store.reads.scan(keyspace, scan, ScannedExpiries.NONE, deadline(nanos));
      return store.meters.end(RequestType.SCAN, began, page);
    } catch (KvException e) {
      throw store.meters.fail(RequestType.SCAN, began, e);
    }
  }

  @Override
  public <T> CompletableFuture<T> submit(Request request, long nanos, Decoder<T> decoder) {
    if (isBackground) {
      return CompletableFuture.supplyAsync(
          () -> call(request, nanos, decoder), platform().scheduler()::execute);
    }
    AsyncCall.Work<T> work = (view, left) -> view.call(request, left, decoder);
    if (!request.isWrite()) {
      return new AsyncRead<>(store, nanos, heldBytes(request), work).start();
    }
    // A range deletion may take many commits, so it waits for the disk after each of them itself.
    boolean defersSync = store.syncs.canDefer() && !(request instanceof Request.DeleteRange);
    return new AsyncWrite<>(
            store,
            nanos,
            heldBytes(request),
            SharedValues.of(request),
            WriteResults.appliesTo(request),
            defersSync,
            work)
        .start();
  }

  private static long heldBytes(Request request) {
    return switch (request) {
      case Request.Get _, Request.GetExpiry _, Request.Put _, Request.Delete _ ->
          AcceptedCalls.CALL_BYTES + request.bytes();
      case Request.Scan _, Request.Count _, Request.DeleteRange _ -> AcceptedCalls.CALL_BYTES;
      default -> AcceptedCalls.bytesOf(request);
    };
  }

  @Override
  public CompletableFuture<ResultPage<Entry>> submitPage(
      String keyspace, Scan scan, int size, @Nullable String token, long nanos) {
    AsyncCall.Work<ResultPage<Entry>> scans =
        (view, left) ->
            new StoreKeyspace(view, keyspace, Duration.ofNanos(left)).page(scan, size, token);
    return new AsyncRead<>(store, nanos, AcceptedCalls.CALL_BYTES, scans).start();
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> submitTransaction(
      Duration timeout, Function<Duration, T> transaction) {
    return store.accepted.transactAsync(timeout, Arguments.nanos(timeout), transaction);
  }

  @Override
  public IntSupplier askKeyspaceNumber(String keyspace, long nanos) {
    store.checkOpen();
    KeyspaceTable table = store.directory.find(keyspace);
    return () -> table == null ? 0 : table.route().number();
  }

  @Override
  public WatchRequests newWatch(long nanos) {
    return new EmbeddedWatches(store);
  }

  @Override
  public SnapshotRequests newSnapshot() {
    return new EmbeddedSnapshots(store);
  }

  @Override
  public void pause(Duration time) {
    LockSupport.parkNanos(time.toNanos());
  }

  @Override
  public void awaitDurable(String keyspace, Collection<Bytes> keys, long nanos) {
    store.writes.awaitEarlier(keyspace, keys, group, nanos);
  }

  @Override
  public void awaitDurableScans(String keyspace, Bytes anyKey, long nanos) {
    Commit.awaitEarlier(store, store.locks.all(), group, deadline(nanos));
  }

  @Override
  public Store unsynced() {
    return in(store.cleanup, null);
  }

  @Override
  public Store background() {
    return new LocalStore(store, null, null, true);
  }

  @Override
  public <T> T inBulk(Function<Store, T> writes) {
    return store.syncs.canDefer()
        ? SyncGroup.runBulk(store, bulk -> writes.apply(in(bulk, null)))
        : writes.apply(this);
  }

  private Deadline deadline(long nanos) {
    return Deadline.after(store.clock, nanos);
  }
}
