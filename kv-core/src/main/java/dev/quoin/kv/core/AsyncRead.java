package dev.quoin.kv.core;

import dev.quoin.kv.internal.call.LargeResults;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An asynchronous read. If its result does not fit, it runs once more when there is room. */
final class AsyncRead<T> extends AsyncCall<T> {
  /** Set before the read is repeated. */
  private LargeResults.@Nullable ReadRoom room;

  AsyncRead(EmbeddedStore store, long nanos, long bytes, Work<T> operation) {
    super(store, nanos, bytes, List.of(), operation);
  }

  @Override
  void begin() {
    run();
  }

  @Override
  void run() {
    runBlocking(done -> succeeded(done.completion(), done.resultBytes()));
  }

  private void succeeded(Runnable completion, long resultBytes) {
    if (resultBytes <= LargeResults.MAX_SMALL_BYTES || room != null) {
      end(completion, resultBytes);
      return;
    }
    LargeResults results = store.accepted.largeResults();
    try {
      if (!results.tryHold(resultBytes, List.of())) {
        results.await(resultBytes, deadline.remainingNanos(), this::repeat, this::fail);
        return;
      }
      results.queue(completion, resultBytes, List.of());
    } catch (RuntimeException | Error noThread) {
      completion.run();
    }
    finish();
  }

  private void repeat(LargeResults.ReadRoom granted) {
    room = granted;
    resume();
  }

  @Override
  void queue(Runnable completion, long resultBytes) {
    if (room == null) {
      store.callbacks.execute(completion, resultBytes);
    } else {
      room.complete(completion);
    }
  }
}
