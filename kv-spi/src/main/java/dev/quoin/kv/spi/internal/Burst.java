package dev.quoin.kv.spi.internal;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets an I/O thread wake other threads once for all the responses that it has read. A thread that
 * is woken at once often preempts the reader, handles one response and sleeps again. Not part of
 * the SPI.
 */
public final class Burst {

  private static final ThreadLocal<@Nullable Burst> CURRENT = new ThreadLocal<>();

  private final List<Runnable> deferred = new ArrayList<>(1);

  private Burst() {}

  /** Runs a task that must not block, and then the wake-ups that it deferred. */
  public static void run(Runnable task) {
    Burst outer = CURRENT.get();
    Burst burst = new Burst();
    CURRENT.set(burst);
    try {
      task.run();
    } finally {
      CURRENT.set(outer);
      burst.deferred.forEach(Runnable::run);
    }
  }

  /** Runs a wake-up at the end of this thread's burst, only once. Returns false outside a burst. */
  public static boolean defer(Runnable wakeUp) {
    Burst burst = CURRENT.get();
    if (burst != null && !burst.deferred.contains(wakeUp)) {
      burst.deferred.add(wakeUp);
    }
    return burst != null;
  }
}
