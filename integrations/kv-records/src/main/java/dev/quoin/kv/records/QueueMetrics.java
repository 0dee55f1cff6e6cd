package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Kv;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the metrics of queues and recurring tasks to Micrometer, which the application must
 * provide. The Spring Boot starter installs it by itself. Thread-safe.
 *
 * <pre>{@code
 * QueueMetrics metrics = new QueueMetrics().watch(kv);
 * metrics.bindTo(registry);
 * }</pre>
 *
 * <p>Every meter has the tags {@code keyspace}, {@code store}, {@code queue} and {@code kind},
 * which is {@code queue} or {@code task}.
 *
 * <ul>
 *   <li>{@code quoin.queue.due.age}, {@code quoin.queue.due.jobs} and {@code
 *       quoin.queue.dead.letters} are gauges of the {@link QueueStatus}. It is read in the
 *       background every five seconds, or up to once a minute if reads are slow. They are NaN once
 *       a read is 25 seconds overdue.
 *   <li>A task also has the gauges {@code quoin.task.next.run.timestamp}, {@code
 *       quoin.task.failed.attempts} and {@code quoin.task.running}, which are read with them.
 *   <li>{@code quoin.queue.attempts} times this process's handlers by {@code result}, and {@code
 *       quoin.queue.waits} how long their jobs had been due; see {@link AttemptReport}.
 * </ul>
 *
 * <p>A queue keeps its meters after its workers have closed. Only the first 1,000 queues get any.
 */
public final class QueueMetrics implements MeterBinder, AutoCloseable {
  private static final Logger LOG = System.getLogger(WorkQueue.class.getName());

  /** Bounds the time series and the reads of an application that has a queue for each tenant. */
  static final int MAX_QUEUES = 1_000;

  /** A queue, with its meters in each registry. */
  private record Watched(StatusPoller status, List<SingleQueueMetrics> meters) {}

  private final AttemptListeners.Observer observer = this::add;

  @GuardedBy("this")
  private final Set<Kv> stores = Collections.newSetFromMap(new WeakHashMap<>());

  @GuardedBy("this")
  private final Map<Tags, Watched> queues = new LinkedHashMap<>();

  @GuardedBy("this")
  private final List<MeterRegistry> registries = new ArrayList<>();

  @GuardedBy("this")
  private boolean isClosed;

  @GuardedBy("this")
  private boolean hasLoggedLimit;

  /** Creates metrics that watch nothing yet. Close them when they are no longer needed. */
  public QueueMetrics() {}

  /** Adds every queue and task whose workers start on a store from now on. Returns this object. */
  @CanIgnoreReturnValue
  public synchronized QueueMetrics watch(Kv kv) {
    if (!isClosed && stores.add(requireNonNull(kv, "kv"))) {
      AttemptListeners.add(kv, observer);
    }
    return this;
  }

  /**
   * Adds a queue even if this process runs no workers for it, and {@linkplain #watch(Kv) watches}
   * its store. Returns this object.
   */
  @CanIgnoreReturnValue
  public QueueMetrics watch(WorkQueue<?> queue) {
    var _ = add(queue.layout, null);
    return watch(queue.layout.context.kv());
  }

  private synchronized Consumer<AttemptReport> add(QueueLayout layout, @Nullable Series series) {
    Tags tags = SingleQueueMetrics.tags(layout);
    if (isClosed || (!queues.containsKey(tags) && !hasRoomFor(layout))) {
      return report -> {};
    }
    Watched queue = queues.computeIfAbsent(tags, absent -> start(layout, series, tags));
    // A task may have been started again with another schedule.
    queue.status.series = series;
    return report -> queue.meters.forEach(each -> each.record(report));
  }

  @GuardedBy("this")
  private boolean hasRoomFor(QueueLayout layout) {
    if (queues.size() == MAX_QUEUES && !hasLoggedLimit) {
      hasLoggedLimit = true;
      LOG.log(
          Level.WARNING,
          "%s queues have metrics, so %s and further ones get none. Use one queue for all tenants."
              .formatted(MAX_QUEUES, layout));
    }
    return queues.size() < MAX_QUEUES;
  }

  @GuardedBy("this")
  private Watched start(QueueLayout layout, @Nullable Series series, Tags tags) {
    Watched queue = new Watched(new StatusPoller(layout, series), new CopyOnWriteArrayList<>());
    for (MeterRegistry registry : registries) {
      queue.meters.add(new SingleQueueMetrics(registry, tags, queue.status));
    }
    queue.status.start();
    return queue;
  }

  @Override
  public synchronized void bindTo(MeterRegistry registry) {
    if (!registries.contains(registry)) {
      registries.add(registry);
      queues.forEach(
          (tags, queue) -> queue.meters.add(new SingleQueueMetrics(registry, tags, queue.status)));
    }
  }

  /** Stops reading the status of the queues, and removes the gauges. The timers remain. */
  @Override
  public synchronized void close() {
    isClosed = true;
    AttemptListeners.remove(observer);
    for (Watched queue : queues.values()) {
      queue.status.stop();
      queue.meters.forEach(SingleQueueMetrics::removeGauges);
    }
    queues.clear();
  }
}
