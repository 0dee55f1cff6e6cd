package dev.quoin.kv.records;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.records.JobAttempt.Result;
import dev.quoin.kv.records.QueueLayout.Slot;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The loop behind {@link Workers}. It makes all their requests, so that one {@link QueueRound}
 * serves many jobs, and the workers of a process never compete for one. Handlers run on other
 * threads.
 */
final class WorkerLoop {
  private static final Logger LOG = System.getLogger(Workers.class.getName());

  private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

  /**
   * How long a round waits for the handlers that it has started, so that quick ones share the next.
   */
  private static final Duration LINGER = Duration.ofMillis(1);

  /** Further stuck handlers keep their workers, so that threads cannot pile up without limit. */
  private static final int MAX_STUCK = 256;

  /** How long rounds stay frugal after the store has rejected one for lack of space. */
  private static final Duration FRUGAL_TIME = Duration.ofMinutes(1);

  /** How many jobs a frugal round claims, and how many it settles. They fit in 64 KiB. */
  private static final int FRUGAL_BATCH = 24;

  private final QueueLayout layout;
  private final StoreContext context;
  private final JobLifecycle lifecycle;
  private final int concurrency;
  private final WorkerOptions options;
  private final JobAttempt.Work work;
  private final DueJobs due;
  private final AttemptListeners listeners;
  private final @Nullable ClassLoader applicationLoader =
      Thread.currentThread().getContextClassLoader();
  private final CompletableFuture<@Nullable Void> stopped = new CompletableFuture<>();

  /**
   * The attempts whose handlers have not ended. A handler can outlive its claim, and the reverse.
   */
  private final Queue<JobAttempt> running = new ConcurrentLinkedQueue<>();

  /** The attempts whose claims this process may still hold, by token. Only the loop uses it. */
  private final Map<Long, JobAttempt> held = new LinkedHashMap<>();

  /** Replaced before the loop looks for work, so that it misses no later event. */
  private volatile CompletableFuture<@Nullable Void> event = new CompletableFuture<>();

  private final AtomicReference<@Nullable Long> closedAtNanos = new AtomicReference<>();
  private final AtomicReference<@Nullable Throwable> rejection = new AtomicReference<>();
  private @Nullable Long fullAtNanos;
  private boolean isFailing;
  private boolean hasLoggedRejection;
  private boolean wasLastRoundWritten = true;

  WorkerLoop(
      QueueLayout layout,
      JobLifecycle lifecycle,
      int concurrency,
      WorkerOptions options,
      JobAttempt.Work work) {
    this.lifecycle = lifecycle;
    this.layout = layout;
    this.context = layout.context;
    this.concurrency = concurrency;
    this.options = options;
    this.work = work;
    this.listeners = new AttemptListeners(layout, lifecycle, options);
    this.due = new DueJobs(layout, options.claimTime, this::wake);
  }

  private void wake() {
    event.complete(null);
  }

  void close() {
    closedAtNanos.compareAndSet(null, context.nanos());
    wake();
    if (running.stream().noneMatch(JobAttempt::isOnCurrentThread)) {
      try {
        context.platform().scheduler().await(stopped);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  void startThread() {
    ClockMismatch.warnOnce(context);
    context.platform().scheduler().executeBlocking(this::run);
  }

  private void run() {
    try (due) {
      Throwable failure = null;
      for (boolean continues = true; continues; ) {
        try {
          // Handling a failure can fail too, while a handler has exhausted the heap.
          continues = failure == null ? turn() : recover(failure);
          failure = null;
        } catch (RuntimeException | Error e) {
          failure = e;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      stopped.complete(null);
    }
  }

  /** Does the work that is due, or waits for some. Returns false when the workers have closed. */
  private boolean turn() throws InterruptedException {
    event = new CompletableFuture<>();
    boolean isClosing = closedAtNanos.get() != null;
    boolean isOverdue = releaseOverdue(isClosing);
    running.removeIf(attempt -> attempt.ended.isDone());
    if (isClosing && held.isEmpty() && (running.isEmpty() || isOverdue)) {
      return false;
    }
    Throwable rejected = rejection.getAndSet(null);
    if (rejected != null) {
      backOffFromExecutor(rejected);
    } else if (isClosing) {
      settleAndClaim(0);
    } else {
      if (held.isEmpty() && lifecycle.declare()) {
        due.startOver();
      }
      settleAndClaim(Math.min(freeWorkers(), isFrugal() ? FRUGAL_BATCH : RecordReads.BATCH));
      logResumption();
    }
    return true;
  }

  /** See {@link QueueRound}. */
  private boolean isFrugal() {
    return fullAtNanos != null && context.nanos() - fullAtNanos < FRUGAL_TIME.toNanos();
  }

  private int freeWorkers() {
    int stuck =
        options.timeLimit == null ? 0 : (int) running.stream().filter(JobAttempt::isStuck).count();
    return Math.max(0, concurrency - (running.size() - Math.min(stuck, MAX_STUCK)));
  }

  /** Stores results and extends claims, claims up to {@code free} jobs, or else waits. */
  private void settleAndClaim(int free) throws InterruptedException {
    if (!wasLastRoundWritten) {
      settleWithoutClaiming();
    } else if (isFrugal() && !completed().isEmpty()) {
      // Alone they only delete, so a cluster need not read their payloads to admit the round.
      runRound(completed(), List.of());
      return;
    }
    // After an outage, this process's own claims are due. They are extended, not claimed again.
    List<Slot> candidates =
        free == 0
            ? List.of()
            : due.take(free).stream().filter(slot -> !held.containsKey(slot.token())).toList();
    // Storing a result needs a read, so results wait for the few rounds that need none. Those of
    // retries do not wait: a job that kills the process would otherwise use up the attempts of
    // the jobs that ran before it.
    boolean needsNoRead = due.isReadAhead(candidates);
    List<JobAttempt> attempts = toSettle(attempt -> !needsNoRead || attempt.claim.attempt > 1);
    if (attempts.isEmpty() && candidates.isEmpty()) {
      awaitWork(free > 0);
    } else {
      runRound(attempts, candidates);
    }
  }

  /**
   * New claims can keep colliding, and a full store may accept only deletes. So completions are
   * written first, and the other results and extensions next.
   */
  private void settleWithoutClaiming() throws InterruptedException {
    runRound(completed(), List.of());
    runRound(toSettle(attempt -> true), List.of());
    wasLastRoundWritten = true;
    wake();
  }

  /** Returns the jobs that the executor has rejected to the queue, and pauses. */
  private void backOffFromExecutor(Throwable rejected) throws InterruptedException {
    settleWithoutClaiming();
    LOG.log(
        hasLoggedRejection ? Level.DEBUG : Level.WARNING,
        "The executor rejected a job of " + layout + ", which returns to the queue.",
        rejected);
    hasLoggedRejection = true;
    pause();
  }

  private void logResumption() {
    if (isFailing) {
      isFailing = false;
      LOG.log(Level.INFO, "The workers of " + layout + " have resumed.");
    }
  }

  /**
   * Releases the jobs that should not wait any longer, and returns whether closing has timed out.
   */
  private boolean releaseOverdue(boolean isClosing) {
    boolean isOverdue = nanosUntilCloseTimeout() <= 0;
    for (JobAttempt attempt : running) {
      if (isOverdue) {
        attempt.decide(Result.RELEASED, null);
      } else {
        // An executor that was shut down may have dropped the task.
        attempt.releaseIfUnstarted(isClosing ? Duration.ZERO : options.claimTime);
      }
    }
    return isOverdue;
  }

  private long nanosUntilCloseTimeout() {
    Long since = closedAtNanos.get();
    return since == null
        ? Long.MAX_VALUE
        : options.closeTimeout.toNanos() - (context.nanos() - since);
  }

  private List<JobAttempt> completed() {
    return toSettle(attempt -> attempt.result() == Result.COMPLETED);
  }

  private List<JobAttempt> toSettle(Predicate<JobAttempt> filter) {
    return held.values().stream()
        .filter(attempt -> attempt.result() != null || attempt.claim.nanosUntilExtension() <= 0)
        .filter(filter)
        .limit(isFrugal() ? FRUGAL_BATCH : 2L * RecordReads.BATCH)
        .toList();
  }

  private void awaitWork(boolean wantsJobs) throws InterruptedException {
    long nanos =
        Math.min(
            wantsJobs ? due.idleNanos() : options.claimTime.toNanos(), nanosUntilCloseTimeout());
    for (JobAttempt attempt : held.values()) {
      nanos = Math.min(nanos, attempt.claim.nanosUntilExtension());
    }
    if (nanos > 0) {
      context.await(event, Duration.ofNanos(nanos));
    }
  }

  private void runRound(List<JobAttempt> attempts, List<Slot> candidates)
      throws InterruptedException {
    QueueRound round = new QueueRound(layout, options, due, lifecycle, held.values(), isFrugal());
    try {
      wasLastRoundWritten = round.run(attempts, candidates);
    } catch (RuntimeException | Error e) {
      due.giveBack(candidates);
      // The claims may have been written. Releasing them refunds the attempt, and saves the wait.
      round.claims.forEach(claim -> hold(claim).decide(Result.RELEASED, null));
      throw e;
    }
    if (!candidates.isEmpty() && (!wasLastRoundWritten || round.hasMetRival())) {
      due.collided(candidates);
    } else if (!round.claims.isEmpty()) {
      due.won();
    }
    if (wasLastRoundWritten) {
      round.settled.forEach(this::forget);
      List<JobAttempt> started = round.claims.stream().map(this::hold).toList();
      round.abandoned.forEach(listeners::report);
      started.forEach(this::start);
      context.await(
          CompletableFuture.allOf(
              started.stream().map(attempt -> attempt.ended).toArray(CompletableFuture<?>[]::new)),
          LINGER);
    }
  }

  private void forget(JobAttempt settled) {
    held.remove(settled.claim.token);
    if (settled.claim.lackedSpace) {
      due.probes.ended(settled);
    }
  }

  private JobAttempt hold(Claim claim) {
    if (claim.lackedSpace) {
      due.probes.started();
    }
    JobAttempt attempt = new JobAttempt(claim, context, options, listeners, this::wake);
    running.add(attempt);
    held.put(claim.token, attempt);
    return attempt;
  }

  /**
   * An executor may block or run the task on the caller's thread, so the loop does not call it
   * itself.
   */
  private void start(JobAttempt attempt) {
    Executor executor = Objects.requireNonNullElse(options.executor, Runnable::run);
    context
        .platform()
        .scheduler()
        .executeBlocking(() -> {
          Thread thread = Thread.currentThread();
          ClassLoader own = thread.getContextClassLoader();
          thread.setContextClassLoader(applicationLoader);
          try {
            executor.execute(() -> attempt.run(work));
          } catch (RuntimeException e) {
            rejection.set(e);
            attempt.decide(Result.RELEASED, null);
          } finally {
            thread.setContextClassLoader(own);
          }
        });
  }

  /** Pauses after a failure of the store. Returns false if the workers should end instead. */
  private boolean recover(Throwable failure) throws InterruptedException {
    wasLastRoundWritten = false;
    boolean isStoreClosed = failure instanceof KvException e && e.code() == ErrorCode.CLOSED;
    if (isStoreClosed || nanosUntilCloseTimeout() <= 0) {
      running.forEach(attempt -> attempt.decide(Result.RELEASED, null));
      if (!held.isEmpty()) {
        LOG.log(
            Level.WARNING,
            "The workers of %s have stopped. %s jobs may run again when their claims end."
                .formatted(layout, held.size()),
            failure);
      }
      return false;
    }
    if (failure instanceof KvException e && e.code() == ErrorCode.NO_SPACE) {
      boolean wasFrugal = isFrugal();
      fullAtNanos = context.nanos();
      if (!wasFrugal) {
        return true;
      }
    }
    if (!isFailing) {
      isFailing = true;
      LOG.log(
          Level.WARNING,
          "The workers of " + layout + " cannot use the store, and keep trying.",
          failure);
    }
    pause();
    return true;
  }

  private void pause() throws InterruptedException {
    context.sleep(Collections.min(List.of(RETRY_PAUSE, options.claimTime.dividedBy(3))));
  }
}
