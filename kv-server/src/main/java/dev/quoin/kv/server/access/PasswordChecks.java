package dev.quoin.kv.server.access;

import dev.quoin.kv.spi.runtime.Scheduler;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Runs password checks one at a time on the scheduler. Each takes about 100 ms of CPU time, so this
 * limits unauthenticated clients to one core. Client hosts are served round-robin, so that one
 * host's guesses cannot starve the others. Thread-safe.
 */
final class PasswordChecks {
  private static final int MAX_WAITING = 1_000;

  private final Scheduler scheduler;

  /** The queued checks by host, in round-robin order. */
  private final Map<String, Queue<Runnable>> waiting = new LinkedHashMap<>();

  private int count;
  private boolean running;

  PasswordChecks(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Queues a check for a client host. Returns false if the queue is full. */
  boolean add(String host, Runnable check) {
    synchronized (waiting) {
      if (count >= MAX_WAITING) {
        return false;
      }
      count++;
      waiting.computeIfAbsent(host, first -> new ArrayDeque<>()).add(check);
      if (running) {
        return true;
      }
      running = true;
    }
    scheduler.execute(this::work);
    return true;
  }

  private void work() {
    for (Runnable next = next(); next != null; next = next()) {
      next.run();
    }
  }

  private @Nullable Runnable next() {
    synchronized (waiting) {
      Iterator<Map.Entry<String, Queue<Runnable>>> hosts = waiting.entrySet().iterator();
      if (!hosts.hasNext()) {
        running = false;
        return null;
      }
      Map.Entry<String, Queue<Runnable>> first = hosts.next();
      String host = first.getKey();
      Queue<Runnable> hostQueue = first.getValue();
      hosts.remove();
      Runnable next = hostQueue.remove();
      count--;
      if (!hostQueue.isEmpty()) {
        waiting.put(host, hostQueue);
      }
      return next;
    }
  }
}
