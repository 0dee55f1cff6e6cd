package dev.quoin.kv.jcache;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The calls of synchronous listeners that are due, in order for each key. The queues have no
 * threads: a thread that waits for a call makes it, after those earlier ones of its key that no
 * other writer owns. A slow listener therefore delays only the writers of one key. Thread-safe.
 */
final class KeyQueues {
  /** Finding the owner of a lock is costly, so only a longer wait does it. */
  private static final long DEADLOCK_CHECK_NANOS = Duration.ofMillis(10).toNanos();

  enum Result {
    DONE,
    /** An earlier call waits for a lock that the caller holds. */
    DEADLOCKED,
    TIMED_OUT
  }

  private static final class KeyQueue {
    final Queue<ListenerCall> calls = new ArrayDeque<>();

    /** The thread that is in a listener for this key. */
    @Nullable Thread runner;
  }

  private final Clock clock;

  /** Guarded by this, as are the queues. */
  private final Map<Bytes, KeyQueue> queues = new HashMap<>();

  KeyQueues(Clock clock) {
    this.clock = clock;
  }

  synchronized void add(Bytes id, List<ListenerCall> calls) {
    queues.computeIfAbsent(id, none -> new KeyQueue()).calls.addAll(calls);
  }

  /** Removes those of the calls that have not begun. */
  synchronized void remove(Bytes id, List<ListenerCall> calls) {
    KeyQueue queue = queues.get(id);
    if (queue != null) {
      queue.calls.removeAll(calls);
      dropIfIdle(id, queue);
    }
  }

  /** Returns whether calls that have been added can be made at once, and before any other. */
  synchronized boolean areNext(Bytes id, List<ListenerCall> calls) {
    KeyQueue queue = queues.get(id);
    return queue != null && queue.runner == null && calls.get(0).equals(queue.calls.peek());
  }

  /**
   * Makes the calls of a key, up to and including the last of some that have been added. A listener
   * may call this only if they {@link #areNext}.
   *
   * @param timeoutNanos how long the calls before them may take
   */
  Result run(Bytes id, List<ListenerCall> calls, long timeoutNanos) {
    ListenerCall last = calls.getLast();
    long start = clock.nanos();
    DeadlockCheck deadlock = new DeadlockCheck(clock, this::isAnyListenerRunning);
    while (true) {
      KeyQueue queue;
      ListenerCall next;
      synchronized (this) {
        BooleanSupplier isFree = () -> last.isDone() || blocker(id) == null;
        while (!Monitors.await(this, isFree, DEADLOCK_CHECK_NANOS, clock)) {
          if (deadlock.waitsForCaller(blocker(id))) {
            return Result.DEADLOCKED;
          } else if (clock.nanos() - start >= timeoutNanos) {
            return Result.TIMED_OUT;
          }
        }
        if (last.isDone()) {
          return Result.DONE;
        }
        queue = Objects.requireNonNull(queues.get(id));
        if (clock.nanos() - start >= timeoutNanos && !calls.contains(queue.calls.element())) {
          return Result.TIMED_OUT;
        }
        queue.runner = Thread.currentThread();
        next = queue.calls.remove();
      }
      try {
        next.run();
      } finally {
        synchronized (this) {
          queue.runner = null;
          dropIfIdle(id, queue);
          notifyAll();
        }
      }
    }
  }

  /** Returns the other thread that is making a key's call or owns its next one, or null. */
  private @Nullable Thread blocker(Bytes id) {
    KeyQueue queue = Objects.requireNonNull(queues.get(id));
    Thread thread = queue.runner != null ? queue.runner : queue.calls.element().owner;
    return Thread.currentThread().equals(thread) ? null : thread;
  }

  /** Returns whether any thread is in a listener, and not blocked on a monitor. */
  private boolean isAnyListenerRunning() {
    return queues.values().stream()
        .anyMatch(queue -> queue.runner != null && queue.runner.getState() != Thread.State.BLOCKED);
  }

  private void dropIfIdle(Bytes id, KeyQueue queue) {
    if (queue.runner == null && queue.calls.isEmpty()) {
      queues.remove(id);
    }
  }
}
