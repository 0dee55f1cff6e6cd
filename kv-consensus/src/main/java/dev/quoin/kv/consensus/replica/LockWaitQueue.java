package dev.quoin.kv.consensus.replica;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.command.Command;
import dev.quoin.kv.core.command.ReadWriteSet;
import dev.quoin.kv.core.command.Submission;
import dev.quoin.kv.core.state.KeyspaceStateMachine;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Commands that have met a transaction that holds their keys. They wait here, and are submitted
 * again when a transaction lets go of something. Whoever is to hold such keys as well gets in line
 * behind them: one who wants many keys at once would have to wait for ever otherwise, while others
 * take them in turns. Thread-safe.
 */
final class LockWaitQueue {
  /** How long one waits before its caller is told, who may look for another leader. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final BiFunction<Submission, Long, CompletableFuture<Applied>> order;
  private final Clock clock;
  private final Runnable flush;
  private final Supplier<@Nullable KeyspaceStateMachine> leaderState;

  /** What fails at once must not submit the next from within itself. */
  private final SerialTask turns = new SerialTask(this::turn);

  /** Guarded by itself. */
  private final List<Waiting> line = new ArrayList<>();

  private volatile boolean isEmpty = true;

  /** How often something was let go. */
  private volatile long released;

  private final class Waiting {
    final Submission submission;
    final long deadlineNanos;
    final long endNanos;
    final Command command;
    final ReadWriteSet footprint;
    final CompletableFuture<Applied> answer;
    boolean isInFlight;

    Waiting(Submission submission, long deadlineNanos, CompletableFuture<Applied> answer) {
      this.submission = submission;
      this.answer = answer;
      this.deadlineNanos = deadlineNanos;
      this.command = untraced(submission);
      this.footprint = ReadWriteSet.of(command);
      long now = clock.nanos();
      // The answer has to reach the caller in time.
      this.endNanos = now + Math.min(TIMEOUT.toNanos(), (deadlineNanos - now) / 8 * 7);
    }
  }

  /**
   * Makes a line in which nobody waits.
   *
   * @param order submits a command until a deadline
   * @param flush proposes deferred commands, such as those that release keys
   * @param leaderState the applied state while this replica leads, else null
   */
  LockWaitQueue(
      BiFunction<Submission, Long, CompletableFuture<Applied>> order,
      Runnable flush,
      Supplier<@Nullable KeyspaceStateMachine> leaderState,
      Clock clock) {
    this.order = order;
    this.flush = flush;
    this.leaderState = leaderState;
    this.clock = clock;
  }

  private static Command untraced(Submission submission) {
    return submission.command() instanceof Command.Traced traced
        ? traced.command()
        : submission.command();
  }

  /** Submits a command; it waits while a transaction holds its keys, though not for long. */
  CompletableFuture<Applied> submit(Submission submission, long deadlineNanos) {
    Command command = untraced(submission);
    if (command instanceof Command.Resolve resolve) {
      end(
          each ->
              each.command instanceof Command.Prepare prepare && prepare.id().equals(resolve.id()));
      CompletableFuture<Applied> resolved = order.apply(submission, deadlineNanos);
      if (!isEmpty) {
        flush.run();
      }
      return resolved.whenComplete((applied, failure) -> release());
    }
    if (!isEmpty && command instanceof Command.Prepare) {
      Waiting last = new Waiting(submission, deadlineNanos, new CompletableFuture<>());
      synchronized (line) {
        if (isBehindOthers(last)) {
          line.add(last);
          return last.answer;
        }
      }
    }
    long before = released;
    Answer answer = new Answer(order.apply(submission, deadlineNanos));
    var unused =
        answer.ordered.whenComplete(
            (applied, failure) -> {
              if (failure == null) {
                answer.complete(applied);
              } else if (isHeld(failure)) {
                await(new Waiting(submission, deadlineNanos, answer), before);
              } else {
                answer.completeExceptionally(failure);
              }
            });
    return answer;
  }

  private void await(Waiting last, long before) {
    synchronized (line) {
      line.add(last);
      isEmpty = false;
    }
    flush.run();
    if (released != before) {
      goOn();
    }
  }

  /** What a caller gives up is given up where it is. */
  private static final class Answer extends CompletableFuture<Applied> {
    private final CompletableFuture<Applied> ordered;

    Answer(CompletableFuture<Applied> ordered) {
      this.ordered = ordered;
    }

    @Override
    public boolean cancel(boolean mayInterrupt) {
      ordered.cancel(mayInterrupt);
      return super.cancel(mayInterrupt);
    }
  }

  private static boolean isHeld(Throwable failure) {
    Throwable cause = Futures.unwrap(failure);
    return cause instanceof KvException why
        && why.code() == ErrorCode.CONFLICT
        && why.outcome() == Outcome.NOT_APPLIED;
  }

  /** Only who is to hold keys gives way to those in front: all others are over at once. */
  private boolean isBehindOthers(Waiting one) {
    if (one.command instanceof Command.Prepare && !isPrepared(one)) {
      for (Waiting other : line) {
        if (other == one) {
          return false;
        } else if (other.footprint.meets(one.footprint)) {
          return true;
        }
      }
    }
    return false;
  }

  /** A repeated prepare must not queue behind those who wait for its own keys. */
  private boolean isPrepared(Waiting one) {
    KeyspaceStateMachine state = leaderState.get();
    return state != null
        && one.command instanceof Command.Prepare prepare
        && state.isPrepared(prepare.id());
  }

  /** Spares the log a command that would only meet the lock again. */
  private boolean isStillHeld(Waiting one) {
    KeyspaceStateMachine state = leaderState.get();
    return state != null && state.isHeld(one.footprint) && !isPrepared(one);
  }

  private void release() {
    synchronized (line) {
      released++;
    }
    goOn();
  }

  /** Submits again whoever has nobody in front of him. */
  private void goOn() {
    if (!isEmpty) {
      turns.run();
    }
  }

  private void turn() {
    List<Waiting> next = new ArrayList<>();
    synchronized (line) {
      for (Waiting each : line) {
        if (!each.isInFlight && !isStillHeld(each) && !isBehindOthers(each)) {
          each.isInFlight = true;
          next.add(each);
        }
      }
    }
    for (Waiting each : next) {
      long before = released;
      var unused =
          order
              .apply(each.submission, each.deadlineNanos)
              .whenComplete((applied, failure) -> ended(each, before, applied, failure));
    }
  }

  private void ended(
      Waiting one, long before, @Nullable Applied applied, @Nullable Throwable failure) {
    if (failure != null && isHeld(failure) && one.endNanos - clock.nanos() > 0) {
      synchronized (line) {
        one.isInFlight = false;
      }
      if (released != before) {
        goOn();
      }
      return;
    }
    synchronized (line) {
      line.remove(one);
      isEmpty = line.isEmpty();
    }
    if (failure == null) {
      one.answer.complete(applied);
    } else {
      one.answer.completeExceptionally(failure);
    }
    goOn();
  }

  /** Tells those to whom it applies, and who are not submitted now, that their keys are held. */
  private void end(Predicate<Waiting> which) {
    if (isEmpty) {
      return;
    }
    List<Waiting> over = new ArrayList<>();
    synchronized (line) {
      for (Waiting each : line) {
        if (!each.isInFlight && which.test(each)) {
          over.add(each);
        }
      }
      line.removeAll(over);
      isEmpty = line.isEmpty();
    }
    over.forEach(each -> each.answer.completeExceptionally(Failures.held()));
  }

  /**
   * Ends the waiting of those whose time is up, and has the others try again: what another leader
   * has let go was not told here. Call it every 10 to 50 ms, and once the replica is closed.
   */
  void tick() {
    long now = clock.nanos();

    end(each -> each.endNanos - now <= 0);
    goOn();
  }
}
