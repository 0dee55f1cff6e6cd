package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.internal.call.WriteResults;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An asynchronous write, which runs at most once. If it returns values, it first reserves room. */
final class AsyncWrite<T> extends AsyncCall<T> {
  private final WriteResults.@Nullable WriteRoom room;

  AsyncWrite(
      EmbeddedStore store,
      EmbeddedKeyspace keyspace,
      long bytes,
      List<Bytes> values,
      boolean returnsValues,
      Function<EmbeddedKeyspace, T> operation) {
    super(store, keyspace, bytes, values, operation);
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
    end(completion, resultBytes);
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
