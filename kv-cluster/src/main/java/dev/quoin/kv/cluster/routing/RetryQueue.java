package dev.quoin.kv.cluster.routing;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Retries requests that failed transiently, for example while their group elects a leader.
 * Thread-safe and non-blocking.
 */
public final class RetryQueue implements AutoCloseable {
  /**
   * Retries stop early so that the error reaches the caller in time: by an eighth of the caller's
   * timeout, but at most by this margin.
   */
  private static final long MAX_MARGIN_NANOS = 200_000_000;

  /** Makes one attempt, given the previous one's duration and the outcome of all earlier ones. */
  interface Sender<T> {
    CompletableFuture<T> send(long waitedNanos, Outcome earlier);
  }

  /**
   * A request to retry.
   *
   * @param isRepeatable returns whether the request may be retried while it is in doubt, as a read
   *     or a write in a session may
   * @param obstacle returns the reason why waiting is currently pointless, or null if it may help
   * @param isMisrouted returns whether the caller must route the request again, for example because
   *     a split has replaced the group
   */
  record Task<T>(
      Sender<T> sender,
      BooleanSupplier isRepeatable,
      Supplier<@Nullable KvException> obstacle,
      BooleanSupplier isMisrouted) {
    Task(Sender<T> sender, boolean isRepeatable, Supplier<@Nullable KvException> obstacle) {
      this(sender, () -> isRepeatable, obstacle, () -> false);
    }
  }

  private record Forwarded(
      BooleanSupplier isRerouted, Outcome outcome, CompletableFuture<?> future) {}

  private final Clock clock;
  private final long timeoutNanos;
  private final ConcurrentLinkedQueue<Attempt<?>> waiting = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<Forwarded> forwarded = new ConcurrentLinkedQueue<>();
  private volatile boolean closed;

  /**
   * Creates an empty queue.
   *
   * @param timeout how long the first attempt of a repeatable request waits for another node; an
   *     obstacle fails a request after a quarter of this time, since the caller may be able to use
   *     other nodes
   */
  public RetryQueue(Clock clock, Duration timeout) {
    this.clock = clock;
    this.timeoutNanos = timeout.toNanos();
  }

  /**
   * Runs a task, and retries it until the deadline while the group is unavailable or a transaction
   * holds its keys.
   *
   * @return the task's result; fails with a {@link KvException}
   */
  <T> CompletableFuture<T> run(Task<T> task, long deadlineNanos) {
    Attempt<T> attempt = new Attempt<>(task, clock.nanos(), deadlineNanos);
    attempt.start();
    return attempt.future;
  }

  /** Returns whether an attempt failed because the group had no reachable leader. */
  static boolean isUnavailable(KvException failure) {
    return failure.code() == ErrorCode.UNAVAILABLE || failure.code() == ErrorCode.DEADLINE_EXCEEDED;
  }

  /** A replica is closed when it moves to another node, which can then serve the request. */
  private static KvException reroutable(KvException failure) {
    return failure.code() == ErrorCode.CLOSED
        ? new KvException(
            ErrorCode.UNAVAILABLE, failure.outcome(), String.valueOf(failure.getMessage()), failure)
        : failure;
  }

  /** Returns whether a refusal is the command's own result, which any other copy of it gets too. */
  private static boolean isRecorded(Result.Refused refusal) {
    return refusal.outcome() == Outcome.NOT_APPLIED && !refusal.code().isRetryable();
  }

  long deadlineAfter(Duration time) {
    return clock.nanos() + time.toNanos();
  }

  /** Returns the deadline for one attempt of a repeatable request to another node. */
  long attemptDeadline(long deadlineNanos) {
    return attemptDeadline(0, deadlineNanos);
  }

  /**
   * Extends an attempt by the time that the previous one took. With a fixed timeout, a slow group
   * would fail every attempt, however much time the caller has.
   */
  long attemptDeadline(long waitedNanos, long deadlineNanos) {
    long end = clock.nanos() + timeoutNanos + waitedNanos;
    return end - deadlineNanos < 0 ? end : deadlineNanos;
  }

  /**
   * Returns a copy of a call that fails with {@code outcome} as soon as another node or route
   * replaces the one that it took, because a response may never come.
   */
  <T> CompletableFuture<T> abandonIf(
      BooleanSupplier isRerouted, Outcome outcome, CompletableFuture<T> call) {
    CompletableFuture<T> future = call.copy();
    forwarded.add(new Forwarded(isRerouted, outcome, future));
    return future;
  }

  /** Returns whether any request needs {@link #tick}. */
  public boolean hasPending() {
    return !waiting.isEmpty() || !forwarded.isEmpty();
  }

  /** Retries the queued requests. Should be called on each tick of the node. */
  public void tick() {
    forwarded.removeIf(call -> call.future().isDone());
    for (Forwarded call : forwarded) {
      if (call.isRerouted().getAsBoolean()) {
        call.future()
            .completeExceptionally(
                new KvException(
                    ErrorCode.UNAVAILABLE,
                    call.outcome(),
                    "the leader changed, or the replica became unreachable, before it responded"));
      }
    }
    if (waiting.isEmpty()) {
      return;
    }
    Deque<Attempt<?>> now = new ArrayDeque<>();
    for (Attempt<?> next = waiting.poll(); next != null; next = waiting.poll()) {
      now.add(next);
    }
    now.forEach(Attempt::start);
  }

  /** Gives the queued requests a last attempt and stops retrying. */
  @Override
  public void close() {
    closed = true;
    tick();
  }

  private final class Attempt<T> {
    final Task<T> task;
    final long beganNanos;
    final long endNanos;
    final CompletableFuture<T> future = new CompletableFuture<>();

    /** The combined outcome of the attempts that were retried. */
    Outcome earlier = Outcome.NOT_APPLIED;

    // When the latest attempt started, and how long the previous one took.
    long startedNanos;
    long waitedNanos;

    Attempt(Task<T> task, long now, long deadlineNanos) {
      this.task = task;
      this.beganNanos = now;
      this.endNanos = deadlineNanos - Math.min((deadlineNanos - now) / 8, MAX_MARGIN_NANOS);
    }

    void start() {
      if (future.isDone()) {
        return;
      }
      startedNanos = clock.nanos();
      try {
        var _ = task.sender().send(waitedNanos, earlier).whenComplete(this::onComplete);
      } catch (KvException e) {
        onComplete(null, e);
      }
    }

    private void onComplete(@Nullable T result, @Nullable Throwable failure) {
      if (earlier != Outcome.NOT_APPLIED
          && result instanceof Applied applied
          && applied.result() instanceof Result.Refused refused
          && !isRecorded(refused)) {
        fail(refused.toException());
        return;
      }
      if (failure == null) {
        future.complete(result);
        return;
      }
      KvException why = reroutable(Failure.of(failure));
      Outcome outcome = Outcomes.combine(earlier, why.outcome());
      long now = clock.nanos();
      // A conflict with a prepared transaction clears soon, so skip the check for an obstacle.
      boolean isLocked = why.code() == ErrorCode.CONFLICT && why.outcome() == Outcome.NOT_APPLIED;
      if (!(isUnavailable(why) || isLocked)
          || closed
          || (outcome != Outcome.NOT_APPLIED && !task.isRepeatable().getAsBoolean())
          || task.isMisrouted().getAsBoolean()) {
        fail(why);
        return;
      }
      earlier = outcome;
      boolean isExpired = now - endNanos >= 0;
      boolean isEarly = !isExpired && now - beganNanos < timeoutNanos / 4;
      KvException obstacle = isEarly || isLocked ? null : task.obstacle().get();
      if (obstacle != null) {
        fail(obstacle);
      } else if (isExpired) {
        fail(why);
      } else {
        waitedNanos = now - startedNanos;
        waiting.add(this);
      }
    }

    private void fail(KvException why) {
      future.completeExceptionally(Outcomes.after(earlier, why));
    }
  }
}
