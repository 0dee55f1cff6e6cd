package dev.quoin.kv.internal.kv;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Page;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.ResultPage;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Usage;
import dev.quoin.kv.Version;
import dev.quoin.kv.api.internal.WrappedCalls;
import dev.quoin.kv.internal.store.Decoder;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.internal.transaction.EscapedWrites;
import dev.quoin.kv.spi.message.Request;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** The asynchronous view of a {@link StoreKeyspace}. */
public final class StoreAsyncKeyspace extends KeyspaceView implements AsyncKeyspace {
  public StoreAsyncKeyspace(Store store, String name, Duration timeout) {
    super(store, name, timeout);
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
  public AsyncKeyspace withTimeout(Duration other) {
    return new StoreAsyncKeyspace(store, name, other);
  }

  @Override
  public CompletableFuture<Optional<Entry>> get(Bytes key, ReadOptions options) {
    beginRead(key, options);
    return read(new Request.Get(name, key, options), Decoders.ENTRY);
  }

  @Override
  public CompletableFuture<Map<Bytes, Entry>> getAll(Collection<Bytes> keys, ReadOptions options) {
    beginRead(keys, options);
    Request request = new Request.GetAll(name, List.copyOf(keys), options);
    return read(request, Decoders.ENTRIES);
  }

  @Override
  public CompletableFuture<Version> put(Bytes key, Bytes value, PutOptions options) {
    return write(putRequest(key, value, options), Decoders.VERSION);
  }

  @Override
  public CompletableFuture<Optional<Version>> putIfAbsent(Bytes key, Bytes value) {
    return write(putRequest(key, value, PutOptions.ifAbsent()), Decoders.VERSION_IF_WRITTEN);
  }

  @Override
  public CompletableFuture<Optional<Version>> compareAndSet(
      Bytes key, Version expected, Bytes value) {
    return write(compareAndSetRequest(key, expected, value), Decoders.VERSION_IF_WRITTEN);
  }

  @Override
  public CompletableFuture<Boolean> delete(Bytes key, DeleteOptions options) {
    return write(deleteRequest(key, options), Decoders.DELETED);
  }

  @Override
  public CompletableFuture<Optional<Instant>> expiry(Bytes key) {
    return store.submit(expiryRequest(key), nanos, Decoders.EXPIRY);
  }

  @Override
  public CompletableFuture<Boolean> expire(Bytes key, Expiry expiry) {
    return write(expireRequest(key, expiry), Decoders.CHANGED);
  }

  @Override
  public CompletableFuture<Long> increment(Bytes key, long delta) {
    return write(incrementRequest(key, delta), Decoders.NUMBER);
  }

  @Override
  public CompletableFuture<Long> append(Bytes key, Bytes suffix) {
    return write(appendRequest(key, suffix), Decoders.NUMBER);
  }

  @Override
  public CompletableFuture<Optional<Entry>> getAndPut(Bytes key, Bytes value, Expiry expiry) {
    return write(getAndPutRequest(key, value, expiry), Decoders.FIRST_ENTRY);
  }

  @Override
  public CompletableFuture<Optional<Entry>> getAndDelete(Bytes key) {
    return write(getAndDeleteRequest(key), Decoders.FIRST_ENTRY);
  }

  @Override
  public CompletableFuture<Long> deleteRange(KeyRange range) {
    return write(deleteRangeRequest(range), Decoders.COUNT);
  }

  @Override
  public CompletableFuture<Version> batch(Batch batch) {
    return write(batchRequest(batch), Decoders.VERSION);
  }

  @Override
  public CompletableFuture<Long> count(KeyRange range) {
    return store.submit(countRequest(range, false), nanos, Decoders.COUNT);
  }

  @Override
  public CompletableFuture<Usage> usage(KeyRange range) {
    return store.submit(countRequest(range, true), nanos, Decoders.USAGE);
  }

  @Override
  public CompletableFuture<Page> scan(Scan scan) {
    Request request = new Request.Scan(name, Objects.requireNonNull(scan, "scan"), 1);
    return read(request, Decoders.PAGE);
  }

  @Override
  public CompletableFuture<ResultPage<Entry>> page(Scan scan, int size, @Nullable String token) {
    return store.submitPage(name, Objects.requireNonNull(scan, "scan"), size, token, nanos);
  }

  /** Fills a page with one asynchronous scan after another. */
  public CompletableFuture<ResultPage<Entry>> pageByScans(
      Scan scan, int size, @Nullable String token) {
    return AsyncKeyspace.super.page(scan, size, token);
  }

  private <T> CompletableFuture<T> read(Request request, Decoder<T> decoder) {
    CompletableFuture<T> call = store.submit(request, nanos, decoder);
    if (WrappedCalls.isListening()) {
      report(
          request instanceof Request.Scan scan ? startOf(scan.scan()) : request.keys(),
          () -> call.state() == Future.State.SUCCESS);
    }
    return call;
  }

  private <T> CompletableFuture<T> write(Request request, Decoder<T> decoder) {
    EscapedWrites.checkWrite(name);
    return store.submit(request, nanos, decoder);
  }
}
