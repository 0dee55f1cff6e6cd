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
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Finds due jobs for the workers of one process. Only the {@link WorkerLoop}'s thread uses it.
 *
 * <p>The beginning of the due list is full of deleted entries, and a scan on RocksDB has to pass
 * each of them. So every scan continues where the last one ended. A job can land behind that
 * position, because its time is chosen before its commit, and by another clock. The watch reports
 * such jobs to idle workers. Besides, the position moves back a little every second, further every
 * few seconds, and to the beginning every minute.
 *
 * <p>{@link Collisions} delays and reorders the scans of processes that compete for jobs, and
 * {@link JobReadAhead} saves the reads of the jobs that a scan has found.
 */
final class DueJobs implements AutoCloseable {
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final Duration TRAILING_WINDOW = Duration.ofSeconds(5);

  /** Covers a transaction's default timeout, the allowed skew of clocks, and its own period. */
  private static final Duration LONG_WINDOW = Duration.ofSeconds(25);

  private static final int POLLS_PER_LONG_WINDOW = 4;
  private static final Duration FULL_SCAN = Duration.ofMinutes(1);

  final Leftovers leftovers;
  final SpaceProbes probes;
  private final QueueLayout layout;
  private final StoreContext context;
  private final DueListWatch watch;
  private final Collisions collisions;
  private final JobReadAhead readAhead;
  private final Deque<Slot> fetched = new ArrayDeque<>();

  /** Where the next scan begins. */
  private Bytes position;

  /** The wall time before which a scan would find nothing, as far as is known. */
  private long nextDueMillis;

  private long polledNanos;
  private long fullScanNanos;
  private int polls;
  private boolean wasIdleSincePoll;

  DueJobs(QueueLayout layout, Duration claimTime, Runnable onNewJob) {
    this.probes = new SpaceProbes(layout, claimTime);
    this.leftovers = new Leftovers(layout.context, claimTime);
    this.layout = layout;
    this.context = layout.context;
    this.watch = new DueListWatch(layout, POLL, onNewJob);
    this.collisions = new Collisions(layout, POLL);
    this.readAhead = new JobReadAhead(layout);
    this.position = layout.dueList;
    this.polledNanos = context.nanos();
    this.fullScanNanos = polledNanos;
  }

  /** Removes and returns up to {@code count} jobs that were due when they were scanned. */
  List<Slot> take(int count) {
    if (context.nanos() - polledNanos >= POLL.toNanos()) {
      poll();
    }
    if (fetched.isEmpty()) {
      Slot reported = watch.takeEarliest();
      if (reported != null) {
        moveBack(layout.slotKey(reported), reported.dueMillis());
      }
      if (context.wallMillis() >= nextDueMillis && !collisions.hesitates()) {
        scan();
      }
    }
    List<Slot> taken = new ArrayList<>(probes.take(count));
    while (taken.size() < count && !fetched.isEmpty()) {
      taken.add(fetched.remove());
    }
    long now = context.wallMillis();
    if (taken.stream().anyMatch(slot -> slot.dueMillis() > now)) {
      // The clock was set back.
      giveBack(taken);
      return List.of();
    }
    return taken;
  }

  /** Returns whether claiming these jobs needs no read. */
  boolean isReadAhead(List<Slot> taken) {
    return readAhead.covers(taken);
  }

  /** Gives a draft the entries of taken jobs, and returns the keys that this has added to it. */
  List<Bytes> read(Draft draft, List<Slot> taken) {
    return readAhead.read(draft, taken, fetched);
  }

  /** Makes the next scan include jobs that were taken, but may not have been claimed. */
  void giveBack(List<Slot> taken) {
    Stream.concat(taken.stream(), fetched.stream())
        .filter(slot -> !slot.lacksSpace())
        .min(Comparator.comparingLong(Slot::dueMillis))
        .ifPresent(first -> moveBack(layout.dueListAt(first.dueMillis()), 0));
    fetched.clear();
    readAhead.clear();
  }

  /** Makes the next scan begin at the start of the due list. */
  void startOver() {
    moveBack(layout.dueList, 0);
  }

  /** Like {@link #giveBack}, after another process has claimed some of those jobs. */
  void collided(List<Slot> taken) {
    giveBack(taken);
    collisions.collided(taken.size());
  }

  /** Records that this process has claimed jobs without a collision. */
  void won() {
    collisions.won();
  }

  /**
   * Returns how long workers without a job may wait. The watch ends the wait early for a new one.
   */
  long idleNanos() {
    long untilDue = nextDueMillis - context.wallMillis();
    long untilProbe = probes.idleNanos();
    if (!fetched.isEmpty()
        || untilProbe <= 0
        || watch.hasReport()
        || (untilDue <= 0 && !collisions.hasBegunHesitation())) {
      return 0;
    }
    wasIdleSincePoll = true;
    if (watch.open()) {
      // A job may have arrived between the last scan and the start of the watch.
      rescan(TRAILING_WINDOW);
      return 0;
    }
    long untilScan =
        untilDue <= 0 && collisions.hasBegunHesitation()
            ? collisions.nanosUntilScan()
            : TimeUnit.MILLISECONDS.toNanos(untilDue);
    return Math.min(
        Math.min(untilScan, untilProbe), polledNanos + POLL.toNanos() - context.nanos());
  }

  private void poll() {
    long now = context.nanos();
    collisions.decay(now - polledNanos);
    polledNanos = now;
    giveBack(List.of());
    fetched.addAll(leftovers.takeExpired());
    rescan(++polls % POLLS_PER_LONG_WINDOW == 0 ? LONG_WINDOW : TRAILING_WINDOW);
    if (now - fullScanNanos >= FULL_SCAN.toNanos()) {
      fullScanNanos = now;
      position = layout.dueList;
    }
    if (!wasIdleSincePoll) {
      // With a backlog, the watch would only deliver every process's claims to every other.
      watch.close();
    }
    wasIdleSincePoll = false;
  }

  private void rescan(Duration window) {
    moveBack(layout.dueListAt(context.wallMillis() - window.toMillis()), 0);
  }

  private void moveBack(Bytes key, long dueMillis) {
    position = key.compareTo(position) < 0 ? key : position;
    nextDueMillis = Math.min(nextDueMillis, dueMillis);
  }

  /**
   * Scans only up to the next poll, because later times hold the deleted entries of recent claims.
   */
  private void scan() {
    long now = context.wallMillis();
    int limit = Math.max(RecordReads.BATCH, collisions.spread());
    KeyRange range = KeyRange.of(position, layout.dueListAt(now + POLL.toMillis() + 1));
    List<Entry> entries = context.reads().list(Scan.range(range).limit(limit));
    List<Slot> due = new ArrayList<>();
    nextDueMillis = entries.size() < limit ? Long.MAX_VALUE : now;
    for (Entry entry : entries) {
      Slot slot = layout.slot(entry.key());
      if (slot != null && slot.dueMillis() > now) {
        nextDueMillis = slot.dueMillis();
        break;
      } else if (slot != null && slot.lacksSpace()) {
        probes.skipped(entry.key());
      } else if (slot != null) {
        due.add(slot);
      }
      position = KeyRange.after(entry.key());
    }
    if (entries.isEmpty()) {
      position = Collections.max(List.of(position, layout.dueListAt(now)));
    } else if (!due.isEmpty()) {
      // While jobs keep arriving, scanning again is quicker than waiting for the watch.
      nextDueMillis = now;
    }
    collisions.reorder(due);
    collisions.scanned(due.isEmpty() && nextDueMillis > now);
    fetched.addAll(due);
  }

  @Override
  public void close() {
    watch.close();
  }
}
