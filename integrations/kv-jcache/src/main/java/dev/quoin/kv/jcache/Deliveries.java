package dev.quoin.kv.jcache;

import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import javax.cache.event.CacheEntryListenerException;
import org.jspecify.annotations.Nullable;

/**
 * The events of one cache that wait for its asynchronous listeners, which receive them in order.
 * The queues of all caches share a limit in bytes, at which a writer waits. Thread-safe.
 */
final class Deliveries {
  /** The approximate size of the objects around an event's key and values. */
  private static final int OVERHEAD_BYTES = 256;

  /** A smaller queue is never full, so that a stuck listener does not stop other caches. */
  private static final int MIN_BYTES = 64 << 10;

  private static final int SHARE_OF_BUDGET = 8;

  /** Other queues free memory without notifying this one. */
  private static final long RECHECK_NANOS = Duration.ofMillis(100).toNanos();

  private static final AtomicLong PROCESS_BYTES = new AtomicLong();

  private record Delivery(Runnable task, long bytes) {}

  private final Platform platform;
  private final Consumer<Throwable> failures;

  /** Includes the delivery in progress. This and the following fields are guarded by this. */
  private final Queue<Delivery> queue = new ArrayDeque<>();

  private long bytes;
  private boolean isDraining;
  private @Nullable Thread drainer;

  Deliveries(Platform platform, Consumer<Throwable> failures) {
    this.platform = platform;
    this.failures = failures;
  }

  /**
   * Queues a delivery, after waiting for room. A listener cannot wait for itself, so the events of
   * its own writes may exceed the limit by as much again.
   *
   * @throws CacheEntryListenerException if there is no room within the timeout
   */
  synchronized void add(Runnable task, long eventBytes, Duration timeout) {
    if (Thread.currentThread().equals(drainer) ? isFull(2) : !awaitRoom(timeout)) {
      throw new CacheEntryListenerException(
          "The entry was changed, but an asynchronous listener misses the event, because %s bytes of events are waiting for it"
              .formatted(bytes));
    }
    if (!isDraining) {
      platform.scheduler().execute(this::drain);
      isDraining = true;
    }
    Delivery delivery = new Delivery(task, OVERHEAD_BYTES + eventBytes);
    queue.add(delivery);
    count(delivery.bytes);
  }

  private void count(long more) {
    bytes += more;
    PROCESS_BYTES.addAndGet(more);
  }

  private boolean isFull(int limits) {
    long limit = limits * (ProcessMemory.limitBytes() / SHARE_OF_BUDGET);
    return bytes >= (long) limits * MIN_BYTES && PROCESS_BYTES.get() >= limit;
  }

  private boolean awaitRoom(Duration timeout) {
    long start = platform.clock().nanos();
    try {
      while (isFull(1)) {
        long left = TimeUnit.NANOSECONDS.convert(timeout) - (platform.clock().nanos() - start);
        if (left <= 0) {
          return false;
        }
        TimeUnit.NANOSECONDS.timedWait(this, Math.min(left, RECHECK_NANOS));
      }
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void drain() {
    for (Runnable task = next(); task != null; task = next()) {
      try {
        task.run();
      } catch (Throwable e) {
        report(e);
      }
      // Do not let one listener's interrupt status leak into the next.
      Thread.interrupted();
    }
  }

  private void report(Throwable failure) {
    try {
      failures.accept(failure);
    } catch (RuntimeException | Error e) {
      // Logging needs memory, and the remaining events must still be delivered.
    }
  }

  /** Removes the delivery that has just ended, if any, and returns the next. */
  private synchronized @Nullable Runnable next() {
    if (drainer != null) {
      count(-queue.remove().bytes);
      notifyAll();
    }
    Delivery next = queue.peek();
    isDraining = next != null;
    drainer = next == null ? null : Thread.currentThread();
    return next == null ? null : next.task;
  }
}
