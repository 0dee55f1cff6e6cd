package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.records.QueueLayout.Slot;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * One read and one conditional write, which together store the results of attempts, extend claims,
 * and claim further jobs. An instance is used once.
 *
 * <p>A job that kills its process ends the claims of the jobs beside it too. If they were always
 * claimed together again, all would become dead letters. So a job whose retry has ended with its
 * claim is a <em>suspect</em>, and a suspect's last attempt does not start beside another suspect.
 * After a third lost attempt, a coin toss decides whether it does. That separates a short job from
 * the crashing one in a few attempts, while the retries of a dead process still resume together.
 *
 * <p>On a full store a round is <em>frugal</em>, so that the store admits it. It is small, it
 * checks the version of every entry that it replaces, and its dead letters have short errors.
 */
final class QueueRound {
  private static final Logger LOG = System.getLogger(Workers.class.getName());

  /** After fewer lost attempts, suspects start together unless one is on its last attempt. */
  private static final int MIN_LOST_ATTEMPTS_FOR_TOSS = 3;

  /** The new claims. They are valid if the round commits, and may be if it is in doubt. */
  final List<Claim> claims = new ArrayList<>();

  /** The attempts whose claims need no further write if the round commits. */
  final List<JobAttempt> settled = new ArrayList<>();

  /** The attempts of other workers that this round has ended, if it commits. */
  final List<AttemptReport> abandoned = new ArrayList<>();

  private final QueueLayout layout;
  private final WorkerOptions options;
  private final DueJobs due;
  private final JobLifecycle lifecycle;
  private final Draft draft;
  private final List<Runnable> afterCommit = new ArrayList<>();

  /**
   * The keys that were read, and on which no write depends. Other workers may change them freely.
   */
  private final Set<Bytes> irrelevant = new HashSet<>();

  private final boolean isFrugal;
  private boolean hasMetRival;
  private boolean runsSuspect;
  private boolean runsLastAttemptOfSuspect;

  QueueRound(
      QueueLayout layout,
      WorkerOptions options,
      DueJobs due,
      JobLifecycle lifecycle,
      Collection<JobAttempt> held,
      boolean isFrugal) {
    this.isFrugal = isFrugal;
    this.lifecycle = lifecycle;
    this.due = due;
    this.layout = layout;
    this.options = options;
    this.draft = Draft.guessing(layout.context);
    for (JobAttempt attempt : held) {
      if (attempt.claim.isNewSuspect()) {
        addSuspect(attempt.claim.attempt);
      }
    }
  }

  private void addSuspect(int attempt) {
    runsSuspect = true;
    runsLastAttemptOfSuspect |= attempt >= options.maxAttempts;
  }

  /** Returns false if a concurrent write conflicted, in which case nothing was written. */
  boolean run(List<JobAttempt> attempts, List<Slot> candidates) {
    for (JobAttempt attempt : attempts) {
      attempt.claim.prefetch(draft, isFrugal);
      irrelevant.add(layout.stateKey(attempt.claim.id));
    }
    irrelevant.addAll(due.read(draft, candidates));
    attempts.forEach(this::settle);
    candidates.forEach(this::claim);
    irrelevant.forEach(draft::forget);
    if (!draft.commit()) {
      return false;
    }
    afterCommit.forEach(Runnable::run);
    return true;
  }

  /** Returns whether a candidate had already been taken. */
  boolean hasMetRival() {
    return hasMetRival;
  }

  /** Makes the round's write fail if a key has changed since it was read. */
  private void dependOn(Bytes key) {
    irrelevant.remove(key);
  }

  private void settle(JobAttempt attempt) {
    Claim claim = attempt.claim;
    if (!claim.isHeld(draft)) {
      if (!claim.mayBeComplete()) {
        attempt.decide(
            JobAttempt.Result.FAILED,
            new TimeoutException(
                "the claim ended before it could be extended, and another worker has taken the job"));
      }
      claim.discard(draft);
      settled.add(attempt);
      return;
    }
    dependOn(layout.stateKey(claim.id));
    JobAttempt.Result result = attempt.result();
    if (result == null) {
      afterCommit.add(claim.extend(draft));
      return;
    }
    switch (result) {
      case COMPLETED -> claim.endAsComplete(draft);
      case RELEASED -> claim.release(draft);
      default -> claim.endAsFailed(draft, attempt.failure(), attempt.endMillis(), isFrugal);
    }
    settled.add(attempt);
  }

  private void deleteIfLeftOver(Slot slot, @Nullable JobState state) {
    // A payload is deleted with its state, so one without a state is being restored.
    boolean isArriving = state == null && draft.get(layout.payloadKey(slot.id())) != null;
    if (!isArriving && due.leftovers.mayDelete(slot)) {
      dependOn(layout.stateKey(slot.id()));
      draft.delete(layout.slotKey(slot));
    }
  }

  /**
   * Claims the job of a due entry, if that is possible. The first case that applies decides:
   *
   * <pre>
   * Case                                  Action                    The write depends on
   * The entry is gone                     note a rival              nothing
   * The state cannot be decoded           warn, and skip the job    nothing
   * No state has the entry's token        delete a leftover entry   the state, if it deletes
   * A later occurrence of a task is due   claim that as attempt 1   as in the next two cases
   * The job is RUNNING                    take it over              the state and the entry
   * The job is WAITING                    claim its next attempt    the state
   * </pre>
   *
   * <p>A full store admits a write only if it checks what it replaces. In the last three cases, a
   * frugal round therefore always depends on the entry, and on the payload of a task.
   */
  private void claim(Slot slot) {
    Bytes slotKey = layout.slotKey(slot);
    if (draft.get(slotKey) == null) {
      hasMetRival = true;
      return;
    }
    JobState state;
    try {
      state = layout.state(draft, slot.id());
    } catch (KvException undecodable) {
      LOG.log(Level.WARNING, "The workers skip a job.", undecodable);
      return;
    }
    if (state == null || state.token() != slot.token()) {
      deleteIfLeftOver(slot, state);
      return;
    }
    due.leftovers.forget(slot);
    draft.delete(slotKey);
    dependOn(layout.stateKey(slot.id()));
    if (isFrugal) {
      dependOn(slotKey);
      if (lifecycle.replacesPayload()) {
        dependOn(layout.payloadKey(slot.id()));
      }
    }
    if (state.status() == QueuedJob.Status.RUNNING) {
      // The claim has ended, unless its holder extends it first, which changes only the due list.
      dependOn(slotKey);
    }
    if (lifecycle.skipMissed(draft, afterCommit::add)) {
      addClaim(slot, 1, false);
    } else if (state.status() == QueuedJob.Status.RUNNING) {
      takeOver(slot, state.attempts());
    } else {
      addClaim(slot, state.attempts() + 1, false);
    }
  }

  /** Continues a job whose claim has ended during an attempt. */
  private void takeOver(Slot slot, int attempts) {
    boolean wasLast = attempts >= options.maxAttempts;
    boolean isSuspect = !wasLast && attempts > 1;
    if (isSuspect && runsSuspect && avoidsOtherSuspects(attempts)) {
      long later =
          layout.context.wallMillis()
              + 1
              + Math.floorMod(layout.random(), options.claimTime.toMillis() / 3);
      // A new token ends the claim. Its holder would not know the moved entry, and leave it behind.
      layout.putStateAndSlot(
          draft, layout.next(slot.id(), slot.token(), later), QueuedJob.Status.RUNNING, attempts);
      return;
    }
    String error = "the worker stopped, or could not reach the store, during attempt " + attempts;
    afterCommit.add(() ->
        LOG.log(
            wasLast ? Level.ERROR : Level.WARNING,
            "A job failed: " + layout.describe(slot.id()) + ": " + Escapes.of(error)));
    abandoned.add(
        new AttemptReport(
            layout.visibleId(slot.id(), draft.get(layout.payloadKey(slot.id()))),
            attempts,
            wasLast ? AttemptReport.Result.DEAD : AttemptReport.Result.FAILED,
            Duration.ZERO,
            Duration.ZERO,
            Optional.of(new TimeoutException(error))));
    if (!wasLast) {
      addClaim(slot, attempts + 1, isSuspect);
    } else {
      lifecycle.giveUp(draft, slot.id(), slot.token(), attempts, () -> error, isFrugal);
    }
  }

  private boolean avoidsOtherSuspects(int attempts) {
    return runsLastAttemptOfSuspect
        || attempts + 1 >= options.maxAttempts
        || (attempts >= MIN_LOST_ATTEMPTS_FOR_TOSS && tossCoin());
  }

  private boolean tossCoin() {
    return layout.random() < 0;
  }

  private void addClaim(Slot slot, int attempt, boolean isSuspect) {
    if (isSuspect) {
      addSuspect(attempt);
    }
    Claim.Terms terms = new Claim.Terms(layout, lifecycle, options, isFrugal);
    claims.add(Claim.acquire(draft, terms, slot, attempt, isSuspect));
  }
}
