package dev.quoin.kv.bench.cluster.store;

import dev.quoin.kv.bench.load.Batches;
import dev.quoin.kv.bench.load.Load;
import dev.quoin.kv.bench.load.LoadConnection;
import dev.quoin.kv.bench.load.LoadTarget;
import dev.quoin.kv.internal.concurrent.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A store whose logical clients are threads, each of which blocks on one write at a time. */
public record BlockingWriters(Store store) implements LoadTarget {
  @Override
  public CompletableFuture<LoadConnection> connect() {
    return CompletableFuture.completedFuture(
        new Client(store, Executors.newSingleThreadExecutor()));
  }

  @Override
  public double cpuNanos() {
    return store.cpuNanos();
  }

  private record Client(Store store, ExecutorService thread) implements LoadConnection {
    @Override
    public CompletableFuture<Void> run(Load load) {
      // The thread queues its own next write, so it is never handed over.
      return new Batches(
              load, (batches, requests) -> thread.execute(() -> write(batches, requests)))
          .start();
    }

    private void write(Batches batches, int requests) {
      for (int i = 0; i < requests; i++) {
        Throwable failure = null;
        try {
          store.put(batches.load().nextKey());
        } catch (RuntimeException e) {
          failure = Futures.unwrap(e);
        }
        Store.ended(batches, failure);
      }
    }

    @Override
    public void close() {
      thread.shutdownNow();
    }
  }
}
