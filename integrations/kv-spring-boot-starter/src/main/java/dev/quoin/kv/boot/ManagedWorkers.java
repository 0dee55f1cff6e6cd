package dev.quoin.kv.boot;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.spi.runtime.Platform;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;

/**
 * A bean that runs the workers of a queue or a recurring task only while the whole application
 * does. It starts them once the application is ready, and closes them before Spring stops the web
 * server and the other lifecycle beans. Thread-safe.
 *
 * <pre>
 * &#64;Bean
 * ManagedWorkers mailWorkers(WorkQueue&lt;Mail&gt; mails, Mailer mailer) {
 *   return ManagedWorkers.of(() -&gt; mails.start(8, job -&gt; mailer.send(job.payload())));
 * }
 * </pre>
 *
 * <p>A context that no {@code SpringApplication} runs never reports that it is ready. There the
 * workers start after the other lifecycle beans.
 */
public final class ManagedWorkers
    implements SmartLifecycle, ApplicationContextAware, ApplicationListener<ApplicationReadyEvent> {
  private static final Logger LOG = System.getLogger(ManagedWorkers.class.getName());

  /** A bean that {@code SpringApplication} registers in each context that it runs. */
  private static final String ARGUMENTS = "springApplicationArguments";

  private final Supplier<? extends AutoCloseable> starter;
  private @Nullable ApplicationContext context;
  private @Nullable AutoCloseable workers;
  private boolean awaitsReadiness;
  private volatile boolean isRunning;

  /** Counts the stops, so that a slow start can tell that it is no longer wanted. */
  private int stops;

  private ManagedWorkers(Supplier<? extends AutoCloseable> starter) {
    this.starter = starter;
  }

  /**
   * Returns a bean for the workers that {@code starter} starts. The function may block, such as to
   * await indexes, which delays the application's readiness. If it throws, the application fails to
   * start. It runs again if the context is stopped and restarted.
   */
  public static ManagedWorkers of(Supplier<? extends AutoCloseable> starter) {
    return new ManagedWorkers(requireNonNull(starter, "starter"));
  }

  @Override
  public synchronized void setApplicationContext(ApplicationContext owner) {
    context = owner;
    awaitsReadiness = owner.containsLocalBean(ARGUMENTS);
  }

  @Override
  public void start() {
    int stopsBefore;
    synchronized (this) {
      boolean wasRunning = isRunning;
      isRunning = true;
      if (wasRunning || awaitsReadiness) {
        return;
      }
      stopsBefore = stops;
    }
    startWorkers(stopsBefore);
  }

  @Override
  public void onApplicationEvent(ApplicationReadyEvent event) {
    int stopsBefore;
    synchronized (this) {
      if (!awaitsReadiness || !event.getApplicationContext().equals(context)) {
        return;
      }
      awaitsReadiness = false;
      if (!isRunning) {
        return;
      }
      stopsBefore = stops;
    }
    startWorkers(stopsBefore);
  }

  /** Holds no lock while the function runs, so that it cannot delay a shutdown. */
  private void startWorkers(int stopsBefore) {
    AutoCloseable started = requireNonNull(starter.get(), "the function returned no workers");
    synchronized (this) {
      if (stops == stopsBefore) {
        workers = started;
        return;
      }
    }
    close(started);
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  @Override
  public void stop() {
    close(takeWorkers());
  }

  /** Closes in the background, so that all workers of the application close at the same time. */
  @Override
  public void stop(Runnable callback) {
    AutoCloseable running = takeWorkers();
    Platform.system()
        .scheduler()
        .executeBlocking(() -> {
          try {
            close(running);
          } finally {
            callback.run();
          }
        });
  }

  private synchronized @Nullable AutoCloseable takeWorkers() {
    AutoCloseable running = workers;
    workers = null;
    isRunning = false;
    stops++;
    return running;
  }

  private static void close(@Nullable AutoCloseable running) {
    try {
      if (running != null) {
        running.close();
      }
    } catch (Exception e) {
      LOG.log(Level.WARNING, "The workers failed to close.", e);
    }
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }
}
