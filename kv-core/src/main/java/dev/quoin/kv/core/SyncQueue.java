package dev.quoin.kv.core;

import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Writes that have been executed, and wait for the disk before they are answered: those of a
 * standalone node, or asynchronous ones. One thread takes them in order. The sync of the first
 * covers all that are queued by then, so they share it without a thread for each. Thread-safe.
 */
@Internal
public final class SyncQueue {
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final SerialTask drain;

  /** Creates a queue that takes its thread from a scheduler while writes are waiting. */
  public SyncQueue(Scheduler scheduler) {
    this.drain = new SerialTask(scheduler::executeBlocking, this::drain);
  }

  /** Queues a task that awaits a sync and answers its callers. It must handle its own failures. */
  public void add(Runnable answer) {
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
