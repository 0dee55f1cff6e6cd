package dev.quoin.kv.core;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Page;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Usage;
import dev.quoin.kv.Version;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.api.internal.BulkWrites;
import dev.quoin.kv.api.internal.DurableReads;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.ScannedExpiries;
import dev.quoin.kv.internal.call.BackgroundCalls;
import dev.quoin.kv.internal.call.Edits;
import dev.quoin.kv.internal.call.PlatformKeyspace;
import dev.quoin.kv.internal.call.StoreMember;
import dev.quoin.kv.internal.call.UnsyncedKeyspace;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.internal.transaction.EscapedWrites;
import dev.quoin.kv.internal.watch.ExpiryReads;
import dev.quoin.kv.internal.watch.PollingWatch;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A keyspace of an embedded store. The single copy satisfies every consistency level, so read
 * options have no effect. Calls that consist of one engine read or write start immediately and
 * cannot be aborted, so they do not read the clock.
 */
final class EmbeddedKeyspace
    implements Edits.Blocking,
        StoreMember,
        PlatformKeyspace,
        ExpiryReads,
        BackgroundCalls,
        UnsyncedKeyspace,
        BulkWrites<Keyspace>,
        DurableReads<Bytes, Entry> {
  private final EmbeddedStore store;
  private final String name;
  private final Duration timeout;
  private final long timeoutNanos;
  private final KeyspaceReads reads;
  private final KeyspaceWrites writes;

  /** Null if each write waits for the disk by itself. */
  private final @Nullable SyncGroup group;

  /** Null unless this is the view of one asynchronous write, which is recorded after its sync. */
  private final StoreMeters.@Nullable UnsyncedCall metered;

  EmbeddedKeyspace(EmbeddedStore store, String name, Duration timeout) {
    this(store, name, timeout, null, null);
  }

  private EmbeddedKeyspace(
      EmbeddedStore store,
      String name,
      Duration timeout,
      @Nullable SyncGroup group,
      StoreMeters.@Nullable UnsyncedCall metered) {
    Arguments.checkTimeout(timeout);
    this.store = store;
    this.name = name;
    this.timeout = timeout;
    this.timeoutNanos = Arguments.nanos(timeout);
    this.reads = new KeyspaceReads(store, name);
    this.writes = new KeyspaceWrites(store, name);
    this.group = group;
    this.metered = metered;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Object owner() {
    return store;
  }

  @Override
  public Platform platform() {
    return store.options.platform();
  }

  @Override
  public boolean sharesStoreWith(StoreMember other) {
    store.checkOpen();
    return other instanceof EmbeddedKeyspace embedded && store.equals(embedded.store);
  }

  @Override
  public Duration timeout() {
    return timeout;
  }

  @Override
  public EmbeddedKeyspace withTimeout(Duration other) {
    return new EmbeddedKeyspace(store, name, other);
  }

  /** Returns a view whose writes leave the wait for the disk to a group. */
  EmbeddedKeyspace in(SyncGroup other, StoreMeters.@Nullable UnsyncedCall call) {
    return new EmbeddedKeyspace(store, name, timeout, other, call);
  }

  @Override
  public <T> T inBulk(Function<Keyspace, T> call) {
    return store.syncs.canDefer()
        ? SyncGroup.runBulk(store, bulk -> call.apply(in(bulk, null)))
        : call.apply(this);
  }

  @Override
  public Optional<Entry> get(Bytes key) {
    return get(key, ReadOptions.DEFAULT);
  }

  @Override
  public Map<Bytes, Entry> getAll(Collection<Bytes> keys) {
    return getAll(keys, ReadOptions.DEFAULT);
  }

  @Override
  public void awaitDurable(Collection<Bytes> keys) {
    writes.awaitEarlier(keys, group, timeoutNanos);
  }

  @Override
  public void awaitDurableScans(Bytes anyKey) {
    Commit.awaitEarlier(store, store.locks.all(), group, deadline());
  }

  @Override
  public AsyncKeyspace async() {
    return new EmbeddedAsyncKeyspace(store, this, false);
  }

  @Override
  public Keyspace unsynced() {
    return in(store.cleanup, null);
  }

  @Override
  public Lease unsyncedLease(Kv kv, Duration time) {
    return Leases.begin(kv, new EmbeddedTransactions(store, store.cleanup), platform(), time);
  }

  @Override
  public AsyncKeyspace background() {
    return new EmbeddedAsyncKeyspace(store, this, true);
  }

  @Override
  public Optional<Entry> get(Bytes key, ReadOptions options) {
    Objects.requireNonNull(options, "options");
    EscapedWrites.recordRead(store, name, key);
    long began = store.meters.begin();
    try {
      return store.meters.end(
          RequestType.GET, began, Optional.ofNullable(reads.get(key, timeoutNanos)));
    } catch (KvException e) {
      throw store.meters.fail(RequestType.GET, began, e);
    }
  }

  @Override
  public Map<Bytes, Entry> getAll(Collection<Bytes> keys, ReadOptions options) {
    Objects.requireNonNull(options, "options");
    EscapedWrites.recordReads(store, name, keys);
    Map<Bytes, Entry> found = new LinkedHashMap<>();
    for (Entry entry : timed(RequestType.GET_ALL, () -> reads.getAll(keys, deadline()))) {
      found.put(entry.key(), entry);
    }
    return found;
  }

  @Override
  public Version put(Bytes key, Bytes value, PutOptions options) {
    if (PutOptions.ALWAYS.equals(options) && metered == null) {
      EscapedWrites.checkWrite(name);
      long began = store.meters.begin();
      try {
        return store.meters.end(
            RequestType.PUT, began, writes.put(key, value, group, timeoutNanos));
      } catch (KvException e) {
        throw store.meters.fail(RequestType.PUT, began, e);
      }
    }
    Result result = execute(new Request.Put(name, key, value, options));
    if (result instanceof Result.Written written) {
      return written.version();
    }
    throw conditionFailed(key, options.expectedVersion(), result);
  }

  @Override
  public Optional<Version> putIfAbsent(Bytes key, Bytes value) {
    return version(execute(new Request.Put(name, key, value, PutOptions.ifAbsent())));
  }

  @Override
  public Optional<Version> compareAndSet(Bytes key, Version expected, Bytes value) {
    return version(execute(new Request.Put(name, key, value, PutOptions.ifVersion(expected))));
  }

  @Override
  public Optional<Instant> expiry(Bytes key) {
    long millis =
        timed(RequestType.GET_EXPIRY, () -> reads.found(key, timeoutNanos)).expiresAtMillis();
    return millis <= 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
  }

  @Override
  public Response.Updated update(Bytes key, Edit edit) {
    Request request = new Request.Update(name, key, edit);
    return (Response.Updated) execute(request).toResponse(request);
  }

  @Override
  public Response.Transacted transact(Request.Transact request) {
    return (Response.Transacted) execute(request).toResponse(request);
  }

  @Override
  public boolean delete(Bytes key, DeleteOptions options) {
    Result result = execute(new Request.Delete(name, key, options));
    if (result instanceof Result.Deleted deleted) {
      return deleted.count() > 0;
    }
    throw conditionFailed(key, options.expectedVersion(), result);
  }

  @Override
  public long deleteRange(KeyRange range) {
    EscapedWrites.checkWrite(name);
    return timed(RequestType.DELETE_RANGE, () -> writes.deleteRange(range, group, deadline()));
  }

  @Override
  public Version batch(Batch batch) {
    return version(execute(new Request.Batch(name, batch))).orElseThrow();
  }

  @Override
  public Page scan(Scan scan) {
    long began = store.meters.begin();
    try {
      return store.meters.end(
          RequestType.SCAN, began, reads.scan(scan, ScannedExpiries.NONE, deadline()));
    } catch (KvException e) {
      throw store.meters.fail(RequestType.SCAN, began, e);
    }
  }

  Page scanWithExpiries(Scan scan) {
    return reads.scan(scan, ScannedExpiries.ALL, deadline());
  }

  @Override
  public Page scanWithOwnExpiries(Scan scan) {
    return timed(RequestType.SCAN, () -> reads.scan(scan, ScannedExpiries.OWN, deadline()));
  }

  @Override
  public Watch watchWithExpiries(KeyRange range) {
    return PollingWatch.withExpiries(new EmbeddedWatches(store), platform(), name, range);
  }

  @Override
  public long count(KeyRange range) {
    return timed(RequestType.COUNT, () -> reads.count(range, deadline()));
  }

  @Override
  public Usage usage(KeyRange range) {
    Request request = new Request.Count(name, range, true);
    return ((Response.Counted) timed(RequestType.COUNT, () -> reads.execute(request, deadline())))
        .usage();
  }

  @Override
  public Watch watch(KeyRange range, WatchOptions options) {
    return PollingWatch.begin(
        new EmbeddedWatches(store), store.options.platform(), name, range, options);
  }

  private Result execute(Request write) {
    EscapedWrites.checkWrite(name);
    RequestType verb = RequestType.of(write);
    if (metered != null) {
      return metered.execute(verb, () -> commit(write));
    }
    long began = store.meters.begin();
    try {
      return store.meters.written(verb, began, commit(write));
    } catch (KvException e) {
      throw store.meters.fail(verb, began, e);
    }
  }

  private Result commit(Request write) {
    return write instanceof Request.Transact transaction
        ? new EmbeddedTransactions(store, group).execute(transaction, null, deadline())
        : writes.execute(write, null, group, deadline());
  }

  /** Runs a call and records it. The most frequent calls do that themselves, without a lambda. */
  private <T> T timed(RequestType verb, Supplier<T> call) {
    long began = store.meters.begin();
    try {
      return store.meters.end(verb, began, call.get());
    } catch (KvException e) {
      throw store.meters.fail(verb, began, e);
    }
  }

  private static Optional<Version> version(Result result) {
    return result instanceof Result.Written written
        ? Optional.of(written.version())
        : Optional.empty();
  }

  private KvException conditionFailed(Bytes key, @Nullable Version expected, Result result) {
    Version found = result instanceof Result.ConditionFailed failed ? failed.found() : null;
    return new Response.ConditionFailed(found).toException(name, key, expected);
  }

  private Deadline deadline() {
    return new Deadline(store.clock, timeout);
  }
}
