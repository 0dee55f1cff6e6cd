package dev.quoin.kv.server;

import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The writes of a standalone node that have been executed, and wait for the disk before they are
 * answered. One thread takes them in order. The sync of the first covers all that are queued by
 * then, so they share it without a thread for each. Thread-safe.
 */
final class SyncQueue {
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final SerialTask drain;

  SyncQueue(Scheduler scheduler) {
    this.drain = new SerialTask(scheduler::executeBlocking, this::drain);
  }

  /** Queues a task that awaits a sync and answers its callers. It must handle its own failures. */
  void add(Runnable answer) {
    waiting.add(answer);
    try {
      drain.run();
    } catch (RuntimeException | OutOfMemoryError noThread) {
      drain();
    }
  }

  private void drain() {
    for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) {
      next.run();
    }
  }
}
