package dev.quoin.kv.cluster.shard.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.ReadWriteSet;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Queues commands whose keys are locked by a transaction, and resubmits them when locks are
 * released. A new prepare for the same keys waits behind them; otherwise a transaction that needs
 * many keys could starve while smaller ones take turns locking them. A read that would starve in
 * the same way can hold back prepares too. Thread-safe.
 */
final class LockWaitQueue {
  /** How long a command waits before it fails, so that its caller can check for a new leader. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final BiFunction<Submission, Long, CompletableFuture<Applied>> submitter;
  private final Clock clock;
  private final Runnable flush;
  private final Supplier<@Nullable KeyspaceStateMachine> leaderState;

  /** Runs resubmissions serially, so that a command that fails immediately does not recurse. */
  private final SerialTask turns = new SerialTask(this::turn);

  @GuardedBy("itself")
  private final List<Waiter> queue = new ArrayList<>();

  private volatile boolean isEmpty = true;

  /** The reads whose keys no new prepare may lock. */
  private final Collection<Reader> readers = new ConcurrentLinkedQueue<>();

  /** Compared by identity, because several reads may have the same query. */
  private final class Reader {
    final Query query;
    final long endNanos = clock.nanos() + TIMEOUT.toNanos();

    Reader(Query query) {
      this.query = query;
    }
  }

  /** The number of lock releases so far, used to detect a release during a submission. */
  private volatile long released;

  private final class Waiter {
    final Submission submission;
    final long deadlineNanos;
    final long endNanos;
    final Command command;
    final ReadWriteSet footprint;
    final CompletableFuture<Applied> result;
    boolean isInFlight;

    Waiter(Submission submission, long deadlineNanos, CompletableFuture<Applied> result) {
      this.submission = submission;
      this.result = result;
      this.deadlineNanos = deadlineNanos;
      this.command = untraced(submission);
      this.footprint = ReadWriteSet.of(command);
      long now = clock.nanos();
      // Give up early enough for the response to reach the caller before its deadline.
      this.endNanos = now + Math.min(TIMEOUT.toNanos(), (deadlineNanos - now) / 8 * 7);
    }
  }

  /**
   * Creates an empty queue.
   *
   * @param submitter submits a command with a deadline
   * @param flush proposes deferred commands, such as those that release locks
   * @param leaderState returns the state machine while this replica is the leader, otherwise null
   */
  LockWaitQueue(
      BiFunction<Submission, Long, CompletableFuture<Applied>> submitter,
      Runnable flush,
      Supplier<@Nullable KeyspaceStateMachine> leaderState,
      Clock clock) {
    this.submitter = submitter;
    this.flush = flush;
    this.leaderState = leaderState;
    this.clock = clock;
  }

  private static Command untraced(Submission submission) {
    return submission.command() instanceof Command.Traced traced
        ? traced.command()
        : submission.command();
  }

  /** Submits a command, which waits for a limited time if a transaction has locked its keys. */
  CompletableFuture<Applied> submit(Submission submission, long deadlineNanos) {
    Command command = untraced(submission);
    if (command instanceof Command.Resolve resolve) {
      failMatching(each ->
          each.command instanceof Command.Prepare prepare && prepare.id().equals(resolve.id()));
      CompletableFuture<Applied> resolved = submitter.apply(submission, deadlineNanos);
      if (!isEmpty) {
        flush.run();
      }
      return resolved.whenComplete((applied, failure) -> release());
    }
    if (command instanceof Command.Prepare && !(isEmpty && readers.isEmpty())) {
      Waiter last = new Waiter(submission, deadlineNanos, new CompletableFuture<>());
      synchronized (queue) {
        if (isBehindOthers(last)) {
          queue.add(last);
          isEmpty = false;
          return last.result;
        }
      }
    }
    long before = released;
    CancellableResult result = new CancellableResult(submitter.apply(submission, deadlineNanos));
    var _ =
        result.submitted.whenComplete((applied, failure) -> {
          if (failure == null) {
            result.complete(applied);
          } else if (isLockConflict(failure)) {
            await(new Waiter(submission, deadlineNanos, result), before);
          } else {
            result.completeExceptionally(failure);
          }
        });
    return result;
  }

  /** Implements {@link Replica#holdBackTransactions}. */
  Runnable addReader(Query query) {
    Reader reader = new Reader(query);
    readers.add(reader);
    return () -> {
      synchronized (queue) {
        readers.remove(reader);
      }
      resubmit();
    };
  }

  private void await(Waiter last, long before) {
    synchronized (queue) {
      queue.add(last);
      isEmpty = false;
    }
    flush.run();
    if (released != before) {
      resubmit();
    }
  }

  /** A future that propagates cancellation to the command's first submission. */
  private static final class CancellableResult extends CompletableFuture<Applied> {
    private final CompletableFuture<Applied> submitted;

    CancellableResult(CompletableFuture<Applied> submitted) {
      this.submitted = submitted;
    }

    @Override
    public boolean cancel(boolean mayInterrupt) {
      submitted.cancel(mayInterrupt);
      return super.cancel(mayInterrupt);
    }
  }

  private static boolean isLockConflict(Throwable failure) {
    return Futures.unwrap(failure) instanceof KvException why
        && why.code() == ErrorCode.CONFLICT
        && why.outcome() == Outcome.NOT_APPLIED;
  }

  /**
   * Returns whether a prepare must wait for a reader or an earlier waiter with conflicting keys.
   * Other commands keep no locks, so they may overtake.
   */
  @GuardedBy("queue")
  private boolean isBehindOthers(Waiter waiter) {
    if (waiter.command instanceof Command.Prepare && !isPrepared(waiter)) {
      for (Reader reader : readers) {
        if (waiter.footprint.blocks(reader.query)) {
          return true;
        }
      }
      for (Waiter other : queue) {
        if (other == waiter) {
          return false;
        } else if (other.footprint.conflictsWith(waiter.footprint)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Detects a retried prepare, which must not queue behind commands waiting for its locks. */
  private boolean isPrepared(Waiter waiter) {
    KeyspaceStateMachine state = leaderState.get();
    return state != null
        && waiter.command instanceof Command.Prepare prepare
        && state.isPrepared(prepare.id());
  }

  /** Checks the locks on the leader, to avoid logging a command that would be blocked again. */
  private boolean isStillLocked(Waiter waiter) {
    KeyspaceStateMachine state = leaderState.get();
    return state != null && state.isLocked(waiter.footprint) && !isPrepared(waiter);
  }

  private void release() {
    synchronized (queue) {
      released++;
    }
    resubmit();
  }

  /** Resubmits the commands that are no longer blocked. */
  private void resubmit() {
    if (!isEmpty) {
      turns.run();
    }
  }

  private void turn() {
    List<Waiter> next = new ArrayList<>();
    synchronized (queue) {
      for (Waiter each : queue) {
        if (!each.isInFlight && !isStillLocked(each) && !isBehindOthers(each)) {
          each.isInFlight = true;
          next.add(each);
        }
      }
    }
    for (Waiter each : next) {
      long before = released;
      var _ =
          submitter
              .apply(each.submission, each.deadlineNanos)
              .whenComplete((applied, failure) -> ended(each, before, applied, failure));
    }
  }

  private void ended(
      Waiter waiter, long before, @Nullable Applied applied, @Nullable Throwable failure) {
    if (failure != null && isLockConflict(failure) && waiter.endNanos - clock.nanos() > 0) {
      synchronized (queue) {
        waiter.isInFlight = false;
      }
      if (released != before) {
        resubmit();
      }
      return;
    }
    synchronized (queue) {
      queue.remove(waiter);
      isEmpty = queue.isEmpty();
    }
    if (failure == null) {
      waiter.result.complete(applied);
    } else {
      waiter.result.completeExceptionally(failure);
    }
    resubmit();
  }

  /** Fails the matching waiters with CONFLICT, except those that are being resubmitted. */
  private void failMatching(Predicate<Waiter> which) {
    if (isEmpty) {
      return;
    }
    List<Waiter> failed = new ArrayList<>();
    synchronized (queue) {
      for (Waiter each : queue) {
        if (!each.isInFlight && which.test(each)) {
          failed.add(each);
        }
      }
      queue.removeAll(failed);
      isEmpty = queue.isEmpty();
    }
    failed.forEach(each -> each.result.completeExceptionally(ReplicaErrors.lockConflict()));
  }

  /**
   * Fails expired waiters and retries the rest, because this queue does not see locks released by
   * another leader. Call it on each tick of the node, and once after the replica closes.
   */
  void tick() {
    long now = clock.nanos();

    readers.removeIf(each -> each.endNanos - now <= 0);
    failMatching(each -> each.endNanos - now <= 0);
    resubmit();
  }
}
