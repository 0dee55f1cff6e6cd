package dev.quoin.kv.client.call;

import dev.quoin.kv.spi.event.ListenerGuard;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Runs a listener's events on the scheduler, in order and one at a time. A listener that blocks
 * holds one thread, and loses the events that do not fit in the queue. Thread-safe.
 */
final class EventQueue {
  static final int CAPACITY = 65_536;

  private final Queue<Runnable> events = new LinkedBlockingQueue<>(CAPACITY);
  private final ReentrantLock delivering = new ReentrantLock();
  private final AtomicLong dropped = new AtomicLong();
  private final ListenerGuard guard;
  private final Clock clock;
  private final BackgroundTask delivery;

  EventQueue(ListenerGuard guard, Platform platform) {
    this.guard = guard;
    this.clock = platform.clock();
    this.delivery =
        new BackgroundTask(
            platform.scheduler(),
            Duration.ZERO,
            this::deliverAll,
            e -> warn("cannot deliver events to the ClientListener; will retry: " + e));
  }

  /** Queues an event, or drops it if the queue is full. Never waits for the listener. */
  void add(Runnable event) {
    if (events.offer(event)) {
      delivery.request();
    } else {
      countDrop();
    }
  }

  /** Delivers the queued events, and drops those that remain after the timeout or an interrupt. */
  void flush(Duration timeout) {
    long start = clock.nanos();
    try {
      // The caller delivers them itself if it can, because it may be the scheduler's only thread.
      if (delivering.tryLock() || delivering.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
        try {
          while (deliverNext() && clock.nanos() - start < timeout.toNanos()) {}
        } finally {
          delivering.unlock();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    while (events.poll() != null) {
      countDrop();
    }
  }

  private void deliverAll() {
    delivering.lock();
    try {
      while (deliverNext()) {}
    } finally {
      delivering.unlock();
    }
  }

  private boolean deliverNext() {
    Runnable event = events.poll();
    if (event != null) {
      guard.tell(event);
    }
    return event != null;
  }

  private void countDrop() {
    long count = dropped.incrementAndGet();
    if (Long.bitCount(count) == 1) {
      warn("the ClientListener is too slow; events dropped so far: " + count);
    }
  }

  private static void warn(String message) {
    System.getLogger(EventQueue.class.getName()).log(Level.WARNING, message);
  }
}
