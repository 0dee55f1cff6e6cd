package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Page;
import dev.quoin.kv.ResultPage;
import dev.quoin.kv.spi.internal.ResponseSize;
import dev.quoin.kv.spi.internal.call.LargeResults;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An asynchronous call of an embedded store, from its admission to the completion of its future.
 */
final class AsyncCall<T> {
  /** The approximate size of an exception with its stack trace. */
  private static final int FAILURE_BYTES = 1 << 10;

  private final EmbeddedStore store;
  private final EmbeddedKeyspace keyspace;
  private final Function<EmbeddedKeyspace, T> operation;
  private final Deadline deadline;
  private final CompletableFuture<T> future = new CompletableFuture<>();

  private final long bytes;
  private final List<Bytes> values;

  /** Set before a read is repeated. */
  private LargeResults.@Nullable Reservation reservation;

  /** Creates a call that holds {@code bytes} of heap, including its large {@code values}. */
  AsyncCall(
      EmbeddedStore store,
      EmbeddedKeyspace keyspace,
      long bytes,
      List<Bytes> values,
      Function<EmbeddedKeyspace, T> operation) {
    this.store = store;
    this.keyspace = keyspace;
    this.operation = operation;
    this.deadline = new Deadline(store.clock, keyspace.timeout());

    this.bytes = bytes;
    this.values = values;
  }

  CompletableFuture<T> start() {
    KvException refusal = store.callbacks.checkRoom();
    refusal = refusal != null ? refusal : store.accept(bytes, values);
    if (refusal != null) {
      future.completeExceptionally(refusal);
      return future;
    }
    try {
      store.execute(this::run);
    } catch (RuntimeException | Error noThread) {
      store.finish(bytes, values);
      throw noThread;
    }
    return future;
  }

  private void run() {
    if (future.isDone()) {
      end(() -> {}, 0);
      return;
    }
    T result;
    try {
      deadline.check(Outcome.NOT_APPLIED);
      Duration remaining = Duration.ofNanos(Math.max(1, deadline.remainingNanos()));
      result = operation.apply(keyspace.withTimeout(remaining));
    } catch (RuntimeException | Error e) {
      fail(e);
      return;
    }
    Runnable completion = () -> future.complete(result);
    // Only reads have large results.
    long size = heapBytes(result);
    if (size <= LargeResults.MAX_SMALL_BYTES || reservation != null) {
      end(completion, size);
    } else {
      endOrWait(completion, size);
    }
  }

  private void endOrWait(Runnable completion, long size) {
    LargeResults results = store.accepted.largeResults();
    try {
      if (!results.offer(completion, size, List.of())) {
        results.await(size, deadline.remainingNanos(), this::repeat, this::fail);
        return;
      }
    } catch (RuntimeException | Error noThread) {
      completion.run();
    }
    store.finish(bytes, values);
  }

  private void repeat(LargeResults.Reservation granted) {
    reservation = granted;
    try {
      store.execute(this::run);
    } catch (RuntimeException | Error noThread) {
      fail(noThread);
    }
  }

  private void fail(Throwable failure) {
    end(() -> future.completeExceptionally(failure), FAILURE_BYTES);
  }

  private void end(Runnable completion, long resultBytes) {
    try {
      if (reservation == null) {
        store.callbacks.execute(completion, resultBytes);
      } else {
        reservation.complete(completion);
      }
    } catch (RuntimeException | Error noThread) {
      // Occupying the executor is better than never completing.
      completion.run();
    } finally {
      store.finish(bytes, values);
    }
  }

  private static long heapBytes(@Nullable Object result) {
    if (result instanceof Entry entry) {
      return ResponseSize.heapBytes(List.of(entry));
    } else if (result instanceof Page page) {
      return ResponseSize.heapBytes(page.entries());
    } else if (result instanceof ResultPage<?> page) {
      return page.entries().stream().mapToLong(AsyncCall::heapBytes).sum();
    } else if (result instanceof Map<?, ?> entries) {
      return entries.values().stream().mapToLong(AsyncCall::heapBytes).sum();
    }
    return result instanceof Optional<?> found ? heapBytes(found.orElse(null)) : 0;
  }
}
