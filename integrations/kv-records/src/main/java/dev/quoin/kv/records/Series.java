package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.TupleCodec;
import dev.quoin.kv.records.QueueLayout.Slot;
import dev.quoin.kv.records.QueuedJob.Status;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The occurrences of a {@link RecurringTask}, as one started worker sees them.
 *
 * <p>A task is a queue with a single job, which is never deleted. Whatever would end that job moves
 * it to the next occurrence in the same write, so no failure can end the series. The occurrence
 * that has ended is stored, and each new one is later, so none can complete twice.
 *
 * <p>A schedule is code, which cannot be stored or compared. A worker recognizes another schedule
 * by an occurrence that its own would not have chosen, and replaces that if it has started later
 * than the worker that chose it. It keeps checking, because during a rolling deployment an earlier
 * release may still choose the next occurrence.
 *
 * <p>Any thread may call {@link #complete}. The rest belongs to the {@link WorkerLoop}.
 */
final class Series implements JobLifecycle {
  static final String ID = "task";

  private static final Logger LOG = System.getLogger(Workers.class.getName());

  /** A task whose runs outlast its interval skips occurrences at every run. */
  private static final Duration SKIP_WARNING_PAUSE = Duration.ofMinutes(30);

  private static final int FORMAT = 1;
  private static final TupleCodec<Position> POSITIONS = TupleCodec.of(Position.class);

  /**
   * The payload of the job, in milliseconds since 1970.
   *
   * @param after the instant for which a schedule has returned {@code occurrence}. No occurrence
   *     that has ended is later
   * @param chosenBy the {@link #rank} of the worker whose schedule that was
   */
  record Position(int format, long after, long occurrence, long chosenBy) {
    Position {
      if (format != FORMAT) {
        throw new IllegalArgumentException("format: %s (expected: %s)".formatted(format, FORMAT));
      }
    }
  }

  private final QueueLayout layout;
  private final StoreContext context;
  private final Schedule schedule;
  private final Duration claimTime;

  /** When this worker started, or just after the stored rank if that was later at the time. */
  private volatile long rank;

  private boolean hasRank;
  private long checkAtNanos;
  private long warnAtNanos;

  Series(QueueLayout layout, Schedule schedule, Duration claimTime) {
    this.layout = layout;
    this.context = layout.context;
    this.schedule = schedule;
    this.claimTime = claimTime;
    this.rank = context.wallMillis();
    this.checkAtNanos = context.nanos();
    this.warnAtNanos = checkAtNanos;
    var _ = next(rank);
  }

  static long occurrence(Bytes payload) {
    return POSITIONS.decode(payload).occurrence;
  }

  private long next(long afterMillis) {
    Instant after = Instant.ofEpochMilli(afterMillis);
    Instant next = schedule.next(after);
    if (next == null || !next.isAfter(after)) {
      throw new IllegalArgumentException(
          "%s: its schedule returns %s for %s (expected: a later instant)"
              .formatted(layout, next, after));
    }
    return QueueLayout.roundUp(next);
  }

  /** Creates the job or corrects its occurrence, if a check is due. Returns whether one was. */
  @Override
  public boolean declare() {
    if (context.nanos() - checkAtNanos < 0) {
      return false;
    }
    var _ = context.write(null, layout::toString, this::declare);
    hasRank = true;
    checkAtNanos = context.nanos() + claimTime.toNanos();
    return true;
  }

  private boolean declare(Draft draft) {
    draft.prefetch(layout.payloadKey(ID));
    JobState state = layout.state(draft, ID);
    long now = context.wallMillis();
    if (state == null) {
      // An occurrence may have become due since the worker started.
      moveAfter(draft, hasRank ? now : Math.min(rank, now), layout.random());
      return true;
    }
    Position stored = position(draft);
    if (!hasRank) {
      rank = Math.max(rank, stored.chosenBy + 1);
    }
    // An occurrence that is due runs first, whichever schedule has chosen it.
    if (state.status() != Status.WAITING
        || stored.occurrence <= now
        || stored.chosenBy >= rank
        || stored.occurrence == next(stored.after)) {
      return false;
    }
    Bytes slotKey = layout.slotKey(new Slot(state.millis(), ID, state.token()));
    // A quota admits the change only if it checks what it replaces.
    var _ = draft.stored(slotKey);
    draft.delete(slotKey);
    moveAfter(draft, Math.max(now, stored.after), state.token());
    return true;
  }

  private Position position(Draft draft) {
    try {
      return layout.decodePayload(POSITIONS, ID, draft.get(layout.payloadKey(ID)));
    } catch (KvException e) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "%s: its next occurrence is invalid, or from a newer version of Quoin; upgrade kv-records, or delete key %s"
              .formatted(layout, layout.stateKey(ID)),
          e);
    }
  }

  @Override
  public boolean skipMissed(Draft draft, Consumer<Runnable> afterCommit) {
    long now = context.wallMillis();
    long skipped = position(draft).occurrence;
    long low = skipped;
    if (next(low) > now) {
      return false;
    }
    // Bisects for the last instant whose next occurrence is due, since millions may be missed.
    for (long high = now; high - low > 1; ) {
      long middle = low + (high - low) / 2;
      if (next(middle) <= now) {
        low = middle;
      } else {
        high = middle;
      }
    }
    long latest = next(low);
    store(draft, low, latest);
    afterCommit.accept(() -> warnAboutSkip(skipped, latest));
    return true;
  }

  private void warnAboutSkip(long skipped, long latest) {
    boolean isDue = context.nanos() - warnAtNanos >= 0;
    if (isDue) {
      warnAtNanos = context.nanos() + SKIP_WARNING_PAUSE.toNanos();
    }
    LOG.log(
        isDue ? Level.WARNING : Level.DEBUG,
        () ->
            "The occurrences of %s from %s on did not complete in time, and are skipped. That of %s runs instead."
                .formatted(layout, Instant.ofEpochMilli(skipped), Instant.ofEpochMilli(latest)));
  }

  /** Reads the task's stored state, and returns null if there is none. Any thread may call it. */
  @Nullable TaskStatus status() {
    return TaskStatus.read(layout, claimTime, occurrence -> Instant.ofEpochMilli(next(occurrence)));
  }

  @Override
  public boolean replacesPayload() {
    return true;
  }

  /** Moves the job to the next occurrence. */
  @Override
  public void complete(Draft draft, String id, long token) {
    moveAfter(draft, position(draft).occurrence, token);
  }

  /** A task has no dead letters, so an occurrence that has failed ends like any other. */
  @Override
  public void giveUp(
      Draft draft, String id, long token, int attempts, Supplier<String> error, boolean isFrugal) {
    complete(draft, id, token);
  }

  /**
   * A retry is due no later than the next occurrence. It is never marked as lacking space, because
   * a task has one job, whose backoff is all the pacing that it needs.
   */
  @Override
  public Slot retrySlot(
      String id, long token, @Nullable Bytes payload, long dueMillis, boolean lacksSpace) {
    long followingMillis =
        Math.max(context.wallMillis(), next(occurrence(requireNonNull(payload))));
    return layout.next(id, token, Math.min(dueMillis, followingMillis));
  }

  private void moveAfter(Draft draft, long after, long token) {
    long occurrence = next(after);
    store(draft, after, occurrence);
    Slot slot = layout.next(ID, token, Math.max(context.wallMillis(), occurrence));
    layout.putStateAndSlot(draft, slot, Status.WAITING, 0);
  }

  private void store(Draft draft, long after, long occurrence) {
    draft.put(
        layout.payloadKey(ID), POSITIONS.encode(new Position(FORMAT, after, occurrence, rank)));
  }
}
