package dev.quoin.kv.spi.transaction;

import dev.quoin.kv.Keyspace;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** What transactions need of a store. Thread-safe. */
public interface TransactionalStore {
  /** Returns a keyspace, whose reads are linearizable unless told otherwise. */
  Keyspace keyspace(String name);

  /**
   * Carries a request out. Blocks.
   *
   * @param nanos how long it may take
   */
  Response.Transacted commit(Request.Transact request, long nanos);

  /**
   * As {@link #commit}, without blocking the caller. By default a thread of {@code scheduler}
   * blocks.
   */
  default CompletableFuture<Response.Transacted> commitAsync(
      Request.Transact request, long nanos, Scheduler scheduler) {
    return CompletableFuture.supplyAsync(() -> commit(request, nanos), scheduler::execute);
  }

  /** Waits so long, or less if the store is closed. */
  void pause(Duration time);

  /** Waits for something that another transaction does, or so long, or less if interrupted. */
  default void await(CompletableFuture<?> event, Duration atMost) {
    try {
      event.get(atMost.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      // Whoever waited looks what time it is.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      throw new IllegalStateException("nothing that is waited for here fails", e);
    }
  }
}
