package dev.quoin.kv.bench.load;

import java.util.concurrent.CompletableFuture;

/** A connection that runs one closed-loop load at a time. */
public interface LoadConnection extends AutoCloseable {
  /** Starts the load. The future completes when it has stopped and all responses have arrived. */
  CompletableFuture<Void> run(Load load);

  @Override
  void close();
}
