package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.records.QueuedJob.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Adds and removes the jobs of a {@link WorkQueue}, directly or in a transaction. Thread-safe.
 *
 * @param <T> the type of payloads
 */
public class QueueWriter<T> {
  final QueueLayout layout;
  final Codec<T> codec;
  private final @Nullable Transaction tx;

  QueueWriter(QueueLayout layout, Codec<T> codec, @Nullable Transaction tx) {
    this.layout = layout;
    this.codec = codec;
    this.tx = tx;
  }

  /** Adds a job that is due now, and returns its generated ID. */
  public String add(T payload) {
    return add(payload, Duration.ZERO);
  }

  /**
   * Adds a job that is due after a delay, and returns its generated ID. The delay counts from this
   * call, by this process's clock. A negative delay counts as none.
   *
   * @throws IllegalArgumentException if the delay exceeds 100 years
   */
  public String add(T payload, Duration delay) {
    return addAt(payload, dueMillis(delay));
  }

  /**
   * Adds a job that is due at an instant, and returns its generated ID. A past instant counts as
   * now.
   *
   * @throws IllegalArgumentException if the instant is more than 100 years away
   */
  public String add(T payload, Instant due) {
    return addAt(payload, dueMillis(due));
  }

  private String addAt(T payload, LongSupplier dueMillis) {
    String id = layout.newId();
    return write(
        id,
        draft -> {
          put(draft, id, payload, dueMillis);
          return id;
        });
  }

  /** Calls {@link #addIfAbsent(String, Object, Duration)} without a delay. */
  public boolean addIfAbsent(String id, T payload) {
    return addIfAbsent(id, payload, Duration.ZERO);
  }

  /**
   * Adds a job unless one with this ID is waiting, running or a dead letter. The ID is free again
   * once that job has completed or was deleted.
   *
   * @param id 1 to 160 bytes of UTF-8
   * @return whether the job was added
   */
  public boolean addIfAbsent(String id, T payload, Duration delay) {
    return addIfAbsentAt(id, payload, dueMillis(delay));
  }

  /** Like {@link #addIfAbsent(String, Object, Duration)}, for a job that is due at an instant. */
  public boolean addIfAbsent(String id, T payload, Instant due) {
    return addIfAbsentAt(id, payload, dueMillis(due));
  }

  private boolean addIfAbsentAt(String id, T payload, LongSupplier dueMillis) {
    return write(
        id,
        draft -> {
          draft.expect(layout.stateKey(id), null);
          if (draft.get(layout.stateKey(id)) != null) {
            return false;
          }
          put(draft, id, payload, dueMillis);
          return true;
        });
  }

  /**
   * Deletes a waiting job or a dead letter. Returns false if the job is running or does not exist.
   */
  public boolean delete(String id) {
    return write(
        id,
        draft -> {
          draft.needs(layout.stateKey(id));
          JobState state = layout.state(draft, id);
          if (state == null || state.status() == Status.RUNNING) {
            return false;
          }
          layout.deleteJob(draft, id);
          draft.delete(
              state.status() == Status.DEAD
                  ? layout.deadKey(id)
                  : layout.slotKey(new QueueLayout.Slot(state.millis(), id, state.token())));
          return true;
        });
  }

  /** Makes a dead letter due now, with no attempts counted. Returns false if the job is not one. */
  public boolean retry(String id) {
    return write(
        id,
        draft -> {
          draft.needs(layout.stateKey(id));
          JobState state = layout.state(draft, id);
          if (state == null || state.status() != Status.DEAD) {
            return false;
          }
          draft.delete(layout.deadKey(id));
          enqueue(draft, id, layout.context.wallMillis());
          return true;
        });
  }

  /** The time is chosen with each try of the write, so that it is close to the commit. */
  private LongSupplier dueMillis(Duration delay) {
    return () -> layout.millisAfter(WorkerOptions.checkDelay(delay));
  }

  /** Workers look for new jobs near the present, so a past instant would delay the job. */
  private LongSupplier dueMillis(Instant due) {
    return () -> {
      Instant now = Instant.ofEpochMilli(layout.context.wallMillis());
      return QueueLayout.roundUp(now.plus(WorkerOptions.checkDelay(Duration.between(now, due))));
    };
  }

  private void put(Draft draft, String id, T payload, LongSupplier dueMillis) {
    draft.put(layout.payloadKey(id), codec.encode(requireNonNull(payload, "payload")));
    enqueue(draft, id, dueMillis.getAsLong());
  }

  private void enqueue(Draft draft, String id, long dueMillis) {
    QueueLayout.Slot slot = new QueueLayout.Slot(dueMillis, id, layout.random()).unmarked();
    layout.putStateAndSlot(draft, slot, Status.WAITING, 0);
  }

  private <R> R write(String id, Function<Draft, R> change) {
    layout.checkId(id);
    return layout.context.write(tx, () -> layout.describe(id), change);
  }

  @Override
  public String toString() {
    return layout.toString();
  }
}
