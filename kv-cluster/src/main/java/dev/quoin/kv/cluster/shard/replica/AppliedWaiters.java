package dev.quoin.kv.cluster.shard.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The reads that are waiting for a replica to apply a given index. Thread-safe. Failures are
 * NOT_APPLIED, because reads change nothing.
 */
final class AppliedWaiters {
  private record Waiter(long index, long deadlineNanos, CompletableFuture<Long> reached) {}

  private final int limit;
  private final Runnable onWait;

  @GuardedBy("this")
  private final PriorityQueue<Waiter> waiters =
      new PriorityQueue<>(Comparator.comparingLong(Waiter::index));

  private volatile long applied;

  @GuardedBy("this")
  private @Nullable KvException stopped;

  /** Starts at index {@code applied}. {@code onWait} runs whenever a read starts to wait. */
  AppliedWaiters(long applied, int limit, Runnable onWait) {
    this.applied = applied;
    this.limit = limit;
    this.onWait = onWait;
  }

  /**
   * Completes {@code reached} with the applied index once that is at least {@code index}, either
   * immediately or on the apply thread.
   *
   * @param deadlineNanos when {@link #expire} fails the future with DEADLINE_EXCEEDED
   */
  void await(long index, long deadlineNanos, CompletableFuture<Long> reached) {
    if (applied < index) {
      KvException refusal = add(new Waiter(index, deadlineNanos, reached));
      if (refusal != null) {
        reached.completeExceptionally(refusal);
        return;
      }
      onWait.run();
    }
    if (applied >= index) {
      reached.complete(applied);
    }
  }

  private synchronized @Nullable KvException add(Waiter waiter) {
    if (stopped != null) {
      return stopped;
    }
    if (waiters.size() >= limit) {
      return KvException.notApplied(
          ErrorCode.OVERLOADED,
          "too many reads are waiting for entries to be applied (limit: " + limit + ")");
    }
    if (applied < waiter.index()) {
      waiters.add(waiter);
    }
    return null;
  }

  /** Advances the applied index and completes the waiters that it satisfies. */
  void reached(long index) {
    List<Waiter> served = new ArrayList<>();
    synchronized (this) {
      applied = index;
      for (Waiter next = waiters.peek();
          next != null && next.index() <= index;
          next = waiters.peek()) {
        served.add(waiters.remove());
      }
    }
    served.forEach(waiter -> waiter.reached().complete(index));
  }

  /** Fails the waiters whose deadline has passed. */
  void expire(long nowNanos) {
    List<Waiter> late = new ArrayList<>();
    synchronized (this) {
      waiters.removeIf(waiter -> waiter.deadlineNanos() - nowNanos <= 0 && late.add(waiter));
    }
    for (Waiter waiter : late) {
      waiter
          .reached()
          .completeExceptionally(
              KvException.notApplied(
                  ErrorCode.DEADLINE_EXCEEDED,
                  "the deadline passed before the replica applied entry %s (applied index: %s)"
                      .formatted(waiter.index(), applied)));
    }
  }

  /** Fails all current and future waiters. */
  void stop(KvException why) {
    KvException refusal = ReplicaErrors.notApplied(why);
    synchronized (this) {
      stopped = refusal;
    }
    failAll(refusal);
  }

  /** Fails the current waiters. */
  void failAll(KvException refusal) {
    List<Waiter> all;
    synchronized (this) {
      all = List.copyOf(waiters);
      waiters.clear();
    }
    all.forEach(waiter -> waiter.reached().completeExceptionally(refusal));
  }

  synchronized int size() {
    return waiters.size();
  }
}
