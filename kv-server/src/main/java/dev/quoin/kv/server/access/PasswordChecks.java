package dev.quoin.kv.server.access;

import dev.quoin.kv.spi.runtime.Scheduler;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Passwords that wait to be looked at, one after the other on a thread of the platform: each takes
 * a tenth of a second of processor time, which strangers are to have of one processor at most. The
 * hosts that they come from take turns, so that nobody waits for all guesses of another one.
 * Thread-safe.
 */
final class PasswordChecks {
  private static final int MAX_WAITING = 1_000;

  private final Scheduler scheduler;

  /** By host, whose turn it is first. */
  private final Map<String, Queue<Runnable>> waiting = new LinkedHashMap<>();

  private int count;
  private boolean running;

  PasswordChecks(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Has a check made later, for somebody at a host; returns whether there is room for it. */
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
      Queue<Runnable> its = first.getValue();
      hosts.remove();
      Runnable next = its.remove();
      count--;
      if (!its.isEmpty()) {
        waiting.put(host, its);
      }
      return next;
    }
  }
}
