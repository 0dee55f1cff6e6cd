package dev.quoin.kv.core;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Page;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.ResultPage;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.internal.Edits;
import dev.quoin.kv.spi.internal.EscapedWrites;
import dev.quoin.kv.spi.internal.ResponseSize;
import dev.quoin.kv.spi.internal.call.AcceptedCalls;
import dev.quoin.kv.spi.lease.Leases;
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
  /** The approximate size of an exception with its stack trace. */
  private static final int FAILURE_BYTES = 1 << 10;

  private final EmbeddedStore store;
  private final EmbeddedKeyspace blocking;

  EmbeddedAsyncKeyspace(EmbeddedStore store, EmbeddedKeyspace blocking) {
    this.store = store;
    this.blocking = blocking;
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
    return new EmbeddedAsyncKeyspace(store, blocking.withTimeout(timeout));
  }

  @Override
  public CompletableFuture<Optional<Entry>> get(Bytes key, ReadOptions options) {
    return call(bytes(key), keyspace -> keyspace.get(key, options));
  }

  @Override
  public CompletableFuture<Map<Bytes, Entry>> getAll(Collection<Bytes> keys, ReadOptions options) {
    List<Bytes> copy = List.copyOf(keys);
    return call(
        AcceptedCalls.bytesOf(new Request.GetAll(name(), copy, options)),
        keyspace -> keyspace.getAll(copy, options));
  }

  @Override
  public CompletableFuture<Version> put(Bytes key, Bytes value, PutOptions options) {
    return write(bytes(key) + value.length(), keyspace -> keyspace.put(key, value, options));
  }

  @Override
  public CompletableFuture<Optional<Version>> putIfAbsent(Bytes key, Bytes value) {
    return write(bytes(key) + value.length(), keyspace -> keyspace.putIfAbsent(key, value));
  }

  @Override
  public CompletableFuture<Optional<Version>> compareAndSet(
      Bytes key, Version expected, Bytes value) {
    return write(
        bytes(key) + value.length(), keyspace -> keyspace.compareAndSet(key, expected, value));
  }

  @Override
  public CompletableFuture<Optional<Instant>> expiry(Bytes key) {
    return call(bytes(key), keyspace -> keyspace.expiry(key));
  }

  @Override
  public <T> CompletableFuture<T> update(
      Bytes key, Edit edit, Function<Response.Updated, T> result) {
    return write(
        AcceptedCalls.bytesOf(new Request.Update(name(), key, edit)),
        keyspace -> result.apply(keyspace.update(key, edit)));
  }

  @Override
  public CompletableFuture<Boolean> delete(Bytes key, DeleteOptions options) {
    return write(bytes(key), keyspace -> keyspace.delete(key, options));
  }

  @Override
  public CompletableFuture<Long> deleteRange(KeyRange range) {
    return write(AcceptedCalls.CALL_BYTES, keyspace -> keyspace.deleteRange(range));
  }

  @Override
  public CompletableFuture<Version> batch(Batch batch) {
    return write(
        AcceptedCalls.bytesOf(new Request.Batch(name(), batch)), keyspace -> keyspace.batch(batch));
  }

  @Override
  public CompletableFuture<Page> scan(Scan scan) {
    return call(AcceptedCalls.CALL_BYTES, keyspace -> keyspace.scan(scan));
  }

  @Override
  public CompletableFuture<Long> count(KeyRange range) {
    return call(AcceptedCalls.CALL_BYTES, keyspace -> keyspace.count(range));
  }

  @Override
  public CompletableFuture<ResultPage<Entry>> page(Scan scan, int size, @Nullable String token) {
    return call(AcceptedCalls.CALL_BYTES, keyspace -> keyspace.page(scan, size, token));
  }

  private static long bytes(Bytes key) {
    return (long) AcceptedCalls.CALL_BYTES + key.length();
  }

  private <T> CompletableFuture<T> write(long bytes, Function<EmbeddedKeyspace, T> operation) {
    EscapedWrites.checkWrite(name());
    return call(bytes, operation);
  }

  private <T> CompletableFuture<T> call(long bytes, Function<EmbeddedKeyspace, T> operation) {
    CompletableFuture<T> future = new CompletableFuture<>();
    Deadline deadline = new Deadline(store.clock, timeout());
    KvException refusal = checkRoom();
    if (refusal == null) {
      refusal =
          store.execute(
              isForLeases() ? AcceptedCalls.EXEMPT : bytes, () -> run(operation, deadline, future));
    }
    if (refusal != null) {
      future.completeExceptionally(refusal);
    }
    return future;
  }

  /**
   * The small reads with which a lease checks its locks are never rejected, or it would be lost.
   */
  private boolean isForLeases() {
    return name().equals(Leases.KEYSPACE);
  }

  private @Nullable KvException checkRoom() {
    return isForLeases() ? null : store.callbacks.checkRoom();
  }

  private <T> void run(
      Function<EmbeddedKeyspace, T> operation, Deadline deadline, CompletableFuture<T> future) {
    if (future.isDone()) {
      return;
    }
    T result;
    try {
      deadline.check(Outcome.NOT_APPLIED);
      KvException noRoom = checkRoom();
      if (noRoom != null) {
        throw noRoom;
      }
      Duration remaining = Duration.ofNanos(Math.max(1, deadline.remainingNanos()));
      result = operation.apply(blocking.withTimeout(remaining));
    } catch (RuntimeException | Error e) {
      fail(future, e);
      return;
    }
    try {
      store.callbacks.execute(() -> future.complete(result), heapBytes(result));
    } catch (RuntimeException | Error noThread) {
      // Occupying the executor is better than never completing.
      future.complete(result);
    }
  }

  private static long heapBytes(@Nullable Object result) {
    if (result instanceof Entry entry) {
      return ResponseSize.heapBytes(List.of(entry));
    } else if (result instanceof Page page) {
      return ResponseSize.heapBytes(page.entries());
    } else if (result instanceof ResultPage<?> page) {
      return page.entries().stream().mapToLong(EmbeddedAsyncKeyspace::heapBytes).sum();
    } else if (result instanceof Map<?, ?> entries) {
      return entries.values().stream().mapToLong(EmbeddedAsyncKeyspace::heapBytes).sum();
    }
    return result instanceof Optional<?> found ? heapBytes(found.orElse(null)) : 0;
  }

  private void fail(CompletableFuture<?> future, Throwable failure) {
    try {
      store.callbacks.execute(() -> future.completeExceptionally(failure), FAILURE_BYTES);
    } catch (RuntimeException | Error noThread) {
      future.completeExceptionally(failure);
    }
  }
}
