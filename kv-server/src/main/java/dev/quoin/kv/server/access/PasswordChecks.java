package dev.quoin.kv.server.access;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.server.dispatch.FairQueue;
import dev.quoin.kv.spi.runtime.Once;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Runs password checks one at a time on the scheduler. Each takes about 100 ms of CPU time, so this
 * limits unauthenticated clients to one core. Client hosts take turns, and so do the user names of
 * one host, which may be a proxy. Equal checks that wait together run once. Thread-safe.
 */
final class PasswordChecks {
  static final int MAX_WAITING = 1_000;

  private record Waiter(Bytes key, Once<Boolean> check, CompletableFuture<Boolean> result) {}

  private final FairQueue<Waiter> waiting = new FairQueue<>(MAX_WAITING);
  private final Map<Bytes, Once<Boolean>> pending = new ConcurrentHashMap<>();
  private final SerialTask worker;

  PasswordChecks(Scheduler scheduler) {
    this.worker = new SerialTask(scheduler::execute, this::work);
  }

  /**
   * Queues a check. The result fails with OVERLOADED if the queue has no room for it.
   *
   * @param key equal only for checks that have the same result
   */
  CompletableFuture<Boolean> add(String host, String user, Bytes key, Supplier<Boolean> check) {
    Waiter added =
        new Waiter(
            key,
            pending.computeIfAbsent(key, first -> new Once<>(check)),
            new CompletableFuture<>());
    Waiter dropped = waiting.add(added, host, user);
    if (dropped != null) {
      pending.remove(dropped.key, dropped.check);
      dropped.result.completeExceptionally(
          KvException.notApplied(
              ErrorCode.OVERLOADED, "too many password checks are queued; try again later"));
    }
    worker.run();
    return added.result;
  }

  private void work() {
    for (Waiter next = waiting.poll(); next != null; next = waiting.poll()) {
      try {
        next.result.complete(next.check.get());
      } catch (RuntimeException | Error e) {
        next.result.completeExceptionally(e);
      } finally {
        pending.remove(next.key, next.check);
      }
    }
  }
}
