package dev.quoin.kv.internal.kv;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.api.internal.WrappedCalls;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.internal.transaction.EscapedWrites;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * What the blocking and the asynchronous view of a keyspace have in common: the store, the timeout,
 * and the request for each write.
 */
abstract sealed class KeyspaceView permits StoreKeyspace, StoreAsyncKeyspace {
  final Store store;
  final String name;
  final Duration timeout;
  final long nanos;

  KeyspaceView(Store store, String name, Duration timeout) {
    Arguments.checkTimeout(timeout);
    this.store = store;
    this.name = name;
    this.timeout = timeout;
    this.nanos = Arguments.nanos(timeout);
  }

  /** Checks a read, and reports it to an enclosing transaction function. */
  final void beginRead(Bytes key, ReadOptions options) {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(options, "options");
    EscapedWrites.recordRead(store.owner(), name, key);
  }

  final void beginRead(Collection<Bytes> keys, ReadOptions options) {
    Objects.requireNonNull(options, "options");
    EscapedWrites.recordReads(store.owner(), name, keys);
  }

  /** Reports a read to the layer above a wrapper, while {@link WrappedCalls#isListening}. */
  final void report(Collection<Bytes> keys, BooleanSupplier hasSucceeded) {
    WrappedCalls.report(new StoreKeyspace(store, name, timeout), keys, hasSucceeded);
  }

  /** Returns the key by which a scan is reported, or none if its range is empty. */
  static List<Bytes> startOf(Scan scan) {
    KeyRange range = scan.range();
    return range.isEmpty()
        ? List.of()
        : List.of(Objects.requireNonNullElse(range.from(), Bytes.EMPTY));
  }

  static void checkPut(Bytes key, Bytes value, PutOptions options) {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(value, "value");
    Objects.requireNonNull(options, "options");
  }

  final Request putRequest(Bytes key, Bytes value, PutOptions options) {
    checkPut(key, value, options);
    return new Request.Put(name, key, value, options);
  }

  final Request compareAndSetRequest(Bytes key, Version expected, Bytes value) {
    return putRequest(
        key, value, PutOptions.ifVersion(Objects.requireNonNull(expected, "expected")));
  }

  final Request deleteRequest(Bytes key, DeleteOptions options) {
    return new Request.Delete(
        name, Objects.requireNonNull(key, "key"), Objects.requireNonNull(options, "options"));
  }

  final Request deleteRangeRequest(KeyRange range) {
    return new Request.DeleteRange(name, Objects.requireNonNull(range, "range"));
  }

  final Request batchRequest(Batch batch) {
    return new Request.Batch(name, Objects.requireNonNull(batch, "batch"));
  }

  final Request expireRequest(Bytes key, Expiry expiry) {
    return new Request.Update(name, key, new Edit.Expire(expiry, Edit.When.ALWAYS));
  }

  final Request incrementRequest(Bytes key, long delta) {
    return new Request.Update(name, key, new Edit.Increment(delta));
  }

  final Request appendRequest(Bytes key, Bytes suffix) {
    return new Request.Update(name, key, new Edit.Append(suffix));
  }

  final Request getAndPutRequest(Bytes key, Bytes value, Expiry expiry) {
    return getAnd(key, putRequest(key, value, PutOptions.ALWAYS.expires(expiry)));
  }

  final Request getAndDeleteRequest(Bytes key) {
    return getAnd(key, deleteRequest(key, DeleteOptions.ALWAYS));
  }

  private Request getAnd(Bytes key, Request write) {
    Request get = new Request.Get(name, key, ReadOptions.DEFAULT);
    return new Request.Transact(List.of(), List.of(get, write), List.of());
  }

  final Request expiryRequest(Bytes key) {
    return new Request.GetExpiry(name, Objects.requireNonNull(key, "key"), ReadOptions.DEFAULT);
  }

  final Request countRequest(KeyRange range, boolean withBytes) {
    return new Request.Count(name, Objects.requireNonNull(range, "range"), withBytes);
  }
}
