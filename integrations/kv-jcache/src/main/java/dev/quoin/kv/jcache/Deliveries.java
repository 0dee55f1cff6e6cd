package dev.quoin.kv.jcache;

import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Events of one cache that a background thread delivers in order. Room for an event is reserved
 * before it is added. The queues of all caches share a limit in bytes. Thread-safe.
 */
final class Deliveries {
  /** The approximate size of the objects around an event's key and values. */
  private static final int OVERHEAD_BYTES = 256;

  /** A smaller queue is never full, so that a stuck listener does not stop other caches. */
  private static final int MIN_BYTES = 64 << 10;

  private static final AtomicLong PROCESS_BYTES = new AtomicLong();

  private record Delivery(Runnable task, long bytes) {}

  private final Platform platform;
  private final Consumer<Throwable> failures;

  /** Includes the delivery in progress. This and the following fields are guarded by this. */
  private final Queue<Delivery> queue = new ArrayDeque<>();

  /** The reserved room, which includes that of the queued events. */
  private long bytes;

  private boolean isWatchWaiting;
  private boolean isDraining;
  private @Nullable Thread drainer;

  Deliveries(Platform platform, Consumer<Throwable> failures) {
    this.platform = platform;
    this.failures = failures;
  }

  /**
   * Reserves room for a writer's event, and returns false if there is none within the timeout. A
   * listener cannot wait for itself, so its own writes may exceed the limit by as much again.
   */
  synchronized boolean reserve(long eventBytes, Duration timeout) {
    boolean hasRoom =
        Thread.currentThread().equals(drainer)
            ? !isFull(2)
            : awaitRoom(() -> isFull(1), timeout.toNanos());
    count(hasRoom ? OVERHEAD_BYTES + eventBytes : 0);
    return hasRoom;
  }

  /**
   * Reserves room for an event of the watch, whose further changes wait in the store's history. It
   * does not wait for an empty queue, because only the watch can add the reserved events.
   */
  synchronized void reserveForWatch(long eventBytes) {
    isWatchWaiting = true;
    var _ = awaitRoom(() -> isFull(1) && !queue.isEmpty(), Long.MAX_VALUE);
    isWatchWaiting = false;
    count(OVERHEAD_BYTES + eventBytes);
  }

  synchronized boolean isWatchWaiting() {
    return isWatchWaiting && isFull(1);
  }

  synchronized boolean isCallerDelivering() {
    return Thread.currentThread().equals(drainer);
  }

  /** Waits until no event is queued or has reserved room, unless the caller is delivering one. */
  synchronized void awaitIdle(Duration timeout) {
    var _ = awaitRoom(() -> bytes > 0 && !isCallerDelivering(), timeout.toNanos());
  }

  /** Frees the room of an event that will not be added. */
  synchronized void release(long eventBytes) {
    count(-OVERHEAD_BYTES - eventBytes);
    notifyAll();
  }

  /** Queues the deliveries of an event for which room is reserved. Does not block. */
  synchronized void add(List<Runnable> tasks, long eventBytes) {
    for (int i = 0; i < tasks.size(); i++) {
      boolean isLast = i == tasks.size() - 1;
      queue.add(new Delivery(tasks.get(i), isLast ? OVERHEAD_BYTES + eventBytes : 0));
    }
    if (!isDraining) {
      platform.scheduler().execute(this::drain);
      isDraining = true;
    }
  }

  private void count(long more) {
    bytes += more;
    PROCESS_BYTES.addAndGet(more);
  }

  private boolean isFull(int limits) {
    long limit = limits * Share.JCACHE_EVENTS.of(ProcessMemory.limitBytes());
    return bytes >= (long) limits * MIN_BYTES && PROCESS_BYTES.get() >= limit;
  }

  private boolean awaitRoom(BooleanSupplier isFull, long timeoutNanos) {
    return Monitors.await(this, () -> !isFull.getAsBoolean(), timeoutNanos, platform.clock());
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
