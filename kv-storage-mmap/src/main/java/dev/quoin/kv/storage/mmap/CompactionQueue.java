package dev.quoin.kv.storage.mmap;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Limits how many engines run a background compaction round at once. The shards of a node get the
 * same load, so they all need compaction at the same moment. Together, their rounds would take the
 * CPUs from requests, and need disk space for a second copy of every shard. Thread-safe.
 */
final class CompactionQueue {
  /** One round can copy while the other syncs. A constant keeps simulations reproducible. */
  static final int MAX_ROUNDS = 2;

  private final Scheduler scheduler;

  @GuardedBy("this")
  private final Queue<Runnable> waiting = new ArrayDeque<>();

  private final BackgroundTask retry;

  @GuardedBy("this")
  private int running;

  CompactionQueue(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.retry =
        new BackgroundTask(
            scheduler,
            Duration.ZERO,
            this::startWaiting,
            StorageListener.logging()::backgroundFailed);
  }

  /** Starts a round on the scheduler, in FIFO order. The round must call {@link #ended} once. */
  synchronized void add(Runnable round) {
    waiting.add(round);
    tryStartWaiting();
  }

  synchronized void ended() {
    running--;
    tryStartWaiting();
  }

  private void tryStartWaiting() {
    try {
      startWaiting();
    } catch (RuntimeException | Error e) {
      retry.request(); // which reports the failure if it persists
    }
  }

  private synchronized void startWaiting() {
    while (running < MAX_ROUNDS && !waiting.isEmpty()) {
      scheduler.execute(waiting.element());
      waiting.remove();
      running++;
    }
  }
}
