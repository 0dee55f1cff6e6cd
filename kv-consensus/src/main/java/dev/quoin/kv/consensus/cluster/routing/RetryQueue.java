package dev.quoin.kv.consensus.cluster.routing;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.consensus.cluster.Failure;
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
 * Tries again what has found nobody to do it: while a group elects a leader, its requests wait
 * here. Thread-safe; nothing blocks.
 */
public final class RetryQueue implements AutoCloseable {
  /** How much of a caller's time is left for the answer to reach him: an eighth, or this. */
  private static final long MAX_MARGIN_NANOS = 200_000_000;

  /**
   * What is tried.
   *
   * @param attempt does it once
   * @param isRepeatable whether it may be done again although it may have happened: a read, or a
   *     write that has a place in a session
   * @param obstacle tells why waiting is in vain at the moment, or null if it may help
   */
  record Task<T>(
      Supplier<CompletableFuture<T>> attempt,
      boolean isRepeatable,
      Supplier<@Nullable KvException> obstacle) {}

  private record Forwarded(BooleanSupplier isLeaderReplaced, CompletableFuture<?> answer) {}

  private final Clock clock;
  private final long timeoutNanos;
  private final ConcurrentLinkedQueue<Attempt<?>> waiting = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<Forwarded> forwarded = new ConcurrentLinkedQueue<>();
  private volatile boolean closed;

  /**
   * Makes a place where nobody waits yet.
   *
   * @param timeout how long is waited for one answer of another node to what may be asked again,
   *     and a quarter of it although there is an obstacle: the caller may reach other nodes
   */
  public RetryQueue(Clock clock, Duration timeout) {
    this.clock = clock;
    this.timeoutNanos = timeout.toNanos();
  }

  /**
   * Does a task, again and again while nobody is there to do it and there is time.
   *
   * @param deadlineNanos when its caller's time is up
   * @return what it has come to; a failure is a KvException
   */
  <T> CompletableFuture<T> run(Task<T> task, long deadlineNanos) {
    Attempt<T> attempt = new Attempt<>(task, clock.nanos(), deadlineNanos);
    attempt.go();
    return attempt.answer;
  }

  /** Returns the deadline of what may take so long from now on. */
  long until(Duration time) {
    return clock.nanos() + time.toNanos();
  }

  /** Returns until when another node is waited for, if it can be asked again. */
  long timeout(long deadlineNanos) {
    long end = clock.nanos() + timeoutNanos;
    return end - deadlineNanos < 0 ? end : deadlineNanos;
  }

  /** Returns a leader's answer, which fails IN_DOUBT once another node leads: it may never come. */
  <T> CompletableFuture<T> abandonIf(BooleanSupplier isLeaderReplaced, CompletableFuture<T> call) {
    CompletableFuture<T> answer = call.copy();
    forwarded.add(new Forwarded(isLeaderReplaced, answer));
    return answer;
  }

  /** Lets those who wait try again. Call it every 10 to 50 ms. */
  public void tick() {
    forwarded.removeIf(call -> call.answer().isDone());
    for (Forwarded call : forwarded) {
      if (call.isLeaderReplaced().getAsBoolean()) {
        call.answer()
            .completeExceptionally(
                new KvException(
                    ErrorCode.UNAVAILABLE,
                    Outcome.IN_DOUBT,
                    "the leader changed before it answered"));
      }
    }
    if (waiting.isEmpty()) {
      return;
    }
    Deque<Attempt<?>> now = new ArrayDeque<>();
    for (Attempt<?> next = waiting.poll(); next != null; next = waiting.poll()) {
      now.add(next);
    }
    now.forEach(Attempt::go);
  }

  /** Lets nobody wait any more. */
  @Override
  public void close() {
    closed = true;
    tick();
  }

  private final class Attempt<T> {
    final Task<T> task;
    final long beganNanos;
    final long endNanos;
    final CompletableFuture<T> answer = new CompletableFuture<>();

    /** What one attempt may have done, though none has said so. */
    volatile boolean inDoubt;

    Attempt(Task<T> task, long now, long deadlineNanos) {
      this.task = task;
      this.beganNanos = now;
      this.endNanos = deadlineNanos - Math.min((deadlineNanos - now) / 8, MAX_MARGIN_NANOS);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // It ends in the answer.
    void go() {
      if (answer.isDone()) {
        return;
      }
      CompletableFuture<T> result;
      try {
        result = task.attempt().get();
      } catch (KvException e) {
        ended(null, e);
        return;
      }
      result.whenComplete(this::ended);
    }

    private void ended(@Nullable T result, @Nullable Throwable failure) {
      if (failure == null) {
        answer.complete(result);
        return;
      }
      KvException why = Failure.of(failure);
      inDoubt |= why.outcome() != Outcome.NOT_APPLIED;
      long now = clock.nanos();
      // A transaction under way ends soon, whoever is there.
      boolean isHeld = why.code() == ErrorCode.CONFLICT && why.outcome() == Outcome.NOT_APPLIED;
      boolean nobody =
          why.code() == ErrorCode.UNAVAILABLE || why.code() == ErrorCode.DEADLINE_EXCEEDED;
      if (!(nobody || isHeld) || closed || (inDoubt && !task.isRepeatable())) {
        fail(why);
        return;
      }
      boolean isOver = now - endNanos >= 0;
      boolean isPatient = !isOver && now - beganNanos < timeoutNanos / 4;
      KvException obstacle = isPatient || isHeld ? null : task.obstacle().get();
      if (obstacle != null) {
        fail(obstacle);
      } else if (isOver) {
        fail(why);
      } else {
        waiting.add(this);
      }
    }

    private void fail(KvException why) {
      answer.completeExceptionally(
          inDoubt && why.outcome() == Outcome.NOT_APPLIED
              ? KvException.inDoubt(why.code(), String.valueOf(why.getMessage()), why)
              : why);
    }
  }
}
