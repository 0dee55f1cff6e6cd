package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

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
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds due jobs for the workers of one process. Only the {@link WorkerLoop}'s thread uses it.
 *
 * <p>The beginning of the due list is full of deleted entries, and a scan on RocksDB has to pass
 * each of them. So every scan continues where the last one ended. A job can land behind that
 * position, because its time is chosen before its commit, and by another clock. The watch reports
 * such jobs to idle workers. Besides, the position moves back a little every second, further every
 * few seconds, and to the beginning every minute.
 *
 * <p>Processes that all claim the first jobs would collide on every request. After a collision,
 * this one continues at a random place among the first {@link #spread} jobs. The spread doubles
 * with each collision and halves every second, so a quiet queue stays in order.
 *
 * <p>Idle processes would all race for each new job. So one that has lost a race <em>hesitates</em>
 * before it scans for the next job, which the winner has usually claimed by then. Winning ends
 * that.
 */
final class DueJobs implements AutoCloseable {
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final Duration TRAILING_WINDOW = Duration.ofSeconds(5);

  /** Covers a transaction's default timeout, the allowed skew of clocks, and its own period. */
  private static final Duration LONG_WINDOW = Duration.ofSeconds(25);

  private static final int POLLS_PER_LONG_WINDOW = 4;
  private static final Duration FULL_SCAN = Duration.ofMinutes(1);
  private static final int MAX_SPREAD = 2_048;

  /** Short enough that a job starts promptly if the last winner is busy or gone. */
  private static final Duration MIN_HESITATION = Duration.ofMillis(32);

  /** How many further rounds one read serves. */
  private static final int ROUNDS_AHEAD = 3;

  final Leftovers leftovers;
  final SpaceProbes probes;
  private final QueueLayout layout;
  private final StoreContext context;
  private final DueListWatch watch;
  private final Deque<Slot> fetched = new ArrayDeque<>();

  /**
   * The entries of the first fetched jobs. They may be out of date, which makes a claim conflict.
   */
  private final Map<Slot, Map<Bytes, Optional<Entry>>> readAhead = new HashMap<>();

  /** Where the next scan begins. */
  private Bytes position;

  /** The wall time before which a scan would find nothing, as far as is known. */
  private long nextDueMillis;

  private long polledNanos;
  private long fullScanNanos;
  private int polls;
  private int spread;
  private boolean hasCollided;
  private boolean wasIdleSincePoll;
  private boolean wasLastScanEmpty;

  /** The longest hesitation, or 0. It doubles with each lost race, and halves every second. */
  private long hesitationNanos;

  /** When the current hesitation ends, or null if there is none. */
  private @Nullable Long scanAtNanos;

  DueJobs(QueueLayout layout, Duration claimTime, Runnable onNewJob) {
    this.probes = new SpaceProbes(layout, claimTime);
    this.leftovers = new Leftovers(layout.context, claimTime);
    this.layout = layout;
    this.context = layout.context;
    this.watch = new DueListWatch(layout, POLL, onNewJob);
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
      if (context.wallMillis() >= nextDueMillis && !hesitates()) {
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

  private boolean hesitates() {
    if (hesitationNanos == 0 || !wasLastScanEmpty) {
      return false;
    } else if (scanAtNanos == null) {
      scanAtNanos =
          context.nanos() + hesitationNanos - Math.floorMod(layout.random(), hesitationNanos / 2);
    }
    return scanAtNanos - context.nanos() > 0;
  }

  /** Returns whether claiming these jobs needs no read. */
  boolean isReadAhead(List<Slot> taken) {
    return !taken.isEmpty() && readAhead.keySet().containsAll(taken);
  }

  /**
   * Gives a draft the entries of taken jobs. If that needs a request, it also reads those of the
   * next jobs.
   *
   * @return the keys that this has added to the draft
   */
  List<Bytes> read(Draft draft, List<Slot> taken) {
    List<Bytes> keys = new ArrayList<>();
    if (isReadAhead(taken)) {
      for (Slot slot : taken) {
        requireNonNull(readAhead.remove(slot))
            .forEach(
                (key, entry) -> {
                  draft.expect(key, entry.orElse(null));
                  keys.add(key);
                });
      }
    } else if (!taken.isEmpty()) {
      List<Slot> next = fetched.stream().limit((long) ROUNDS_AHEAD * taken.size()).toList();
      Stream.concat(taken.stream(), next.stream()).map(this::keysOf).forEach(keys::addAll);
      keys.forEach(draft::prefetch);
      readAhead.clear();
      for (Slot slot : next) {
        Map<Bytes, Optional<Entry>> entries = new LinkedHashMap<>();
        keysOf(slot).forEach(key -> entries.put(key, Optional.ofNullable(draft.stored(key))));
        readAhead.put(slot, entries);
      }
    }
    return keys;
  }

  private List<Bytes> keysOf(Slot slot) {
    return List.of(layout.slotKey(slot), layout.stateKey(slot.id()), layout.payloadKey(slot.id()));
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
    spread = Math.min(MAX_SPREAD, 2 * Math.max(spread, taken.size()));
    hasCollided = true;
    hesitationNanos =
        Math.min(POLL.toNanos(), Math.max(MIN_HESITATION.toNanos(), 2 * hesitationNanos));
  }

  /** Records that this process has claimed jobs without a collision. */
  void won() {
    hesitationNanos = 0;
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
        || (untilDue <= 0 && scanAtNanos == null)) {
      return 0;
    }
    wasIdleSincePoll = true;
    if (watch.open()) {
      // A job may have arrived between the last scan and the start of the watch.
      rescan(TRAILING_WINDOW);
      return 0;
    }
    long untilScan =
        untilDue <= 0 && scanAtNanos != null
            ? scanAtNanos - context.nanos()
            : TimeUnit.MILLISECONDS.toNanos(untilDue);
    return Math.min(
        Math.min(untilScan, untilProbe), polledNanos + POLL.toNanos() - context.nanos());
  }

  private void poll() {
    long now = context.nanos();
    spread >>= (int) Math.min(Integer.SIZE - 1, (now - polledNanos) / POLL.toNanos());
    polledNanos = now;
    if (hesitationNanos > 0) {
      hesitationNanos = Math.max(MIN_HESITATION.toNanos(), hesitationNanos / 2);
    }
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
    int limit = Math.max(RecordReads.BATCH, spread);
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
    int among = Math.min(spread, due.size());
    if (hasCollided && among > 0) {
      Collections.rotate(due.subList(0, among), Math.floorMod(layout.random(), among));
    }
    hasCollided = false;
    wasLastScanEmpty = due.isEmpty() && nextDueMillis > now;
    scanAtNanos = null;
    fetched.addAll(due);
  }

  @Override
  public void close() {
    watch.close();
  }
}
