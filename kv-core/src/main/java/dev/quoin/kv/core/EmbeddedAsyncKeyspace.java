package dev.quoin.kv.core;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Page;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.internal.Edits;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A keyspace whose calls run on the store's threads. A call's time runs while it waits for one; it
 * is given up before it began, never in the middle of a write. A future that was cancelled before
 * its call began keeps the call from beginning.
 */
final class EmbeddedAsyncKeyspace implements Edits.Async {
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
    return call(keyspace -> keyspace.get(key, options));
  }

  @Override
  public CompletableFuture<Map<Bytes, Entry>> getAll(Collection<Bytes> keys, ReadOptions options) {
    List<Bytes> copy = List.copyOf(keys);
    return call(keyspace -> keyspace.getAll(copy, options));
  }

  @Override
  public CompletableFuture<Version> put(Bytes key, Bytes value, PutOptions options) {
    return call(keyspace -> keyspace.put(key, value, options));
  }

  @Override
  public CompletableFuture<Optional<Version>> putIfAbsent(Bytes key, Bytes value) {
    return call(keyspace -> keyspace.putIfAbsent(key, value));
  }

  @Override
  public CompletableFuture<Optional<Version>> compareAndSet(
      Bytes key, Version expected, Bytes value) {
    return call(keyspace -> keyspace.compareAndSet(key, expected, value));
  }

  @Override
  public CompletableFuture<Optional<Instant>> expiry(Bytes key) {
    return call(keyspace -> keyspace.expiry(key));
  }

  @Override
  public <T> CompletableFuture<T> update(
      Bytes key, Edit edit, Function<Response.Updated, T> result) {
    return call(keyspace -> result.apply(keyspace.update(key, edit)));
  }

  @Override
  public CompletableFuture<Boolean> delete(Bytes key, DeleteOptions options) {
    return call(keyspace -> keyspace.delete(key, options));
  }

  @Override
  public CompletableFuture<Long> deleteRange(KeyRange range) {
    return call(keyspace -> keyspace.deleteRange(range));
  }

  @Override
  public CompletableFuture<Version> batch(Batch batch) {
    return call(keyspace -> keyspace.batch(batch));
  }

  @Override
  public CompletableFuture<Page> scan(Scan scan) {
    return call(keyspace -> keyspace.scan(scan));
  }

  @Override
  public CompletableFuture<Long> count(KeyRange range) {
    return call(keyspace -> keyspace.count(range));
  }

  private <T> CompletableFuture<T> call(Function<EmbeddedKeyspace, T> verb) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    Deadline deadline = new Deadline(store.clock, timeout());
    if (!store.execute(() -> run(verb, deadline, answer))) {
      answer.completeExceptionally(
          KvException.notApplied(
              ErrorCode.OVERLOADED,
              "more than %s asynchronous calls are waiting".formatted(store.options.asyncQueue())));
    }
    return answer;
  }

  private <T> void run(
      Function<EmbeddedKeyspace, T> verb, Deadline deadline, CompletableFuture<T> answer) {
    if (answer.isDone()) {
      return;
    }
    try {
      deadline.check(Outcome.NOT_APPLIED);
      Duration left = Duration.ofNanos(Math.max(1, deadline.remainingNanos()));
      T result = verb.apply(blocking.withTimeout(left));
      store.callbacks.execute(() -> answer.complete(result));
    } catch (RuntimeException | Error e) {
      store.callbacks.execute(() -> answer.completeExceptionally(e));
    }
  }
}
