package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The run of a handler for one claim. The handler, its time limit and the loop can each decide the
 * result, and the first one counts. So a handler that swallows its interrupt and returns does not
 * complete a job that it has left undone. Thread-safe.
 */
final class JobAttempt {
  private static final Logger LOG = System.getLogger(Workers.class.getName());

  /** How long a handler has to react to the interrupt at its time limit. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  enum Result {
    COMPLETED,
    FAILED,
    /** The job returns to the queue, and the attempt does not count. */
    RELEASED
  }

  interface Work {
    void run(Claim claim) throws Exception;
  }

  final Claim claim;

  /** Completes when the handler has returned, or will never start. */
  final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

  private final StoreContext context;
  private final WorkerOptions options;
  private final AttemptListeners listeners;
  private final Runnable onChange;
  private final long claimedNanos;

  @GuardedBy("this")
  private @Nullable Thread thread;

  @GuardedBy("this")
  private @Nullable Result result;

  @GuardedBy("this")
  private @Nullable Throwable failure;

  @GuardedBy("this")
  private boolean wasInterrupted;

  /** When the handler started, by both clocks. Written with {@link #thread}. */
  private volatile long startNanos;

  private volatile long startMillis;

  /** The wall time at which the result was set. */
  private volatile long endMillis;

  private volatile boolean isStuck;

  JobAttempt(
      Claim claim,
      StoreContext context,
      WorkerOptions options,
      AttemptListeners listeners,
      Runnable onChange) {
    this.listeners = listeners;
    this.claim = claim;
    this.context = context;
    this.options = options;
    this.onChange = onChange;
    this.claimedNanos = context.nanos();
  }

  void run(Work work) {
    synchronized (this) {
      if (result != null) {
        return;
      }
      thread = Thread.currentThread();
      startNanos = context.nanos();
      startMillis = context.wallMillis();
    }
    Scheduler.Cancellable timer = null;
    Throwable thrown = null;
    try {
      Duration limit = options.timeLimit;
      if (limit != null) {
        timer = context.platform().scheduler().schedule(() -> timeOut(limit), limit);
      }
      work.run(claim);
      if (Thread.currentThread().isInterrupted()) {
        thrown = new InterruptedException("the handler returned with its interrupt status set");
      }
    } catch (Throwable e) {
      thrown = e;
    }
    finish(thrown);
    if (timer != null) {
      timer.cancel();
    }
  }

  private void timeOut(Duration limit) {
    decide(Result.FAILED, new TimeoutException("the handler exceeded its time limit of " + limit));
    var _ = context.platform().scheduler().schedule(this::giveUpOnThread, GRACE);
  }

  private void giveUpOnThread() {
    String name;
    TimeoutException where = new TimeoutException("the handler is blocked here");
    synchronized (this) {
      if (thread == null) {
        return;
      }
      name = thread.getName();
      where.setStackTrace(thread.getStackTrace());
    }
    isStuck = true;
    onChange.run();
    LOG.log(
        Level.WARNING,
        "Thread %s is stuck in %s: the handler ignores its interrupt. Give its calls a timeout."
            .formatted(name, claim),
        where);
  }

  /** Returns whether the handler has kept running after the interrupt at its time limit. */
  boolean isStuck() {
    return isStuck;
  }

  private void finish(@Nullable Throwable thrown) {
    boolean isFirst;
    synchronized (this) {
      thread = null;
      if (wasInterrupted) {
        // The interrupt was meant for this job, not for the executor's next task.
        var _ = Thread.interrupted();
      }
      isFirst = result == null;
      if (isFirst) {
        result = thrown == null ? Result.COMPLETED : Result.FAILED;
        failure = thrown;
        endMillis = context.wallMillis();
      }
    }
    announce(isFirst, isFirst ? thrown : null, true);
  }

  /** Sets the result unless there is one, and interrupts the handler or keeps it from starting. */
  void decide(Result decided, @Nullable Throwable cause) {
    boolean isUnstarted;
    synchronized (this) {
      if (result != null) {
        return;
      }
      result = decided;
      failure = cause;
      endMillis = context.wallMillis();
      isUnstarted = thread == null;
      if (thread != null) {
        wasInterrupted = true;
        thread.interrupt();
      }
    }
    announce(!isUnstarted, cause, isUnstarted);
  }

  /** {@code isReported} is true once for each handler that has started. */
  private void announce(boolean isReported, @Nullable Throwable cause, boolean hasEnded) {
    try {
      if (cause != null) {
        log(cause);
      }
      if (isReported && !listeners.isEmpty()) {
        listeners.report(report(cause));
      }
    } finally {
      if (hasEnded) {
        ended.complete(null);
      }
      onChange.run();
    }
  }

  private AttemptReport report(@Nullable Throwable cause) {
    return new AttemptReport(
        claim.visibleId(),
        claim.attempt,
        consequence(),
        Duration.ofMillis(Math.max(0, startMillis - claim.dueMillis)),
        Duration.ofNanos(context.nanos() - startNanos),
        Optional.ofNullable(cause));
  }

  private AttemptReport.Result consequence() {
    if (result() == Result.COMPLETED) {
      return AttemptReport.Result.COMPLETED;
    } else if (result() == Result.RELEASED || failure().requestedDelay() != null) {
      return AttemptReport.Result.POSTPONED;
    }
    return claim.isFinal(failure()) ? AttemptReport.Result.DEAD : AttemptReport.Result.FAILED;
  }

  private void log(Throwable cause) {
    JobFailure why = JobFailure.of(cause);
    if (why.requestedDelay() != null) {
      LOG.log(Level.DEBUG, () -> "A job runs again later: " + claim, cause);
    } else if (claim.isFinal(why)) {
      LOG.log(Level.ERROR, "A job failed: " + claim + ". It is not retried.", cause);
    } else {
      LOG.log(Level.WARNING, "A job failed: " + claim, cause);
    }
  }

  /** Releases the job if its handler has not started within the given time. */
  synchronized void releaseIfUnstarted(Duration time) {
    if (thread == null && context.nanos() - claimedNanos >= time.toNanos()) {
      decide(Result.RELEASED, null);
    }
  }

  synchronized @Nullable Result result() {
    return result;
  }

  /** Requires a result. */
  long endMillis() {
    return endMillis;
  }

  /** Returns whether the handler has ended, and for another reason than a lack of space. */
  synchronized boolean hasFoundSpace() {
    return result == Result.FAILED ? !failure().isForLackOfSpace() : result != Result.RELEASED;
  }

  synchronized boolean isOnCurrentThread() {
    return Thread.currentThread().equals(thread);
  }

  /** Requires the result {@link Result#FAILED}. */
  synchronized JobFailure failure() {
    return JobFailure.of(requireNonNull(failure));
  }
}
