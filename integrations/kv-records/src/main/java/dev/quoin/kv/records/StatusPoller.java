package dev.quoin.kv.records;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads the status of a queue in the background, so that reading a gauge never waits for the store.
 * Thread-safe.
 */
final class StatusPoller {
  private static final Logger LOG = System.getLogger(WorkQueue.class.getName());

  private static final Duration MIN_PAUSE = Duration.ofSeconds(5);
  private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

  /**
   * On RocksDB, a read passes the deleted entries of all recent jobs, which can take a large part
   * of a second. Pausing for this multiple of that time keeps the cost to the store at 1%.
   */
  private static final int PAUSE_PER_READ_TIME = 100;

  /** How long a status remains valid after the next read was due. It covers a failover. */
  private static final Duration GRACE = Duration.ofSeconds(25);

  /** The status is null until the first read has succeeded. Only a stored task has its own. */
  private record Reading(
      @Nullable QueueStatus status, @Nullable TaskStatus task, long validUntilNanos) {}

  /** Null unless the queue is that of a recurring task. */
  volatile @Nullable Series series;

  private final QueueLayout layout;
  private final Scheduler scheduler;
  private volatile Reading last;
  private volatile boolean isStopped;
  private volatile boolean hasLoggedFailure;

  StatusPoller(QueueLayout layout, @Nullable Series series) {
    this.series = series;
    this.layout = layout;
    this.scheduler = layout.context.platform().scheduler();
    this.last = new Reading(null, null, validUntil(MIN_PAUSE));
  }

  /** Starts the next read, which schedules the one after it. */
  void start() {
    if (!isStopped) {
      scheduler.executeBlocking(this::poll);
    }
  }

  void stop() {
    isStopped = true;
  }

  /** Returns a part of the last status, or NaN if there is no recent one. */
  double value(ToDoubleFunction<QueueStatus> part) {
    Reading reading = last;
    return reading.status == null || isStale(reading)
        ? Double.NaN
        : part.applyAsDouble(reading.status);
  }

  /** Like {@link #value}, for the status of a task. */
  double taskValue(ToDoubleFunction<TaskStatus> part) {
    Reading reading = last;
    return reading.task == null || isStale(reading) ? Double.NaN : part.applyAsDouble(reading.task);
  }

  private boolean isStale(Reading reading) {
    return layout.context.nanos() - reading.validUntilNanos > 0;
  }

  private long validUntil(Duration pause) {
    return layout.context.nanos() + pause.plus(GRACE).toNanos();
  }

  static Duration pauseAfter(Duration readTime) {
    Duration pause =
        Collections.max(List.of(MIN_PAUSE, readTime.multipliedBy(PAUSE_PER_READ_TIME)));
    return Collections.min(List.of(pause, MAX_PAUSE));
  }

  private void poll() {
    Duration pause = MIN_PAUSE;
    try {
      long beganNanos = layout.context.nanos();
      QueueStatus status = QueueStatus.of(layout);
      Series own = series;
      TaskStatus task = own == null ? null : own.status();
      // The first read also waits for connections and for classes to load.
      if (last.status != null) {
        pause = pauseAfter(Duration.ofNanos(layout.context.nanos() - beganNanos));
      }
      last = new Reading(status, task, validUntil(pause));
      hasLoggedFailure = false;
    } catch (RuntimeException e) {
      if (e instanceof KvException known && known.code() == ErrorCode.CLOSED) {
        stop();
      } else if (isStale(last) && !hasLoggedFailure) {
        hasLoggedFailure = true;
        LOG.log(
            Level.WARNING,
            "The status of %s cannot be read, so its gauges have no value: %s"
                .formatted(layout, Escapes.of(e.toString())));
      }
    } finally {
      if (!isStopped) {
        var _ = scheduler.schedule(this::start, pause);
      }
    }
  }
}
