package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.records.QueueLayout.Slot;
import dev.quoin.kv.records.QueuedJob.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * This process's right to run one job, and the writes that extend or end it. Each write is
 * conditional on the claim's token, so it is harmless after the claim was lost, and may be repeated
 * if it is in doubt.
 *
 * <p>Any thread may call {@link #complete}. The rest belongs to the {@link WorkerLoop}.
 */
final class Claim {
  /** What the claims of one {@link QueueRound} have in common. */
  record Terms(
      QueueLayout layout, JobLifecycle lifecycle, WorkerOptions options, boolean isFrugal) {}

  final String id;
  final int attempt;
  final long token;

  /** The wall time from which a worker could have claimed the job. */
  final long dueMillis;

  /** Whether the job's last attempt lacked space; see {@link SpaceProbes}. */
  final boolean lackedSpace;

  final @Nullable Bytes payload;
  private final QueueLayout layout;
  private final JobLifecycle lifecycle;
  private final WorkerOptions options;
  private final boolean isSuspect;

  /** Whether the store was full when the job was claimed; see {@link QueueRound}. */
  private final boolean isFrugal;

  /** The stored state of the job for as long as this claim holds. It contains the token. */
  private final Bytes state;

  /** The job's entry in the due list. After an extension in doubt, it is either of two. */
  private volatile List<Bytes> slotKeys;

  private volatile boolean mayBeComplete;
  private boolean wasExtended;
  private long extendAtNanos;

  private Claim(
      Terms terms,
      Slot due,
      Slot end,
      int attempt,
      boolean isSuspect,
      @Nullable Bytes payload,
      Bytes state) {
    this.layout = terms.layout;
    this.lifecycle = terms.lifecycle;
    this.options = terms.options;
    this.isFrugal = terms.isFrugal;
    this.id = due.id();
    this.dueMillis = due.dueMillis();
    this.lackedSpace = due.lacksSpace();
    this.token = end.token();
    this.slotKeys = List.of(layout.slotKey(end));
    this.attempt = attempt;
    this.isSuspect = isSuspect;
    this.payload = payload;
    this.state = state;
    this.extendAtNanos = nextExtension();
  }

  /**
   * Adds the writes that claim a job to a draft, and returns the claim, which holds once the draft
   * has committed. The caller deletes the entry {@code due}.
   */
  static Claim acquire(Draft draft, Terms terms, Slot due, int attempt, boolean isSuspect) {
    QueueLayout layout = terms.layout;
    Bytes payload = draft.get(layout.payloadKey(due.id()));
    Slot end = layout.next(due.id(), due.token(), layout.millisAfter(terms.options.claimTime));
    layout.putStateAndSlot(draft, end, Status.RUNNING, attempt);
    Bytes state = requireNonNull(draft.get(layout.stateKey(due.id())));
    return new Claim(terms, due, end, attempt, isSuspect, payload, state);
  }

  String visibleId() {
    return layout.visibleId(id, payload);
  }

  private long nextExtension() {
    return layout.context.nanos() + options.claimTime.toNanos() / 3;
  }

  /**
   * Returns whether the job may have killed a process, and has only just started; see {@link
   * QueueRound}.
   */
  boolean isNewSuspect() {
    return isSuspect && !wasExtended;
  }

  long nanosUntilExtension() {
    return extendAtNanos - layout.context.nanos();
  }

  /** Returns whether the handler has called {@link #complete}, which explains a missing job. */
  boolean mayBeComplete() {
    return mayBeComplete;
  }

  void complete(Transaction tx) {
    var _ =
        layout.context.write(
            tx,
            this::toString,
            draft -> {
              if (!isHeld(draft)) {
                throw KvException.notApplied(
                    ErrorCode.CONDITION_FAILED,
                    this
                        + ": the claim was lost, or the job is already complete; let this exception end the handler");
              }
              mayBeComplete = true;
              if (isFrugal) {
                // At a quota, these then make room for the transaction's own writes.
                draft.prefetch(layout.payloadKey(id));
                readSlots(draft);
              }
              endAsComplete(draft);
              return true;
            });
  }

  void prefetch(Draft draft, boolean withSlots) {
    draft.prefetch(layout.stateKey(id));
    if (withSlots || slotKeys.size() > 1) {
      slotKeys.forEach(draft::prefetch);
    }
  }

  private void readSlots(Draft draft) {
    slotKeys.forEach(draft::stored);
  }

  boolean isHeld(Draft draft) {
    return state.equals(draft.get(layout.stateKey(id)));
  }

  /** Moves the end of the claim ahead, and returns what to do once the draft has committed. */
  Runnable extend(Draft draft) {
    List<Bytes> keys = new ArrayList<>(slotKeys);
    if (keys.size() > 1) {
      keys.removeIf(key -> draft.get(key) == null);
    }
    keys.forEach(draft::delete);
    long nextNanos = nextExtension();
    Bytes moved =
        layout.slotKey(
            new Slot(layout.context.wallMillis() + options.claimTime.toMillis(), id, token));
    draft.put(moved, Bytes.EMPTY);
    keys.add(moved);
    slotKeys = keys;
    wasExtended = true;
    return () -> {
      slotKeys = List.of(moved);
      extendAtNanos = nextNanos;
    };
  }

  // The following methods end a claim that is still held.

  void endAsComplete(Draft draft) {
    slotKeys.forEach(draft::delete);
    lifecycle.complete(draft, id, token);
  }

  /** Returns the job to the queue without counting this attempt. */
  void release(Draft draft) {
    reschedule(draft, attempt - 1, layout.context.wallMillis(), false);
  }

  /** The delay before a retry counts from {@code endMillis}, however late the result is stored. */
  void endAsFailed(Draft draft, JobFailure failure, long endMillis, boolean shortensError) {
    Duration requested = failure.requestedDelay();
    Duration backoff = options.delayAfter(attempt, layout.random());
    if (requested != null) {
      reschedule(draft, attempt - 1, layout.millisAfter(endMillis, requested), false);
    } else if (isFinal(failure)) {
      slotKeys.forEach(draft::delete);
      lifecycle.giveUp(draft, id, token, attempt, failure::text, shortensError);
    } else if (attempt < options.maxAttempts) {
      reschedule(
          draft, attempt, layout.millisAfter(endMillis, backoff), failure.isForLackOfSpace());
    } else {
      Duration delay = Collections.max(List.of(backoff, options.claimTime));
      reschedule(draft, attempt - 1, layout.millisAfter(endMillis, delay), true);
    }
  }

  /** Returns whether no attempt follows a failure. A job that lacks space is not at fault. */
  boolean isFinal(JobFailure failure) {
    return failure.isPermanent() || (attempt >= options.maxAttempts && !failure.isForLackOfSpace());
  }

  private void reschedule(Draft draft, int attempts, long dueMillis, boolean lacksSpace) {
    slotKeys.forEach(draft::delete);
    Slot slot = lifecycle.retrySlot(id, token, payload, dueMillis, lacksSpace);
    layout.putStateAndSlot(draft, slot, Status.WAITING, attempts);
  }

  /**
   * Cleans up after a claim that is no longer held. A transaction may have missed its last
   * extension.
   */
  void discard(Draft draft) {
    if (wasExtended) {
      slotKeys.forEach(draft::delete);
    }
  }

  @Override
  public String toString() {
    String limit = options.maxAttempts == Integer.MAX_VALUE ? "" : " of " + options.maxAttempts;
    return "%s, attempt %s%s".formatted(layout.describe(id), attempt, limit);
  }
}
