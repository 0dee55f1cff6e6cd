package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.quoin.kv.records.AttemptReport.Result;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The meters of one queue in one registry; see {@link QueueMetrics}. Thread-safe. */
final class SingleQueueMetrics {
  private static final String PREFIX = "quoin.queue.";
  private static final String TASK_PREFIX = "quoin.task.";

  private final MeterRegistry registry;
  private final List<Meter> gauges = new ArrayList<>();
  private final Timer waits;
  private final Map<Result, Timer> attempts = new EnumMap<>(Result.class);

  SingleQueueMetrics(MeterRegistry registry, Tags tags, StatusPoller status) {
    this.registry = registry;
    gauges.addAll(
        List.of(
            TimeGauge.builder(
                    PREFIX + "due.age",
                    () -> status.value(now -> (double) now.dueAge().toMillis()),
                    TimeUnit.MILLISECONDS)
                .description("How long the oldest due job has been due")
                .tags(tags)
                .register(registry),
            Gauge.builder(PREFIX + "due.jobs", () -> status.value(now -> (double) now.due()))
                .description("Jobs that wait for a worker, up to " + QueueStatus.COUNT_LIMIT)
                .tags(tags)
                .register(registry),
            Gauge.builder(PREFIX + "dead.letters", () -> status.value(now -> (double) now.dead()))
                .description("Dead letters, up to " + QueueStatus.COUNT_LIMIT)
                .tags(tags)
                .register(registry)));
    if (status.series != null) {
      addTaskGauges(tags, status);
    }
    this.waits =
        Timer.builder(PREFIX + "waits")
            .description("How long jobs had been due when their handlers started")
            .tags(tags)
            .register(registry);
    // A monitoring system sees the first dead letter only as a change from zero.
    for (Result result : Result.values()) {
      attempts.put(
          result,
          Timer.builder(PREFIX + "attempts")
              .description("How long handlers ran")
              .tags(tags)
              .tag("result", result.name().toLowerCase(Locale.ROOT))
              .register(registry));
    }
  }

  private void addTaskGauges(Tags tags, StatusPoller status) {
    gauges.add(
        TimeGauge.builder(
                TASK_PREFIX + "next.run.timestamp",
                () ->
                    status.taskValue(
                        task -> (double) requireNonNull(task.nextRun()).toEpochMilli()),
                TimeUnit.MILLISECONDS)
            .description("When the next retry or occurrence is due, since 1970")
            .tags(tags)
            .register(registry));
    gauges.add(
        Gauge.builder(
                TASK_PREFIX + "failed.attempts", () -> status.taskValue(TaskStatus::failedAttempts))
            .description("Failed attempts of the current occurrence")
            .tags(tags)
            .register(registry));
    gauges.add(
        TimeGauge.builder(
                TASK_PREFIX + "running",
                () ->
                    status.taskValue(task ->
                        (double) requireNonNullElse(task.runningFor(), Duration.ZERO).toMillis()),
                TimeUnit.MILLISECONDS)
            .description("How long the current attempt has been running, or 0")
            .tags(tags)
            .register(registry));
  }

  static Tags tags(QueueLayout layout) {
    return Tags.of("keyspace", layout.context.keyspace().name())
        .and("store", layout.context.name())
        .and("queue", layout.name)
        .and("kind", layout.kind());
  }

  void record(AttemptReport report) {
    requireNonNull(attempts.get(report.result())).record(report.runTime());
    // The attempt of a process that died has no times.
    if (!report.runTime().isZero() || !report.waitTime().isZero()) {
      waits.record(report.waitTime());
    }
  }

  void removeGauges() {
    gauges.forEach(registry::remove);
  }
}
