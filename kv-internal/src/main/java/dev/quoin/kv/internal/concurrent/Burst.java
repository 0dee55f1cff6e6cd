package dev.quoin.kv.internal.concurrent;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets a thread that produces many messages or tasks wake their consumers once, after the last. A
 * thread that is woken at once often preempts the producer, handles one item and sleeps again. Not
 * part of the SPI.
 */
public final class Burst {
  /** The wake-ups that this thread has deferred, or null outside a burst. */
  private static final ThreadLocal<@Nullable Set<Runnable>> DEFERRED = new ThreadLocal<>();

  private Burst() {}

  /**
   * Runs a task, and then the wake-ups that it deferred. The task must not wait for the threads
   * that it wakes. A burst within another is part of the outer one.
   */
  public static void run(Runnable task) {
    if (DEFERRED.get() != null) {
      task.run();
      return;
    }
    Set<Runnable> deferred = new LinkedHashSet<>(4);
    DEFERRED.set(deferred);
    try {
      task.run();
    } finally {
      try {
        runAll(deferred);
      } finally {
        DEFERRED.set(null);
      }
    }
  }

  /** Continues after a wake-up that throws, because the other consumers would sleep forever. */
  private static void runAll(Set<Runnable> deferred) {
    try {
      while (!deferred.isEmpty()) {
        Runnable next = deferred.iterator().next();
        deferred.remove(next);
        next.run();
      }
    } finally {
      if (!deferred.isEmpty()) {
        runAll(deferred);
      }
    }
  }

  /**
   * Runs a wake-up at the end of this thread's burst, or at once outside a burst. Calls with the
   * same instance share one run. A wake-up may defer others, which run after those deferred
   * earlier.
   */
  public static void atEnd(Runnable wakeUp) {
    Set<Runnable> deferred = DEFERRED.get();
    if (deferred == null) {
      wakeUp.run();
    } else {
      deferred.add(wakeUp);
    }
  }
}
