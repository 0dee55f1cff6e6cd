package dev.quoin.kv.records;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Kv;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The listeners of one set of workers: that of their options, and one from each observer of their
 * store. Thread-safe.
 */
final class AttemptListeners {
  private static final Logger LOG = System.getLogger(Workers.class.getName());

  /**
   * An application creates its queues wherever it likes, and only their store is known to the code
   * that publishes its metrics. So observers are found by the store.
   */
  @GuardedBy("itself")
  private static final Map<Kv, List<Observer>> OBSERVERS = new WeakHashMap<>();

  /** Learns of the workers that start on a store. */
  interface Observer {
    /** Returns a listener for the attempts of those workers. A queue has no series. */
    Consumer<AttemptReport> workersStarted(QueueLayout layout, @Nullable Series series);
  }

  private final QueueLayout layout;
  private final List<Consumer<AttemptReport>> listeners = new ArrayList<>();
  private volatile boolean hasLoggedFailure;

  AttemptListeners(QueueLayout layout, JobLifecycle lifecycle, WorkerOptions options) {
    this.layout = layout;
    if (options.listener != null) {
      listeners.add(options.listener);
    }
    List<Observer> observers;
    synchronized (OBSERVERS) {
      observers = List.copyOf(OBSERVERS.getOrDefault(layout.context.kv(), List.of()));
    }
    Series series = lifecycle instanceof Series task ? task : null;
    observers.forEach(observer -> listeners.add(observer.workersStarted(layout, series)));
  }

  static void add(Kv kv, Observer observer) {
    synchronized (OBSERVERS) {
      OBSERVERS.computeIfAbsent(kv, first -> new ArrayList<>()).add(observer);
    }
  }

  static void remove(Observer observer) {
    synchronized (OBSERVERS) {
      OBSERVERS.values().forEach(observers -> observers.remove(observer));
    }
  }

  boolean isEmpty() {
    return listeners.isEmpty();
  }

  void report(AttemptReport report) {
    for (Consumer<AttemptReport> listener : listeners) {
      try {
        listener.accept(report);
      } catch (RuntimeException e) {
        LOG.log(
            hasLoggedFailure ? Level.DEBUG : Level.WARNING,
            "A listener of " + layout + " failed, which does not affect the job.",
            e);
        hasLoggedFailure = true;
      }
    }
  }
}
