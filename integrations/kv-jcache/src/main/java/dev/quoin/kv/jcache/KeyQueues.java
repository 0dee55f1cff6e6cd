package dev.quoin.kv.jcache;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The calls of synchronous listeners that are due, in order for each key. The queues have no
 * threads: a thread that waits for a call makes it, after the earlier ones of its key. A listener
 * may therefore write to its cache, and a slow one delays only the writers of one key. Thread-safe.
 */
final class KeyQueues {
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

  /**
   * Makes the calls of a key, up to and including the last of some that have been added.
   *
   * @param timeoutNanos how long to wait for a call that another thread is making
   * @return false if that wait timed out
   */
  boolean run(Bytes id, List<ListenerCall> calls, long timeoutNanos) {
    ListenerCall last = calls.get(calls.size() - 1);
    while (true) {
      KeyQueue queue;
      Thread outer;
      ListenerCall next;
      synchronized (this) {
        if (!Monitors.await(this, () -> last.isDone() || !isBusy(id), timeoutNanos, clock)) {
          return false;
        }
        if (last.isDone()) {
          return true;
        }
        queue = Objects.requireNonNull(queues.get(id));
        outer = queue.runner;
        queue.runner = Thread.currentThread();
        next = queue.calls.remove();
      }
      try {
        next.run();
      } finally {
        synchronized (this) {
          queue.runner = outer;
          dropIfIdle(id, queue);
          notifyAll();
        }
      }
    }
  }

  private boolean isBusy(Bytes id) {
    Thread runner = Objects.requireNonNull(queues.get(id)).runner;
    return runner != null && !runner.equals(Thread.currentThread());
  }

  private void dropIfIdle(Bytes id, KeyQueue queue) {
    if (queue.runner == null && queue.calls.isEmpty()) {
      queues.remove(id);
    }
  }
}
