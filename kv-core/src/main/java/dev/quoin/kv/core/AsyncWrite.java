package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.internal.call.WriteResults;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An asynchronous write, which runs at most once. If it returns values, it first reserves room. */
final class AsyncWrite<T> extends AsyncCall<T> implements SyncGroup.Answer<AsyncCall.Done> {
  private final WriteResults.@Nullable WriteRoom room;

  /** Whether it waits for the disk without a thread, so that a burst of calls shares few syncs. */
  private final boolean defersSync;

  private final StoreMeters.@Nullable UnsyncedCall metered;

  AsyncWrite(
      EmbeddedStore store,
      long nanos,
      long bytes,
      List<Bytes> values,
      boolean returnsValues,
      boolean defersSync,
      Work<T> operation) {
    super(store, nanos, bytes, values, operation);
    this.metered = defersSync ? store.meters.beginUnsynced() : null;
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
  void run() {
    if (defersSync) {
      SyncGroup.submit(store, group -> execute(store.local.in(group, metered)), this);
    } else {
      runBlocking(this::succeeded);
    }
  }

  @Override
  public void succeeded(Done done) {
    record(null);
    end(done.completion(), done.resultBytes());
  }

  @Override
  public void failed(Throwable failure) {
    record(failure);
    fail(failure);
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
