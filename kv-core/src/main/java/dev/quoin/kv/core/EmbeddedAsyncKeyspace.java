package dev.quoin.kv.core;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Page;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.ResultPage;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Usage;
import dev.quoin.kv.Version;
import dev.quoin.kv.internal.call.AcceptedCalls;
import dev.quoin.kv.internal.call.Edits;
import dev.quoin.kv.internal.call.SharedValues;
import dev.quoin.kv.internal.call.WriteResults;
import dev.quoin.kv.internal.transaction.EscapedWrites;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A keyspace whose calls run on the store's executor. Time in the queue counts toward a call's
 * timeout. A call that times out or is cancelled while it is queued never starts; a write that has
 * started is never abandoned halfway.
 */
final class EmbeddedAsyncKeyspace implements Edits.Async {
  private final EmbeddedStore store;
  private final EmbeddedKeyspace blocking;

  /**
   * Whether each call gets a thread of its own instead; see {@link EmbeddedKeyspace#background}.
   */
  private final boolean isBackground;

  EmbeddedAsyncKeyspace(EmbeddedStore store, EmbeddedKeyspace blocking, boolean isBackground) {
    this.store = store;
    this.blocking = blocking;
    this.isBackground = isBackground;
  }

  @Override
  public String name() {
    return blocking.name();
  }

  @Override
  public Duration timeout() {
    return blocking.timeout();
  }

  @Override
  public Edits.Async withTimeout(Duration timeout) {
    return new EmbeddedAsyncKeyspace(store, blocking.withTimeout(timeout), isBackground);
  }

  @Override
  public CompletableFuture<Optional<Entry>> get(Bytes key, ReadOptions options) {
    EscapedWrites.recordRead(store, name(), key);
    return read(bytes(key), keyspace -> keyspace.get(key, options));
  }

  @Override
  public CompletableFuture<Map<Bytes, Entry>> getAll(Collection<Bytes> keys, ReadOptions options) {
    List<Bytes> copy = List.copyOf(keys);
    EscapedWrites.recordReads(store, name(), copy);
    return read(
        AcceptedCalls.bytesOf(new Request.GetAll(name(), copy, options)),
        keyspace -> keyspace.getAll(copy, options));
  }

  @Override
  public CompletableFuture<Version> put(Bytes key, Bytes value, PutOptions options) {
    return writeValue(key, value, keyspace -> keyspace.put(key, value, options));
  }

  @Override
  public CompletableFuture<Optional<Version>> putIfAbsent(Bytes key, Bytes value) {
    return writeValue(key, value, keyspace -> keyspace.putIfAbsent(key, value));
  }

  @Override
  public CompletableFuture<Optional<Version>> compareAndSet(
      Bytes key, Version expected, Bytes value) {
    return writeValue(key, value, keyspace -> keyspace.compareAndSet(key, expected, value));
  }

  @Override
  public CompletableFuture<Optional<Instant>> expiry(Bytes key) {
    return read(bytes(key), keyspace -> keyspace.expiry(key));
  }

  @Override
  public <T> CompletableFuture<T> update(
      Bytes key, Edit edit, Function<Response.Updated, T> result) {
    return write(
        new Request.Update(name(), key, edit),
        keyspace -> result.apply(keyspace.update(key, edit)));
  }

  @Override
  public <T> CompletableFuture<T> transact(
      Request.Transact request, Function<Response.Transacted, T> result) {
    return write(request, keyspace -> result.apply(keyspace.transact(request)));
  }

  @Override
  public CompletableFuture<Boolean> delete(Bytes key, DeleteOptions options) {
    return write(bytes(key), List.of(), false, keyspace -> keyspace.delete(key, options));
  }

  /** It may take many commits, so it waits for the disk after each of them itself. */
  @Override
  public CompletableFuture<Long> deleteRange(KeyRange range) {
    EscapedWrites.checkWrite(name());
    Function<EmbeddedKeyspace, Long> operation = keyspace -> keyspace.deleteRange(range);
    return isBackground
        ? inBackground(operation)
        : new AsyncWrite<>(
                store, blocking, AcceptedCalls.CALL_BYTES, List.of(), false, false, operation)
            .start();
  }

  @Override
  public CompletableFuture<Version> batch(Batch batch) {
    return write(new Request.Batch(name(), batch), keyspace -> keyspace.batch(batch));
  }

  @Override
  public CompletableFuture<Page> scan(Scan scan) {
    return read(AcceptedCalls.CALL_BYTES, keyspace -> keyspace.scan(scan));
  }

  @Override
  public CompletableFuture<Long> count(KeyRange range) {
    return read(AcceptedCalls.CALL_BYTES, keyspace -> keyspace.count(range));
  }

  @Override
  public CompletableFuture<Usage> usage(KeyRange range) {
    return read(AcceptedCalls.CALL_BYTES, keyspace -> keyspace.usage(range));
  }

  @Override
  public CompletableFuture<ResultPage<Entry>> page(Scan scan, int size, @Nullable String token) {
    return read(AcceptedCalls.CALL_BYTES, keyspace -> keyspace.page(scan, size, token));
  }

  private static long bytes(Bytes key) {
    return (long) AcceptedCalls.CALL_BYTES + key.length();
  }

  private <T> CompletableFuture<T> writeValue(
      Bytes key, Bytes value, Function<EmbeddedKeyspace, T> operation) {
    return write(bytes(key) + value.length(), SharedValues.of(value), false, operation);
  }

  private <T> CompletableFuture<T> write(Request request, Function<EmbeddedKeyspace, T> operation) {
    return write(
        AcceptedCalls.bytesOf(request),
        SharedValues.of(request),
        WriteResults.appliesTo(request),
        operation);
  }

  private <T> CompletableFuture<T> write(
      long bytes,
      List<Bytes> values,
      boolean returnsValues,
      Function<EmbeddedKeyspace, T> operation) {
    EscapedWrites.checkWrite(name());
    return isBackground
        ? inBackground(operation)
        : new AsyncWrite<>(
                store, blocking, bytes, values, returnsValues, store.syncs.canDefer(), operation)
            .start();
  }

  private <T> CompletableFuture<T> read(long bytes, Function<EmbeddedKeyspace, T> operation) {
    return isBackground
        ? inBackground(operation)
        : new AsyncRead<>(store, blocking, bytes, operation).start();
  }

  private <T> CompletableFuture<T> inBackground(Function<EmbeddedKeyspace, T> operation) {
    return CompletableFuture.supplyAsync(
        () -> operation.apply(blocking), store.options.platform().scheduler()::execute);
  }
}
