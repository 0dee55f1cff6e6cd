package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import java.time.Instant;

/**
 * Work that runs on a {@link Schedule}, in one of the processes that have started it. Obtain one
 * from {@link RecordStore#task}. Thread-safe.
 *
 * <p>Each occurrence is a {@link Job} whose payload is its scheduled time. The writes of a
 * transaction that calls {@link Job#complete} take effect at most once for each occurrence. A
 * failed occurrence is retried until the next one is due, and no failure ends the series.
 * Occurrences that were missed, also because a run took long, become one run of the latest.
 *
 * <p>The next occurrence is stored, so a restart does not postpone it. If processes declare
 * different schedules, that of the last one to start applies.
 *
 * <p>A changed schedule applies from the next start, after any occurrence that is already due. If
 * another process has scheduled the next occurrence differently, the newest process reschedules it
 * within one {@linkplain WorkerOptions#claimTime claim time}. After a rollback, restart one of the
 * remaining processes, or the task waits for the occurrence that the withdrawn release has chosen.
 *
 * <p>The task logs a warning with the first occurrence that it skips, at most every half hour. A
 * task that no process starts does not run, and keeps three small entries.
 */
public final class RecurringTask {
  private final QueueLayout layout;
  private final Schedule schedule;

  RecurringTask(QueueLayout layout, Schedule schedule) {
    this.layout = layout;
    this.schedule = schedule;
  }

  /** Starts the task with {@linkplain WorkerOptions#DEFAULT default options}. */
  public Workers start(JobHandler<Instant> handler) {
    return start(WorkerOptions.DEFAULT, handler);
  }

  /**
   * Starts a worker, which runs until it or the store is closed. The store need not be reachable
   * yet. A new task first runs at its next occurrence.
   *
   * <p>An occurrence has no limit on its attempts unless the options {@linkplain
   * WorkerOptions#maxAttempts set one}. After its last attempt or a {@link
   * PermanentFailureException}, the task waits for the next occurrence.
   *
   * @throws IllegalArgumentException if the schedule returns no later instant for the current time
   */
  public Workers start(WorkerOptions options, JobHandler<Instant> handler) {
    requireNonNull(handler, "handler");
    return Workers.start(
        new WorkerLoop(
            layout,
            new Series(layout, schedule, options.claimTime),
            1,
            options.forTask(),
            claim -> {
              Instant time = Instant.ofEpochMilli(Series.occurrence(requireNonNull(claim.payload)));
              handler.handle(new Job<>(claim, time));
            }));
  }

  @Override
  public String toString() {
    return layout.toString();
  }
}
