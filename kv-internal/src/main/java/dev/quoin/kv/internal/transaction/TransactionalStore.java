package dev.quoin.kv.internal.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.internal.call.BlockingKeyspace;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/**
 * The store operations that {@code TransactionRunner} needs. Implementations must be thread-safe.
 */
public interface TransactionalStore {
  /** Returns the named keyspace, whose reads must be linearizable by default. */
  Keyspace keyspace(String name);

  /**
   * Returns the keyspace for gets whose results the commit will validate. They may be stale, if
   * that saves time, but must include this store's own earlier writes.
   */
  default Keyspace validatedReads(String name) {
    return keyspace(name);
  }

  /** Reads one page of each scan. A remote store reads them concurrently. */
  default List<Page> scanAll(String name, List<Scan> scans) {
    Keyspace keyspace = keyspace(name);
    return keyspace instanceof BlockingKeyspace remote
        ? remote.scanAll(scans)
        : scans.stream().map(keyspace::scan).toList();
  }

  /**
   * Starts to ask for the current number of a keyspace. The result waits for the answer, which is 0
   * if the keyspace does not exist or the store has no numbers.
   *
   * @param nanos the time limit in nanoseconds
   */
  default IntSupplier askKeyspaceNumber(String name, long nanos) {
    return () -> 0;
  }

  /**
   * Executes a transaction request atomically, blocking until it completes. A failed check is
   * reported in the response, not as an exception. A store that does not know a kind of check must
   * reject the request with {@code UNSUPPORTED}.
   *
   * @param nanos the time limit in nanoseconds
   */
  Response.Transacted commit(Request.Transact request, long nanos);

  /**
   * Blocks until the writes to a key that a read may have seen are durable. A transaction calls
   * this instead of committing if that read is all it has done. By default, reads see only durable
   * writes.
   *
   * @param nanos the time limit in nanoseconds
   */
  default void awaitDurable(String keyspace, Bytes key, long nanos) {}

  /** Runs {@link #commit} asynchronously, by default on a thread of {@code scheduler}. */
  default CompletableFuture<Response.Transacted> commitAsync(
      Request.Transact request, long nanos, Scheduler scheduler) {
    return CompletableFuture.supplyAsync(() -> commit(request, nanos), scheduler::executeBlocking);
  }

  /** Sleeps for the given time. May return early if the store is closed. */
  void pause(Duration time);
}
