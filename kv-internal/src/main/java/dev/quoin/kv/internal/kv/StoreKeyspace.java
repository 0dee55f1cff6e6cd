package dev.quoin.kv.internal.kv;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Usage;
import dev.quoin.kv.Version;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.api.internal.DurableCalls;
import dev.quoin.kv.api.internal.DurableCalls.Ends;
import dev.quoin.kv.api.internal.WrappedCalls;
import dev.quoin.kv.internal.store.Decoder;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.internal.transaction.EscapedWrites;
import dev.quoin.kv.internal.watch.PollingWatch;
import dev.quoin.kv.spi.message.Request;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** A keyspace of an embedded store or of a client. */
public final class StoreKeyspace extends KeyspaceView
    implements Keyspace, Store.Member, DurableCalls<Keyspace, Bytes, Entry> {
  private static final Bytes ANY_KEY = Bytes.utf8("k");
  private static final WrappedCalls.Reads<Keyspace, Bytes, Entry> READS =
      new WrappedCalls.Reads<>(
          Keyspace::get, Keyspace::getAll, (all, prefix) -> all.scan(Scan.prefix(prefix).limit(1)));

  public StoreKeyspace(Store store, String name, Duration timeout) {
    super(store, name, timeout);
  }

  /** Returns the durable calls of any keyspace, also of an application's own. */
  public static DurableCalls<Keyspace, Bytes, Entry> durable(Keyspace keyspace) {
    return DurableCalls.of(keyspace, READS);
  }

  /** Returns a keyspace on the {@linkplain Store#unsynced unsynced} view of its store, if any. */
  public static Keyspace unsynced(Keyspace keyspace) {
    Store store = Store.of(keyspace);
    return store == null
        ? keyspace
        : new StoreKeyspace(store.unsynced(), keyspace.name(), keyspace.timeout());
  }

  @Override
  public Store store() {
    return store;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Duration timeout() {
    return timeout;
  }

  @Override
  public Keyspace withTimeout(Duration other) {
    return new StoreKeyspace(store, name, other);
  }

  @Override
  public AsyncKeyspace async() {
    return new StoreAsyncKeyspace(store, name, timeout);
  }

  @Override
  public Optional<Entry> get(Bytes key) {
    return get(key, ReadOptions.DEFAULT);
  }

  @Override
  public Optional<Entry> get(Bytes key, ReadOptions options) {
    beginRead(key, options);
    return WrappedCalls.isListening()
        ? reported(List.of(key), () -> store.get(name, key, options, nanos))
        : store.get(name, key, options, nanos);
  }

  @Override
  public Map<Bytes, Entry> getAll(Collection<Bytes> keys) {
    return getAll(keys, ReadOptions.DEFAULT);
  }

  @Override
  public Map<Bytes, Entry> getAll(Collection<Bytes> keys, ReadOptions options) {
    beginRead(keys, options);
    return WrappedCalls.isListening()
        ? reported(keys, () -> store.getAll(name, keys, options, nanos))
        : store.getAll(name, keys, options, nanos);
  }

  @Override
  public Version put(Bytes key, Bytes value, PutOptions options) {
    checkPut(key, value, options);
    EscapedWrites.checkWrite(name);
    return store.put(name, key, value, options, nanos);
  }

  @Override
  public Optional<Version> putIfAbsent(Bytes key, Bytes value) {
    return write(putRequest(key, value, PutOptions.ifAbsent()), Decoders.VERSION_IF_WRITTEN);
  }

  @Override
  public Optional<Version> compareAndSet(Bytes key, Version expected, Bytes value) {
    return write(compareAndSetRequest(key, expected, value), Decoders.VERSION_IF_WRITTEN);
  }

  @Override
  public boolean delete(Bytes key, DeleteOptions options) {
    return write(deleteRequest(key, options), Decoders.DELETED);
  }

  @Override
  public Optional<Instant> expiry(Bytes key) {
    return store.call(expiryRequest(key), nanos, Decoders.EXPIRY);
  }

  @Override
  public boolean expire(Bytes key, Expiry expiry) {
    return write(expireRequest(key, expiry), Decoders.CHANGED);
  }

  @Override
  public long increment(Bytes key, long delta) {
    return write(incrementRequest(key, delta), Decoders.NUMBER);
  }

  @Override
  public long append(Bytes key, Bytes suffix) {
    return write(appendRequest(key, suffix), Decoders.NUMBER);
  }

  @Override
  public Optional<Entry> getAndPut(Bytes key, Bytes value, Expiry expiry) {
    return write(getAndPutRequest(key, value, expiry), Decoders.FIRST_ENTRY);
  }

  @Override
  public Optional<Entry> getAndDelete(Bytes key) {
    return write(getAndDeleteRequest(key), Decoders.FIRST_ENTRY);
  }

  @Override
  public long deleteRange(KeyRange range) {
    return write(deleteRangeRequest(range), Decoders.COUNT);
  }

  @Override
  public Version batch(Batch batch) {
    return write(batchRequest(batch), Decoders.VERSION);
  }

  @Override
  public long count(KeyRange range) {
    return store.call(countRequest(range, false), nanos, Decoders.COUNT);
  }

  @Override
  public Usage usage(KeyRange range) {
    return store.call(countRequest(range, true), nanos, Decoders.USAGE);
  }

  @Override
  public Page scan(Scan scan) {
    Objects.requireNonNull(scan, "scan");
    return WrappedCalls.isListening()
        ? reported(startOf(scan), () -> store.scan(name, scan, nanos))
        : store.scan(name, scan, nanos);
  }

  @Override
  public Watch watch(KeyRange range, WatchOptions options) {
    return PollingWatch.begin(store.newWatch(nanos), store.platform(), name, range, options);
  }

  private <T> T reported(Collection<Bytes> keys, Supplier<T> read) {
    try {
      T result = read.get();
      report(keys, () -> true);
      return result;
    } catch (KvException e) {
      // A caller that may not read these keys has seen nothing of them.
      if (e.code() != ErrorCode.FORBIDDEN) {
        report(keys, () -> false);
      }
      throw e;
    }
  }

  private <T> T write(Request request, Decoder<T> decoder) {
    EscapedWrites.checkWrite(name);
    return store.call(request, nanos, decoder);
  }

  @Override
  public void awaitDurable(Collection<Bytes> keys) {
    store.awaitDurable(name, keys, nanos);
  }

  @Override
  public void awaitDurableScans(Bytes prefix) {
    store.awaitDurableScans(name, prefix.isEmpty() ? ANY_KEY : prefix, nanos);
  }

  @Override
  public Optional<Entry> getToWrite(Bytes key, Ends ends) {
    Store durable = store.durableIf(ends);
    return durable == null ? DurableCalls.super.getToWrite(key, ends) : on(durable).get(key);
  }

  @Override
  public Map<Bytes, Entry> getAllToWrite(List<Bytes> keys, Bytes decisive, Ends ends) {
    Store durable = store.durableIf(ends);
    return durable == null
        ? DurableCalls.super.getAllToWrite(keys, decisive, ends)
        : on(durable).getAll(keys);
  }

  @Override
  public <T> T inBulk(Function<Keyspace, T> writes) {
    return store.inBulk(view -> writes.apply(on(view)));
  }

  private Keyspace on(Store view) {
    return new StoreKeyspace(view, name, timeout);
  }
}
