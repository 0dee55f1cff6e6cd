package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.records.QueueLayout.Slot;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How jobs begin, end and are rescheduled, which is where the workers of a queue ({@link
 * OneTimeJobs}) differ from those of a recurring task ({@link Series}).
 *
 * <p>A {@code token} is that of the job's current state. The caller deletes the job's current entry
 * in the due list.
 *
 * <p>Any thread may call {@link #complete}. The rest belongs to the {@link WorkerLoop}.
 */
interface JobLifecycle {
  /**
   * Stores the job that the workers themselves define, if it is time to check it. Returns whether
   * it was, in which case the due list may have a new entry at any position.
   */
  boolean declare();

  /**
   * Moves a job that is about to be claimed to the latest occurrence that is due. Returns whether
   * that is another one, whose attempts count from zero.
   *
   * @param afterCommit receives what to do if the draft commits, so that only one process warns
   */
  boolean skipMissed(Draft draft, Consumer<Runnable> afterCommit);

  /** Returns whether {@link #skipMissed} and {@link #giveUp} may replace the job's payload. */
  boolean replacesPayload();

  /** Ends a job whose attempt has succeeded. */
  void complete(Draft draft, String id, long token);

  /**
   * Ends a job that has failed, and gets no further attempt.
   *
   * @param error is called only if the error is stored
   * @param isFrugal whether the store is full; see {@link QueueRound}
   */
  void giveUp(
      Draft draft, String id, long token, int attempts, Supplier<String> error, boolean isFrugal);

  /**
   * Returns the next entry in the due list for a job that waits for another attempt.
   *
   * @param dueMillis the wall time at which that attempt is due at the latest
   * @param lacksSpace whether the last attempt failed with {@code NO_SPACE}
   */
  Slot retrySlot(
      String id, long token, @Nullable Bytes payload, long dueMillis, boolean lacksSpace);
}
