package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.records.QueueLayout.Slot;
import dev.quoin.kv.records.QueuedJob.Status;
import dev.quoin.kv.spi.internal.Internal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What the stored state of a recurring task says, for its metrics and the {@code kv} command. For
 * the command, a task whose claim has ended counts as waiting since then, and that attempt as
 * failed.
 *
 * @param occurrence the occurrence that is running or waiting
 * @param nextRun when a waiting task is due, which after a failure is its retry. For a running task
 *     it is the following occurrence, or null if the reader does not know the schedule
 * @param failedAttempts how many attempts of the occurrence have failed
 * @param runningFor how long the current attempt has lasted, or null if the task is waiting
 */
@Internal
public record TaskStatus(
    Instant occurrence,
    @Nullable Instant nextRun,
    int failedAttempts,
    @Nullable Duration runningFor) {

  /** Returns the names of the tasks that were ever started in a record store. */
  public static List<String> names(RecordStore store) {
    return StoredNames.withSuffix(
        StoredNames.ofComponents(store.context), QueueLayout.TASK_STATE_SUFFIX);
  }

  /** Reads a task whose workers have the default claim time. Returns null if it is not stored. */
  public static @Nullable TaskStatus read(RecordStore store, String name) {
    return read(
        QueueLayout.ofTask(store.context, name),
        WorkerOptions.DEFAULT.claimTime,
        unknown -> null,
        false);
  }

  /** Reads a task for the metrics of a process that runs it. */
  static @Nullable TaskStatus read(
      QueueLayout layout, Duration claimTime, LongFunction<@Nullable Instant> following) {
    return read(layout, claimTime, following, true);
  }

  /**
   * Reads a task. If {@code hasWorker}, an ended claim still counts as running, because that worker
   * is about to extend it or take it over. A run that hangs must not look like a waiting task.
   */
  private static @Nullable TaskStatus read(
      QueueLayout layout,
      Duration claimTime,
      LongFunction<@Nullable Instant> following,
      boolean hasWorker) {
    Draft draft = Draft.reading(layout.context, layout.context.reads());
    draft.prefetch(layout.payloadKey(Series.ID));
    JobState state = layout.state(draft, Series.ID);
    Bytes payload = draft.get(layout.payloadKey(Series.ID));
    if (state == null || payload == null) {
      return null;
    }
    long occurrenceMillis = Series.occurrence(payload);
    Instant occurrence = Instant.ofEpochMilli(occurrenceMillis);
    if (state.status() != Status.RUNNING) {
      return new TaskStatus(
          occurrence, Instant.ofEpochMilli(state.millis()), state.attempts(), null);
    }
    long now = layout.context.wallMillis();
    // The state holds the first end of the claim, which extensions do not change.
    Instant claimEnd =
        hasWorker || state.millis() > now ? null : endOfLostClaim(layout, state, now);
    if (claimEnd != null) {
      return new TaskStatus(occurrence, claimEnd, state.attempts(), null);
    }
    long startMillis = Math.max(occurrenceMillis, state.millis() - claimTime.toMillis());
    return new TaskStatus(
        occurrence,
        following.apply(occurrenceMillis),
        state.attempts() - 1,
        Duration.ofMillis(Math.max(0, now - startMillis)));
  }

  /** Returns when the claim of a running task ended, or null if its worker still extends it. */
  private static @Nullable Instant endOfLostClaim(QueueLayout layout, JobState state, long now) {
    Scan due = Scan.range(KeyRange.of(layout.dueList, layout.dueListAt(now + 1))).keysOnly();
    for (Entry entry : layout.context.reads().list(due.limit(QueueStatus.COUNT_LIMIT))) {
      Slot slot = layout.slot(entry.key());
      if (slot != null && slot.token() == state.token()) {
        return Instant.ofEpochMilli(slot.dueMillis());
      }
    }
    return null;
  }
}
