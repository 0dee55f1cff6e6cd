package dev.quoin.kv.bench.cluster.store;

import dev.quoin.kv.bench.load.Operation;
import java.util.concurrent.CompletableFuture;

/** A replicated store under test, accessed through its regular client library. Thread-safe. */
public interface Store extends AutoCloseable {
  /** Returns the store's name in the report. */
  String name();

  /** Describes the store's endpoints and client for the report header. */
  String describe();

  /**
   * Reads or writes one key of the payload without blocking.
   *
   * @return a future that fails if the call fails, or if a read returns no value or one of the
   *     wrong size
   */
  CompletableFuture<?> call(Operation operation, int key);

  @Override
  void close();
}
