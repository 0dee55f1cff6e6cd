package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.records.QueueLayout.Slot;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the due jobs that lack space run again. Only the {@link WorkerLoop}'s thread uses
 * it.
 *
 * <p>A handler may send a mail before its write fails with {@code NO_SPACE}. Retrying all such jobs
 * would repeat their mails for as long as the store is full, and pausing the queue would let one
 * tenant's quota stop all others. So such a job is {@linkplain Slot#lacksSpace marked}, and {@link
 * DueJobs} skips it. This class starts one marked job at a time as a <em>probe</em>, after a pause
 * that doubles up to the claim time.
 *
 * <p>A marked job that gets past its lack of space lets {@value #STARTS_PER_SUCCESS} further ones
 * start at once. The backlog thus drains quickly once there is room, yet one tenant's successes
 * cause only a bounded number of repeats for another that is still full.
 *
 * <p>Each probe scans one page of the due list, after that of the last probe, and takes a random
 * job of it. Its cost does not grow with the backlog, and all parts of the backlog get their turn.
 */
final class SpaceProbes {
  private static final Duration MIN_PAUSE = Duration.ofMillis(100);
  private static final int STARTS_PER_SUCCESS = 4;

  private final QueueLayout layout;
  private final StoreContext context;
  private final long maxPauseNanos;

  /** The marked jobs of the last page that have not been taken. */
  private final Deque<Slot> page = new ArrayDeque<>();

  /** No marked job is due before this key. Null if none is known to be due. */
  private @Nullable Bytes first;

  /** Where the next page begins, or null for {@link #first}. */
  private @Nullable Bytes position;

  /** How many marked jobs may start without a pause. */
  private long starts;

  /** When the remaining {@link #starts} lapse. By then, all recently probed jobs are due again. */
  private long startsEndNanos;

  private long pauseNanos = MIN_PAUSE.toNanos();
  private long probeAtNanos;

  SpaceProbes(QueueLayout layout, Duration claimTime) {
    this.layout = layout;
    this.context = layout.context;
    this.maxPauseNanos = claimTime.toNanos();
    this.probeAtNanos = context.nanos();
  }

  /** Records the key of a marked job that is due. */
  void skipped(Bytes key) {
    if (first == null || key.compareTo(first) < 0) {
      first = key;
    }
  }

  /** Removes and returns up to {@code count} marked jobs that may start now. */
  List<Slot> take(int count) {
    if (starts > 0 && context.nanos() - startsEndNanos > 0) {
      starts = 0;
    }
    if (idleNanos() > 0) {
      return List.of();
    }
    boolean isProbe = starts == 0;
    if (isProbe || page.isEmpty()) {
      scan(Objects.requireNonNull(first));
    }
    List<Slot> taken = new ArrayList<>();
    while (taken.size() < Math.min(count, Math.max(1, starts)) && !page.isEmpty()) {
      taken.add(page.remove());
    }
    if (!isProbe) {
      starts -= taken.size();
    } else if (!taken.isEmpty()) {
      pauseNanos = Math.min(maxPauseNanos, 2 * pauseNanos);
      probeAtNanos = context.nanos() + pauseNanos;
    }
    return taken;
  }

  private void scan(Bytes start) {
    Bytes from = Objects.requireNonNullElse(position, start);
    Bytes end = Collections.max(List.of(from, layout.dueListAt(context.wallMillis() + 1)));
    List<Entry> entries =
        context.reads().list(Scan.range(KeyRange.of(from, end)).limit(RecordReads.BATCH));
    List<Slot> marked = new ArrayList<>();
    for (Entry entry : entries) {
      Slot slot = layout.slot(entry.key());
      if (slot != null && slot.lacksSpace()) {
        marked.add(slot);
      }
    }
    Bytes next =
        entries.size() < RecordReads.BATCH ? null : KeyRange.after(entries.getLast().key());
    if (position == null) {
      first = marked.isEmpty() ? next : layout.slotKey(marked.get(0));
    }
    position = position == null && marked.isEmpty() ? null : next;
    Collections.rotate(marked, (int) layout.random());
    page.clear();
    page.addAll(marked);
  }

  /** Records that a marked job was claimed. The next probe waits for its result, within limits. */
  void started() {
    probeAtNanos = context.nanos() + maxPauseNanos;
  }

  /** Records how the attempt of a marked job has ended. */
  void ended(JobAttempt attempt) {
    if (attempt.hasFoundSpace()) {
      starts += STARTS_PER_SUCCESS;
      startsEndNanos = context.nanos() + 2 * maxPauseNanos;
      pauseNanos = MIN_PAUSE.toNanos();
    }
    probeAtNanos = context.nanos() + pauseNanos;
  }

  /** Returns how long no marked job will start, unless an attempt ends. */
  long idleNanos() {
    if (first == null) {
      return Long.MAX_VALUE;
    }
    return starts > 0 ? 0 : probeAtNanos - context.nanos();
  }
}
