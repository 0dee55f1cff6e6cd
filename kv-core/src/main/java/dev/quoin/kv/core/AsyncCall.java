package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Page;
import dev.quoin.kv.ResultPage;
import dev.quoin.kv.internal.wire.ResponseSize;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An asynchronous call of an embedded store, from its admission to the completion of its future.
 * Only an {@link AsyncRead} can run its operation again.
 */
abstract sealed class AsyncCall<T> permits AsyncRead, AsyncWrite {
  /** The approximate size of an exception with its stack trace. */
  private static final int FAILURE_BYTES = 1 << 10;

  /** The completion of the future with a result, and the heap that this result holds. */
  record Done(Runnable completion, long resultBytes) {}

  /** The work of a call, which takes what is left of its timeout. */
  interface Work<T> {
    T run(LocalStore view, long nanos);
  }

  final EmbeddedStore store;
  final Deadline deadline;
  private final Work<T> operation;
  private final CompletableFuture<T> future = new CompletableFuture<>();

  private final long bytes;
  private final List<Bytes> values;

  /** Creates a call that holds {@code bytes} of heap, including its large {@code values}. */
  AsyncCall(EmbeddedStore store, long nanos, long bytes, List<Bytes> values, Work<T> operation) {
    this.store = store;
    this.operation = operation;
    this.deadline = Deadline.after(store.clock, nanos);

    this.bytes = bytes;
    this.values = values;
  }

  final CompletableFuture<T> start() {
    KvException refusal = store.callbacks.checkRoom();
    refusal = refusal != null ? refusal : store.accept(bytes, values);
    if (refusal != null) {
      future.completeExceptionally(refusal);
      return future;
    }
    try {
      store.execute(this::begin);
    } catch (RuntimeException | Error noThread) {
      finish();
      throw noThread;
    }
    return future;
  }

  /** Executes the operation, blocking, and passes on its result. */
  final void runBlocking(Consumer<Done> next) {
    Done done;
    try {
      done = execute(store.local);
    } catch (RuntimeException | Error e) {
      fail(e);
      return;
    }
    next.accept(done);
  }

  /** The first step on the store's executor, which leads to {@link #run}. */
  abstract void begin();

  /** Executes the operation on the store's executor, and ends the call now or later. */
  abstract void run();

  /** Queues the completion of the future, and gives up any room that the call has reserved. */
  abstract void queue(Runnable completion, long resultBytes);

  /** Applies the operation, unless the call has timed out or was cancelled in the queue. */
  final Done execute(LocalStore view) {
    if (future.isDone()) {
      return new Done(() -> {}, 0);
    }
    deadline.check(Outcome.NOT_APPLIED);
    T result = operation.run(view, Math.max(1, deadline.remainingNanos()));
    return new Done(() -> future.complete(result), heapBytes(result));
  }

  /** Runs the operation on the store's executor, after a wait for room. */
  final void resume() {
    try {
      store.execute(this::run);
    } catch (RuntimeException | Error noThread) {
      fail(noThread);
    }
  }

  final void fail(Throwable failure) {
    end(() -> future.completeExceptionally(failure), FAILURE_BYTES);
  }

  final void end(Runnable completion, long resultBytes) {
    try {
      queue(completion, resultBytes);
    } catch (RuntimeException | Error noThread) {
      // Occupying the executor is better than never completing.
      completion.run();
    } finally {
      finish();
    }
  }

  final void finish() {
    store.finish(bytes, values);
  }

  private static long heapBytes(@Nullable Object result) {
    return switch (result) {
      case Entry entry -> ResponseSize.heapBytes(List.of(entry));
      case Page page -> ResponseSize.heapBytes(page.entries());
      case ResultPage<?> page -> page.entries().stream().mapToLong(AsyncCall::heapBytes).sum();
      case Map<?, ?> entries -> entries.values().stream().mapToLong(AsyncCall::heapBytes).sum();
      case Optional<?> found -> heapBytes(found.orElse(null));
      case null, default -> 0;
    };
  }
}
