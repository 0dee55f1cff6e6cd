package dev.quoin.kv.records;

import static dev.quoin.kv.Bytes.utf8;
import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.TupleCodec;
import dev.quoin.kv.internal.text.Escapes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The keys under which a queue is stored. Thread-safe.
 *
 * <pre>
 * ("mails#payload", id)               the payload, as its codec encodes it
 * ("mails#state", id)                 the {@link JobState}
 * ("mails#due", millis, id, token)    the due list: when a worker may claim the job; empty
 * ("mails#dead", id)                  the last error of a dead letter
 * </pre>
 *
 * <p>A recurring task has the same keys with {@code #task-} in place of {@code #}, so no queue of
 * any release reads them; see {@link Series}.
 *
 * <p>Claiming a job moves its entry in the due list to the end of the claim, so the job of a dead
 * worker becomes due again by itself. Every change of a state draws a new random token, and an
 * entry of the due list counts only while the state has its token. Extending a claim moves that
 * entry and leaves the state alone, so it does not conflict with a transaction that completes the
 * job.
 *
 * <p>A full store admits only writes that add no key, and at a quota no bytes. So every change of a
 * job deletes its entry in the due list, and its token never gets longer.
 */
final class QueueLayout {
  private static final String QUEUE_INFIX = "#";
  private static final String TASK_INFIX = "#task-";
  private static final String STATE = "state";
  private static final String DUE = "due";
  private static final String PAYLOAD = "payload";

  /** What follows the name of a queue in the first component of its states' keys. */
  static final String QUEUE_STATE_SUFFIX = QUEUE_INFIX + STATE;

  static final String TASK_STATE_SUFFIX = TASK_INFIX + STATE;

  /** A regular expression for what follows the name in the keys of a job that can run. */
  static final String JOB_SUFFIXES =
      "(?:%s|%s)(?:%s|%s|%s)".formatted(QUEUE_INFIX, TASK_INFIX, DUE, PAYLOAD, STATE);

  private static final int MAX_ID_BYTES = 160;
  private static final int MAX_ERROR_CHARS = 1_000;
  private static final int MAX_FRUGAL_ERROR_BYTES = 40;
  private static final TupleCodec<Slot> SLOTS = TupleCodec.of(Slot.class);

  /** The low bits of a token that mark a job as waiting for space. Any constant would do. */
  private static final long SPACE_MARK = 0x5ACE;

  private static final long MARK_BITS = 0xFFFF;

  /** An entry of the due list. */
  record Slot(long dueMillis, String id, long token) {
    /**
     * Returns whether the job's last attempt failed with {@code NO_SPACE}; see {@link SpaceProbes}.
     * A token of an earlier release may have the mark by chance, which at most delays its job.
     */
    boolean lacksSpace() {
      return (token & MARK_BITS) == SPACE_MARK;
    }

    /** Marks the job, unless its token is so short that the mark could make it longer. */
    Slot markedAsLackingSpace() {
      boolean isShort = (token < 0 ? ~token : token) <= MARK_BITS;
      return isShort ? this : new Slot(dueMillis, id, (token & ~MARK_BITS) | SPACE_MARK);
    }

    Slot unmarked() {
      return lacksSpace() ? new Slot(dueMillis, id, token ^ 2) : this;
    }
  }

  final StoreContext context;
  final String name;
  final Bytes states;
  final Bytes dueList;
  final Bytes dead;
  private final Bytes payloads;
  private final boolean isTask;
  private final AtomicInteger generatedIds = new AtomicInteger();

  private QueueLayout(StoreContext context, String name, boolean isTask) {
    this.context = context;
    this.isTask = isTask;
    this.name = Keys.checkName(kind(), name);
    String prefix = name + (isTask ? TASK_INFIX : QUEUE_INFIX);
    this.payloads = context.key(prefix + PAYLOAD);
    this.states = context.key(prefix + STATE);
    this.dueList = context.key(prefix + DUE);
    this.dead = context.key(prefix + "dead");
  }

  QueueLayout(StoreContext context, String name) {
    this(context, name, false);
  }

  static QueueLayout ofTask(StoreContext context, String name) {
    return new QueueLayout(context, name, true);
  }

  /** Returns whether the first component of a key is that of a queue's or a task's due list. */
  static boolean isDueList(String component) {
    return component.endsWith(QUEUE_INFIX + DUE) || component.endsWith(TASK_INFIX + DUE);
  }

  /** Returns a unique ID. Its counter keeps the jobs of one millisecond in order. */
  String newId() {
    HexFormat hex = HexFormat.of();
    return hex.toHexDigits(context.wallMillis(), 11)
        + hex.toHexDigits(generatedIds.getAndIncrement(), 5)
        + hex.toHexDigits(random());
  }

  void checkId(String id) {
    int bytes = utf8(id).length();
    if (bytes < 1 || bytes > MAX_ID_BYTES) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "%s: the job ID has %s bytes (expected: 1 to %s)".formatted(this, bytes, MAX_ID_BYTES));
    }
  }

  long random() {
    return context.platform().random().nextLong();
  }

  Bytes payloadKey(String id) {
    return payloads.concat(Keys.TEXT.encode(id));
  }

  Bytes stateKey(String id) {
    return states.concat(Keys.TEXT.encode(id));
  }

  Bytes deadKey(String id) {
    return dead.concat(Keys.TEXT.encode(id));
  }

  Bytes slotKey(Slot slot) {
    return dueList.concat(SLOTS.encode(slot));
  }

  /** Returns the position in the due list before all jobs that are due at a time. */
  Bytes dueListAt(long millis) {
    return dueList.concat(Keys.NUMBER.encode(millis));
  }

  /** Decodes a key of the due list, or returns null if no queue has written it. */
  @Nullable Slot slot(Bytes key) {
    try {
      return SLOTS.decode(Keys.withoutPrefix(dueList, key));
    } catch (IllegalArgumentException foreign) {
      return null;
    }
  }

  @Nullable JobState state(Draft draft, String id) {
    Bytes value = draft.get(stateKey(id));
    return value == null ? null : decodeState(id, value);
  }

  JobState decodeState(String id, Bytes value) {
    try {
      return JobState.CODEC.decode(value);
    } catch (IllegalArgumentException e) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "%s: its state is invalid, or from a newer version of Quoin; upgrade kv-records, or delete key %s"
              .formatted(describe(id), stateKey(id)),
          e);
    }
  }

  <T> T decodePayload(Codec<T> codec, String id, @Nullable Bytes payload) {
    try {
      return requireNonNull(
          codec.decode(requireNonNull(payload, "the payload was deleted")),
          "the codec returned null");
    } catch (RuntimeException e) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "%s: the codec cannot decode the payload (%s)".formatted(describe(id), e),
          e);
    }
  }

  /** Returns the wall time after a delay, which is rounded up because the clock is rounded down. */
  long millisAfter(Duration delay) {
    return millisAfter(Long.MAX_VALUE, delay);
  }

  /**
   * Like {@link #millisAfter(Duration)}, for a delay that began earlier. The result is never in the
   * past, where workers would find the job late.
   */
  long millisAfter(long beganMillis, Duration delay) {
    long now = context.wallMillis();
    return Math.max(now, Math.min(now, beganMillis) + (delay.isZero() ? 0 : delay.toMillis() + 1));
  }

  static long roundUp(Instant time) {
    return time.plusNanos(999_999).toEpochMilli();
  }

  /** Returns a job's next entry in the due list, with a new token of the same encoded length. */
  Slot next(String id, long token, long dueMillis) {
    long lowerBits = Math.max(1, Long.highestOneBit(token < 0 ? ~token : token) - 1);
    return new Slot(dueMillis, id, token ^ ((random() | 1) & lowerBits)).unmarked();
  }

  /** Gives a job a new state and entry in the due list. The caller deletes the previous entry. */
  void putStateAndSlot(Draft draft, Slot slot, QueuedJob.Status status, int attempts) {
    draft.put(stateKey(slot.id), JobState.encode(status, attempts, slot.dueMillis, slot.token));
    draft.put(slotKey(slot), Bytes.EMPTY);
  }

  /** {@code isFrugal} cuts the error to the length that even a quota admits. */
  void makeDeadLetter(Draft draft, String id, int attempts, String error, boolean isFrugal) {
    draft.put(
        stateKey(id),
        JobState.encode(QueuedJob.Status.DEAD, attempts, context.wallMillis(), random()));
    // Unlike Bytes.utf8, getBytes accepts a surrogate pair that was cut in half.
    String shortened = error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS));
    byte[] text =
        isFrugal
            ? shortened
                .substring(0, Math.min(shortened.length(), MAX_FRUGAL_ERROR_BYTES))
                .getBytes(StandardCharsets.US_ASCII)
            : shortened.getBytes(StandardCharsets.UTF_8);
    draft.put(deadKey(id), Bytes.copyOf(text));
  }

  void deleteJob(Draft draft, String id) {
    draft.delete(stateKey(id));
    draft.delete(payloadKey(id));
  }

  String kind() {
    return isTask ? "task" : "queue";
  }

  /** Returns the ID that the application sees, which for a task names the occurrence. */
  String visibleId(String id, @Nullable Bytes payload) {
    return isTask
        ? name + "@" + Instant.ofEpochMilli(Series.occurrence(requireNonNull(payload)))
        : id;
  }

  String describe(String id) {
    return isTask ? toString() : this + ", job " + Escapes.of(id);
  }

  @Override
  public String toString() {
    return kind() + " " + name + " of " + Escapes.of(context.name());
  }
}
