package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.internal.call.WriteResults;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An asynchronous write, which runs at most once. If it returns values, it first reserves room. */
final class AsyncWrite<T> extends AsyncCall<T> {
  private final WriteResults.@Nullable WriteRoom room;

  /** Whether it waits for the disk without a thread, so that a burst of calls shares few syncs. */
  private final boolean defersSync;

  private final StoreMeters.@Nullable UnsyncedCall metered;

  AsyncWrite(
      EmbeddedStore store,
      EmbeddedKeyspace keyspace,
      long bytes,
      List<Bytes> values,
      boolean returnsValues,
      boolean defersSync,
      Function<EmbeddedKeyspace, T> operation) {
    StoreMeters.UnsyncedCall call = defersSync ? store.meters.beginUnsynced() : null;
    super(
        store,
        keyspace,
        bytes,
        values,
        defersSync ? view -> operation.apply(view.syncedByCaller(call)) : operation);
    this.metered = call;
    this.defersSync = defersSync;
    this.room = returnsValues ? store.accepted.writeResults().newRoom() : null;
  }

  /** Reserves only now, so that the calls in the executor's queue hold no room. */
  @Override
  void begin() {
    if (room == null || room.tryAcquire()) {
      run();
      return;
    }
    try {
      room.await(deadline.remainingNanos(), this::resume, this::fail);
    } catch (RuntimeException | Error noThread) {
      fail(noThread);
    }
  }

  @Override
  void succeeded(Runnable completion, long resultBytes) {
    if (!defersSync) {
      end(completion, resultBytes);
      return;
    }
    long ticket = store.syncs.last();
    store.asyncSyncs.add(() -> {
      try {
        store.syncs.await(ticket);
      } catch (RuntimeException | Error e) {
        record(e);
        fail(e);
        return;
      }
      record(null);
      end(completion, resultBytes);
    });
  }

  /** A refusal, such as a failed condition, may depend on a write that is not durable yet. */
  @Override
  void refused(Throwable failure) {
    if (!defersSync) {
      fail(failure);
      return;
    }
    long ticket = store.syncs.last();
    store.asyncSyncs.add(() -> {
      try {
        store.syncs.await(ticket);
      } catch (RuntimeException | Error e) {
        failure.addSuppressed(e);
      }
      record(failure);
      fail(failure);
    });
  }

  private void record(@Nullable Throwable failure) {
    if (metered != null) {
      metered.end(failure);
    }
  }

  @Override
  void queue(Runnable completion, long resultBytes) {
    if (room == null) {
      store.callbacks.execute(completion, resultBytes);
    } else {
      store.accepted.complete(room, completion, resultBytes);
    }
  }
}
