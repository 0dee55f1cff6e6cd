package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.Result;
import java.util.concurrent.CompletableFuture;

/**
 * Receives the outcome of a command: exactly one of {@link #applied} and {@link #failed}. The
 * commands of a log entry are completed in one pass, on the thread that applied it, so the methods
 * must be fast and must not throw.
 */
public interface Completion {
  /** Reports the result, and the index of the log entry that contains the command. */
  void applied(long index, Result result);

  void failed(KvException failure);

  /** Returns whether the command may be dropped, if it has not been proposed yet. */
  default boolean isDone() {
    return false;
  }

  /** A completion for callers that need a future. Cancelling it drops an unproposed command. */
  final class Future extends CompletableFuture<Applied> implements Completion {
    @Override
    public void applied(long index, Result result) {
      complete(new Applied(index, result));
    }

    @Override
    public void failed(KvException failure) {
      completeExceptionally(failure);
    }
  }
}
