package dev.quoin.kv.records;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads the status of a queue in the background, so that reading a gauge never waits for the store.
 * Thread-safe.
 */
final class StatusPoller {
  private static final Logger LOG = System.getLogger(WorkQueue.class.getName());

  static final Duration INTERVAL = Duration.ofSeconds(5);

  /** How long a status stands for the present. It covers a failover. */
  static final Duration MAX_AGE = Duration.ofSeconds(30);

  /** The status is null until the first read has succeeded. */
  private record Reading(@Nullable QueueStatus status, long nanos) {}

  private final QueueLayout layout;
  private final Scheduler scheduler;
  private volatile Reading last;
  private volatile boolean isStopped;
  private volatile boolean hasLoggedFailure;

  StatusPoller(QueueLayout layout) {
    this.layout = layout;
    this.scheduler = layout.storage.platform().scheduler();
    this.last = new Reading(null, layout.storage.nanos());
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

  private boolean isStale(Reading reading) {
    return layout.storage.nanos() - reading.nanos > MAX_AGE.toNanos();
  }

  private void poll() {
    try {
      last = new Reading(QueueStatus.of(layout), layout.storage.nanos());
      hasLoggedFailure = false;
    } catch (KvException e) {
      if (e.code() == ErrorCode.CLOSED) {
        stop();
      } else if (isStale(last) && !hasLoggedFailure) {
        hasLoggedFailure = true;
        LOG.log(
            Level.WARNING,
            "The status of %s cannot be read, so its gauges have no value: %s"
                .formatted(layout, e.getMessage()));
      }
    } finally {
      if (!isStopped) {
        var unused = scheduler.schedule(this::start, INTERVAL);
      }
    }
  }
}
